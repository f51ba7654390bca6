namespace Dcron.Actors.Projection;

/// <summary>Jobs sorted by name and stored in blocks, so that a change copies only its own block.</summary>
internal sealed class JobRows
{
    public const int MaxRowsPerBlock = 512;

    public static readonly JobRows Empty = new([]);

    // No block is empty.
    private readonly JobRow[][] blocks;

    private readonly int[] blockStartIndexes;

    private JobRows(JobRow[][] blocks)
    {
        this.blocks = blocks;
        blockStartIndexes = new int[blocks.Length];
        for (var i = 0; i < blocks.Length; i++)
        {
            blockStartIndexes[i] = Count;
            Count += blocks[i].Length;
        }
    }

    public int Count { get; }

    /// <summary>All rows, in order.</summary>
    public ReadOnlySpan<JobRow[]> Blocks => blocks;

    public JobRow this[int index]
    {
        get
        {
            var block = Array.BinarySearch(blockStartIndexes, index);
            if (block < 0)
                block = ~block - 1;
            return blocks[block][index - blockStartIndexes[block]];
        }
    }

    /// <summary>The job's index, or the bitwise complement of its insertion point if it is missing.</summary>
    public int IndexOf(JobId job)
    {
        var block = blocks.AsSpan().BinarySearch(new NameComparable(job));
        if (block >= 0)
            return blockStartIndexes[block];
        if (~block == 0)
            return ~0;
        block = ~block - 1;
        var at = blocks[block].AsSpan().BinarySearch(new NameComparable(job));
        return at >= 0 ? blockStartIndexes[block] + at : ~(blockStartIndexes[block] + ~at);
    }

    /// <param name="changes">The new state of each changed job. Null for a deleted job.</param>
    public JobRows WithChanges(IEnumerable<KeyValuePair<JobId, JobView?>> changes)
    {
        var sorted = changes.ToList();
        sorted.Sort((a, b) => a.Key.CompareTo(b.Key));
        if (sorted.Count == 0)
            return this;
        var changed = new List<JobRow[]>(blocks.Length + 1);
        var done = 0;
        for (var i = 0; i == 0 || i < blocks.Length; i++)
        {
            var from = done;
            // Changes that sort before the next block's first row belong to this block.
            var isLastBlock = i + 1 >= blocks.Length;
            while (done < sorted.Count && (isLastBlock || sorted[done].Key.CompareTo(blocks[i + 1][0].Id) < 0))
                done++;
            var block = i < blocks.Length ? blocks[i] : [];
            if (done == from)
                changed.Add(block);
            else if (TryReplaceRows(block, CollectionsMarshal.AsSpan(sorted)[from..done]) is { } replaced)
                changed.Add(replaced);
            else
                AddAsBlocks(changed, MergeChanges(block, CollectionsMarshal.AsSpan(sorted)[from..done]));
        }

        return new JobRows([.. changed]);
    }

    public JobRows MapBlocks(Func<JobRow[], JobRow[]> map) =>
        new([.. blocks.Select(map).Where(block => block.Length > 0)]);

    // Fast path for changes to existing jobs (nearly all), which copies the block once. Returns null if a job was added
    // or removed.
    private static JobRow[]? TryReplaceRows(JobRow[] rows, ReadOnlySpan<KeyValuePair<JobId, JobView?>> changes)
    {
        JobRow[]? copy = null;
        foreach (var (name, job) in changes)
        {
            if (job is null || rows.AsSpan().BinarySearch(new NameComparable(name)) is not (>= 0 and var at))
                return null;
            (copy ??= [.. rows])[at] = JobRow.Create(job, rows[at]);
        }

        return copy;
    }

    private static List<JobRow> MergeChanges(JobRow[] rows, ReadOnlySpan<KeyValuePair<JobId, JobView?>> changes)
    {
        var merged = new List<JobRow>(rows.Length + changes.Length);
        var at = 0;
        foreach (var (name, job) in changes)
        {
            while (at < rows.Length && rows[at].Id.CompareTo(name) < 0)
                merged.Add(rows[at++]);
            var before = at < rows.Length && rows[at].Id == name ? rows[at++] : null;
            if (job is not null)
                merged.Add(JobRow.Create(job, before));
        }

        merged.AddRange(rows.AsSpan(at));
        return merged;
    }

    // Splits an oversized block into half-size blocks, so that each has room to grow.
    private static void AddAsBlocks(List<JobRow[]> blocks, List<JobRow> rows)
    {
        if (rows.Count > MaxRowsPerBlock)
            blocks.AddRange(rows.Chunk(MaxRowsPerBlock / 2));
        else if (rows.Count > 0)
            blocks.Add([.. rows]);
    }

    private readonly struct NameComparable(JobId name) : IComparable<JobRow>, IComparable<JobRow[]>
    {
        public int CompareTo(JobRow? other) => name.CompareTo(other!.Id);

        public int CompareTo(JobRow[]? other) => name.CompareTo(other![0].Id);
    }
}
