namespace Dcron.Core.Audit;

/// <summary>Keeps audit entries within every store's message and transaction limits, for any input.</summary>
public static class AuditSizeLimits
{
    private const int MaxNameLength = 256,
        MaxDetailLength = 2000,
        MaxDocumentBytes = 96 * 1024;
    private const int TargetBatchBytes = 512 * 1024;

    public static AuditEntry Truncate(AuditEntry entry) =>
        entry with
        {
            Who = entry.Who with
            {
                Name = SanitizeLine(entry.Who.Name, MaxNameLength),
                From = SanitizeLine(entry.Who.From, MaxNameLength),
            },
            Action = SanitizeLine(entry.Action, MaxNameLength),
            Thing = SanitizeLine(entry.Thing, MaxNameLength),
            Detail = SanitizeLine(entry.Detail, MaxDetailLength),
            Before = OmitIfTooLarge(entry.Before),
            After = OmitIfTooLarge(entry.After),
        };

    /// <summary>Splits entries, in order, into batches that are limited by count and size.</summary>
    public static IEnumerable<List<AuditEntry>> SplitIntoBatches(IEnumerable<AuditEntry> entries, int maxCount)
    {
        var batch = new List<AuditEntry>();
        var bytes = 0;
        foreach (var entry in entries)
        {
            batch.Add(entry);
            bytes += Encoding.UTF8.GetByteCount(AuditJson.Serialize(entry));
            if (batch.Count < maxCount && bytes < TargetBatchBytes)
                continue;
            yield return batch;
            batch = [];
            bytes = 0;
        }

        if (batch.Count > 0)
            yield return batch;
    }

    // Replaces control characters: PostgreSQL rejects NUL, and a line break could forge a table row.
    private static string SanitizeLine(string text, int maxLength)
    {
        var line = new StringBuilder();
        var count = 0;
        foreach (var rune in text.EnumerateRunes())
        {
            if (count++ == maxLength)
                return line.Append('…').ToString();
            line.Append(Rune.IsControl(rune) ? " " : rune.ToString());
        }

        return line.ToString();
    }

    private static string? OmitIfTooLarge(string? json) =>
        json is not null && Encoding.UTF8.GetByteCount(json) is var bytes and > MaxDocumentBytes
            ? $$"""{"leftOut":"a document of {{bytes}} bytes"}"""
            : json;
}
