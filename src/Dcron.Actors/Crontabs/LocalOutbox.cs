using Dcron.Actors.Wire;

namespace Dcron.Actors.Crontabs;

/// <summary>Results that the scheduler has not recorded yet, in numbered files. Entries that cannot be written stay in
/// memory. Over the size limit, the oldest output is dropped first, then the oldest results. Not thread-safe.</summary>
internal sealed class LocalOutbox
{
    public const long DefaultMaxBytes = 256L * 1024 * 1024;

    private const int DiskBlockBytes = 4096;
    private const int MaxEntryBytes = MessageSize.MaxBytes - (2 * MessageSize.TargetBatchBytes);

    private readonly string folder;
    private readonly long maxBytes;
    private readonly Action<string> logWarning;
    private readonly Queue<Entry> entries = new();
    private readonly Queue<Entry> entriesThatMayHaveOutput = new();
    private long lastEntryNumber;
    private long usedBytes;
    private bool isOverflowing;

    public LocalOutbox(string folder, Action<string> warn, long bound = DefaultMaxBytes)
    {
        this.folder = folder;
        logWarning = warn;
        maxBytes = bound;
        if (LocalStore.TryFileOperation(() => PrivateFile.CreateFolder(folder)) is not null)
            return;
        foreach (var file in new DirectoryInfo(folder).GetFiles().OrderBy(file => file.Name, StringComparer.Ordinal))
            if (long.TryParse(file.Name, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
                Enqueue(new Entry(lastEntryNumber = number) { Bytes = (int)file.Length });
    }

    public bool IsEmpty => entries.Count == 0;

    public bool HasUnwrittenEntries => entries.Any(entry => entry.UnwrittenContent is not null);

    public void MoveTo(LocalOutbox other, bool onlyUnwritten = false)
    {
        foreach (var entry in entries.Where(entry => !onlyUnwritten || entry.UnwrittenContent is not null))
            other.Add(Read(entry));
        if (!onlyUnwritten)
            RemoveEntriesThrough(lastEntryNumber);
    }

    public void Add(LocalResults results)
    {
        var entry = new Entry(++lastEntryNumber);
        var isTooLarge = LocalFileSerializer.SizeOf(results) > MaxEntryBytes;
        Write(entry, isTooLarge ? WithoutOutput(results, "it was too large to send") : results);
        Enqueue(entry);
        while (usedBytes > maxBytes && entriesThatMayHaveOutput.TryDequeue(out var oldest))
        {
            usedBytes -= oldest.DiskBytes;
            Write(oldest, WithoutOutput(Read(oldest), "the history was away"));
            usedBytes += oldest.DiskBytes;
        }

        if (usedBytes <= maxBytes)
            return;
        if (!isOverflowing)
            logWarning(
                $"No scheduler has taken the results in {folder} for too long. The oldest are dropped until this node reaches one."
            );
        while (usedBytes > maxBytes)
            RemoveEntriesThrough(entries.Peek().Number);
        isOverflowing = true;
    }

    public void RemoveEntriesThrough(long number)
    {
        while (entriesThatMayHaveOutput.TryPeek(out var entry) && entry.Number <= number)
            entriesThatMayHaveOutput.Dequeue();
        while (entries.TryPeek(out var entry) && entry.Number <= number)
        {
            usedBytes -= entries.Dequeue().DiskBytes;
            LocalStore.TryFileOperation(() => File.Delete(GetEntryPath(entry)));
        }

        isOverflowing &= entries.Count > 0;
    }

    public OutboxHead ReadOldestBatch()
    {
        var head = MessageBudget.TakeWhileFits(entries.Take(500), entry => entry.Bytes, MessageSize.TargetBatchBytes);
        var results = LocalResults.Concat([.. head.Select(Read)]);
        var lastNumber = head.LastOrDefault()?.Number ?? 0;
        return new OutboxHead(results, lastNumber, head.Sum(entry => entry.Bytes), head.Length == entries.Count);
    }

    private static LocalResults WithoutOutput(LocalResults results, string why) =>
        results with
        {
            Records = [.. results.Records.Select(record => record.WithoutOutput($"output dropped: {why}"))],
        };

    private void Enqueue(Entry entry)
    {
        entries.Enqueue(entry);
        if (entry.Bytes > DiskBlockBytes)
            entriesThatMayHaveOutput.Enqueue(entry);
        usedBytes += entry.DiskBytes;
    }

    private void Write(Entry entry, LocalResults results)
    {
        var bytes = LocalFileSerializer.Encode(results);
        entry.Bytes = bytes.Length;
        var failure = LocalStore.TryFileOperation(() => PrivateFile.Write(GetEntryPath(entry), bytes));
        entry.UnwrittenContent = failure is null ? null : bytes;
    }

    private LocalResults Read(Entry entry)
    {
        var results = LocalResults.None;
        byte[] ReadBytes() => entry.UnwrittenContent ?? File.ReadAllBytes(GetEntryPath(entry));
        if (LocalStore.TryFileOperation(() => results = LocalFileSerializer.DecodeResults(ReadBytes())) is { } cause)
            logWarning($"Cannot read {GetEntryPath(entry)}, so its results will be missing from the history: {cause}");
        return results;
    }

    private string GetEntryPath(Entry entry) =>
        Path.Combine(folder, entry.Number.ToString("D19", CultureInfo.InvariantCulture));

    private sealed class Entry(long number)
    {
        public long Number => number;

        public int Bytes { get; set; }

        public int DiskBytes => Math.Max(Bytes, DiskBlockBytes);

        public byte[]? UnwrittenContent { get; set; }
    }
}

/// <summary>The oldest results that fit in one report.</summary>
internal sealed record OutboxHead(LocalResults Results, long LastEntryNumber, int Bytes, bool IncludesAllEntries);
