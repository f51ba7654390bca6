namespace Dcron.Actors.History.Packs;

/// <summary>Filters pack entries by job, and interns their job and node names. Not thread-safe.</summary>
internal sealed class PackedNames
{
    private readonly Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> jobIndexes = new Dictionary<
        string,
        int
    >().GetAlternateLookup<ReadOnlySpan<char>>();
    private readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> internedNodeNames =
        new HashSet<string>().GetAlternateLookup<ReadOnlySpan<char>>();
    private readonly char[] decodeBuffer = new char[PackEntry.MaxLength];
    private readonly bool[] isBucketIncluded = new bool[PackBuckets.JobBucketCount];
    private readonly bool includesAllJobs;

    /// <param name="jobs">Null for all jobs.</param>
    public PackedNames(IEnumerable<JobId>? jobs)
    {
        includesAllJobs = jobs is null;
        Array.Fill(isBucketIncluded, includesAllJobs);
        foreach (var job in jobs?.Distinct() ?? [])
        {
            AddJob(job);
            isBucketIncluded[PackBuckets.BucketOf(job)] = true;
        }
    }

    public List<JobId> Jobs { get; } = [];

    public IEnumerable<int> IncludedBuckets =>
        Enumerable.Range(0, PackBuckets.JobBucketCount).Where(bucket => isBucketIncluded[bucket]);

    /// <returns>The index of the entry's job in <see cref="Jobs"/>, or -1 if it is filtered out.</returns>
    public int GetJobIndex(PackEntry entry)
    {
        if (!isBucketIncluded[entry.Bucket])
            return -1;
        var name = decodeBuffer.AsSpan(0, Encoding.UTF8.GetChars(entry.JobNameUtf8, decodeBuffer));
        if (jobIndexes.TryGetValue(name, out var number))
            return number;
        if (!includesAllJobs)
            return -1;
        return JobId.TryParse(name.ToString(), out var job) ? AddJob(job) : throw PackEntry.CreateCorruptionException();
    }

    public string GetNodeName(PackEntry entry)
    {
        var name = decodeBuffer.AsSpan(0, Encoding.UTF8.GetChars(entry.NodeNameUtf8, decodeBuffer));
        if (!internedNodeNames.TryGetValue(name, out var node))
            internedNodeNames.Set.Add(node = name.ToString());
        return node;
    }

    private int AddJob(JobId job)
    {
        Jobs.Add(job);
        return jobIndexes.Dictionary[job.Value] = Jobs.Count - 1;
    }
}
