using System.Globalization;
using Dcron.Actors.Wire;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Crontabs;

/// <summary>
/// Results that the scheduler has not recorded yet, in numbered files. Entries that cannot be written stay in memory.
/// Over the size limit, the oldest output is dropped first, then the oldest results. Not thread-safe.
/// </summary>
internal sealed class LocalOutbox
{
    public const long DefaultMaxBytes = 256L * 1024 * 1024;

    private const int BlockBytes = 4096;
    private const int MaxEntryBytes = MessageSize.MaxBytes - (2 * MessageSize.BatchBytes);

    private readonly string folder;
    private readonly long bound;
    private readonly Action<string> warn;
    private readonly Queue<Entry> entries = new();
    private readonly Queue<Entry> mayHaveOutput = new();
    private long lastNumber;
    private long usedBytes;
    private bool isOverflowing;

    public LocalOutbox(string folder, Action<string> warn, long bound = DefaultMaxBytes)
    {
        this.folder = folder;
        this.warn = warn;
        this.bound = bound;
        if (LocalStore.Try(() => PrivateFile.CreateFolder(folder)) is not null)
            return;
        foreach (var file in new DirectoryInfo(folder).GetFiles().OrderBy(file => file.Name, StringComparer.Ordinal))
            if (long.TryParse(file.Name, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
                Enqueue(new Entry(lastNumber = number) { Bytes = (int)file.Length });
    }

    public bool HasUnwritten => entries.Any(entry => entry.Unwritten is not null);

    public void MoveTo(LocalOutbox other, bool onlyUnwritten = false)
    {
        foreach (var entry in entries.Where(entry => !onlyUnwritten || entry.Unwritten is not null))
            other.Add(Read(entry));
        if (!onlyUnwritten)
            RemoveThrough(lastNumber);
    }

    public void Add(LocalResults results)
    {
        var entry = new Entry(++lastNumber);
        Write(
            entry,
            LocalFiles.SizeOf(results) > MaxEntryBytes ? WithoutOutput(results, "it was too large to send") : results
        );
        Enqueue(entry);
        while (usedBytes > bound && mayHaveOutput.TryDequeue(out var oldest))
        {
            usedBytes -= oldest.DiskBytes;
            Write(oldest, WithoutOutput(Read(oldest), "the history was away"));
            usedBytes += oldest.DiskBytes;
        }

        if (usedBytes <= bound)
            return;
        if (!isOverflowing)
            warn(
                $"No scheduler has taken the results in {folder} for too long. The oldest are dropped until this node reaches one."
            );
        while (usedBytes > bound)
            RemoveThrough(entries.Peek().Number);
        isOverflowing = true;
    }

    public void RemoveThrough(long number)
    {
        while (mayHaveOutput.TryPeek(out var entry) && entry.Number <= number)
            mayHaveOutput.Dequeue();
        while (entries.TryPeek(out var entry) && entry.Number <= number)
        {
            usedBytes -= entries.Dequeue().DiskBytes;
            LocalStore.Try(() => File.Delete(PathOf(entry)));
        }

        isOverflowing &= entries.Count > 0;
    }

    public OutboxHead ReadHead()
    {
        var head = MessageBudget.Take(entries.Take(500), entry => entry.Bytes, MessageSize.BatchBytes);
        return new OutboxHead(
            LocalResults.Concat([.. head.Select(Read)]),
            head.LastOrDefault()?.Number ?? 0,
            head.Sum(entry => entry.Bytes),
            head.Length == entries.Count
        );
    }

    private static LocalResults WithoutOutput(LocalResults results, string why) =>
        results with
        {
            Records = [.. results.Records.Select(record => record.WithoutOutput($"output dropped: {why}"))],
        };

    private void Enqueue(Entry entry)
    {
        entries.Enqueue(entry);
        if (entry.Bytes > BlockBytes)
            mayHaveOutput.Enqueue(entry);
        usedBytes += entry.DiskBytes;
    }

    private void Write(Entry entry, LocalResults results)
    {
        var bytes = LocalFiles.Encode(results);
        entry.Bytes = bytes.Length;
        entry.Unwritten = LocalStore.Try(() => PrivateFile.Write(PathOf(entry), bytes)) is null ? null : bytes;
    }

    private LocalResults Read(Entry entry)
    {
        var results = LocalResults.None;
        if (
            LocalStore.Try(() =>
                results = LocalFiles.DecodeResults(entry.Unwritten ?? File.ReadAllBytes(PathOf(entry)))
            ) is
            { } cause
        )
            warn($"Cannot read {PathOf(entry)}, so its results will be missing from the history: {cause}");
        return results;
    }

    private string PathOf(Entry entry) =>
        Path.Combine(folder, entry.Number.ToString("D19", CultureInfo.InvariantCulture));

    private sealed class Entry(long number)
    {
        public long Number => number;

        public int Bytes { get; set; }

        public int DiskBytes => Math.Max(Bytes, BlockBytes);

        public byte[]? Unwritten { get; set; }
    }
}

/// <summary>The oldest results that fit in one report.</summary>
internal sealed record OutboxHead(LocalResults Results, long Through, int Bytes, bool IsAll);
