using System.Text;

namespace Dcron.Actors.History.Packs;

/// <summary>Filters pack entries by job, and interns their job and node names. Not thread-safe.</summary>
internal sealed class PackedNames
{
    private readonly Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> jobIndexes = new Dictionary<
        string,
        int
    >().GetAlternateLookup<ReadOnlySpan<char>>();
    private readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> nodes =
        new HashSet<string>().GetAlternateLookup<ReadOnlySpan<char>>();
    private readonly char[] text = new char[PackEntry.MaxLength];
    private readonly bool[] buckets = new bool[Shelves.Buckets];
    private readonly bool includesAllJobs;

    /// <param name="jobs">Null for all jobs.</param>
    public PackedNames(IEnumerable<JobId>? jobs)
    {
        includesAllJobs = jobs is null;
        Array.Fill(buckets, includesAllJobs);
        foreach (var job in jobs?.Distinct() ?? [])
        {
            Add(job);
            buckets[Shelves.BucketOf(job)] = true;
        }
    }

    public List<JobId> Jobs { get; } = [];

    public IEnumerable<int> Buckets => Enumerable.Range(0, Shelves.Buckets).Where(bucket => buckets[bucket]);

    /// <returns>The index of the entry's job in <see cref="Jobs"/>, or -1 if it is filtered out.</returns>
    public int GetJobIndex(PackEntry entry)
    {
        if (!buckets[entry.Bucket])
            return -1;
        var name = text.AsSpan(0, Encoding.UTF8.GetChars(entry.Job, text));
        if (jobIndexes.TryGetValue(name, out var number))
            return number;
        if (!includesAllJobs)
            return -1;
        return JobId.TryOf(name.ToString(), out var job) ? Add(job) : throw PackEntry.DamagedError();
    }

    public string GetNodeName(PackEntry entry)
    {
        var name = text.AsSpan(0, Encoding.UTF8.GetChars(entry.Node, text));
        if (!nodes.TryGetValue(name, out var node))
            nodes.Set.Add(node = name.ToString());
        return node;
    }

    private int Add(JobId job)
    {
        Jobs.Add(job);
        return jobIndexes.Dictionary[job.Value] = Jobs.Count - 1;
    }
}
