using System.Text;

namespace Dcron.Actors.History.Packs;

/// <summary>Tells whether an entry is of a job that is asked for, and makes each name a string only once. Not thread-safe.</summary>
internal sealed class PackedNames
{
    private readonly Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> numbers =
        new Dictionary<string, int>().GetAlternateLookup<ReadOnlySpan<char>>();
    private readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> nodes = new HashSet<string>().GetAlternateLookup<ReadOnlySpan<char>>();
    private readonly char[] text = new char[PackEntry.MaxLength];
    private readonly bool[] buckets = new bool[Shelves.Buckets];
    private readonly bool takesAll;

    /// <param name="jobs">Null: all.</param>
    public PackedNames(IEnumerable<JobId>? jobs)
    {
        takesAll = jobs is null;
        Array.Fill(buckets, takesAll);
        foreach (var job in jobs?.Distinct() ?? [])
        {
            Add(job);
            buckets[Shelves.BucketOf(job)] = true;
        }
    }

    public List<JobId> Jobs { get; } = [];

    public IEnumerable<int> Buckets => Enumerable.Range(0, Shelves.Buckets).Where(bucket => buckets[bucket]);

    /// <returns>The place of its job in <see cref="Jobs"/>; -1: that is not asked for.</returns>
    public int JobOf(PackEntry entry)
    {
        if (!buckets[entry.Bucket]) return -1;
        var name = text.AsSpan(0, Encoding.UTF8.GetChars(entry.Job, text));
        if (numbers.TryGetValue(name, out var number)) return number;
        if (!takesAll) return -1;
        return JobId.TryOf(name.ToString(), out var job) ? Add(job) : throw PackEntry.Damaged();
    }

    public string NodeOf(PackEntry entry)
    {
        var name = text.AsSpan(0, Encoding.UTF8.GetChars(entry.Node, text));
        if (!nodes.TryGetValue(name, out var node)) nodes.Set.Add(node = name.ToString());
        return node;
    }

    private int Add(JobId job)
    {
        Jobs.Add(job);
        return numbers.Dictionary[job.Value] = Jobs.Count - 1;
    }
}
