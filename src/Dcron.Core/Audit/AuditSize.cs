using System.Text;

namespace Dcron.Core.Audit;

/// <summary>Keeps audit entries within the message and transaction limits of every store, regardless of the caller's input.</summary>
public static class AuditSize
{
    private const int MaxName = 256, MaxDetail = 2000, MaxDocument = 96 * 1024;
    private const int BatchBytes = 512 * 1024;

    public static AuditEntry Bounded(AuditEntry entry) => entry with
    {
        Who = entry.Who with { Name = Line(entry.Who.Name, MaxName), From = Line(entry.Who.From, MaxName) },
        Action = Line(entry.Action, MaxName),
        Thing = Line(entry.Thing, MaxName),
        Detail = Line(entry.Detail, MaxDetail),
        Before = Document(entry.Before),
        After = Document(entry.After),
    };

    /// <summary>Splits entries, in order, into batches that are limited by count and size.</summary>
    public static IEnumerable<List<AuditEntry>> Batches(IEnumerable<AuditEntry> entries, int most)
    {
        var (batch, bytes) = (new List<AuditEntry>(), 0);
        foreach (var entry in entries)
        {
            batch.Add(entry);
            bytes += Encoding.UTF8.GetByteCount(AuditJson.ToText(entry));
            if (batch.Count < most && bytes < BatchBytes) continue;
            yield return batch;
            (batch, bytes) = ([], 0);
        }

        if (batch.Count > 0) yield return batch;
    }

    // Replaces control characters: PostgreSQL rejects NUL, and a line break could forge a table row.
    private static string Line(string text, int maxLength)
    {
        var line = new StringBuilder();
        var count = 0;
        foreach (var rune in text.EnumerateRunes())
        {
            if (count++ == maxLength) return line.Append('…').ToString();
            line.Append(Rune.IsControl(rune) ? " " : rune.ToString());
        }

        return line.ToString();
    }

    private static string? Document(string? json) =>
        json is not null && Encoding.UTF8.GetByteCount(json) is var bytes and > MaxDocument ? $$"""{"leftOut":"a document of {{bytes}} bytes"}""" : json;
}
