using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Primitives;

namespace Dcron.Core.Alerts;

/// <summary>The JSON form of a request for a silence.</summary>
public static class SilenceDocument
{
    private const string UntilExample = "2026-11-24T18:00:00Z";
    private static readonly TextRule Filter = new(4 * Silence.MaxFilterLength, "backup-*");
    private static readonly TextRule Note = new(4 * OperatorNote.LongestReason, "migration", Empty: true);

    /// <returns>A silence without an ID or creation time. It is invalid if there are problems.</returns>
    public static Silence Read(JsonElement root, out IReadOnlyList<Problem> problems)
    {
        var (found, silence) = (new JobDocumentProblems(), new Silence("", default, default, "", ""));
        if (JobDocumentObject.Open(root, "", found, $$"""{"jobs": ["backup"], "until": "{{UntilExample}}"}""") is { } document)
        {
            var labels = document.Map("labels", Silence.MaxFilters, JobLabel.ValueRule, """{"team": "web"}""", _ => null);
            silence = new Silence("", default, ReadUntil(document), document.Text("by", Note) ?? "", document.Text("reason", Note) ?? "")
            {
                Jobs = document.Texts("jobs", Silence.MaxFilters, Filter, """["backup-*"]""") ?? [],
                Labels = [.. labels?.Select(label => new JobLabel(label.Key, label.Value)) ?? []],
                Nodes = document.Texts("nodes", Silence.MaxFilters, Filter, """["worker-1"]""") ?? [],
                Kinds = [.. (document.Texts("kinds", Silence.MaxFilters, Filter, """["failed"]""") ?? []).Distinct().Select(word => ReadKind(document, word))],
            };
            document.Close();
        }

        problems = found.ToList();
        return silence;
    }

    private static DateTimeOffset ReadUntil(JobDocumentObject document)
    {
        // The journal keeps milliseconds.
        if (document.Text("until", Filter) is { } text && Instants.TryParseNear(text, out var until))
            return DateTimeOffset.FromUnixTimeMilliseconds(until.ToUnixTimeMilliseconds());
        document.Wrong("until", "must be the RFC 3339 time at which the silence expires", UntilExample);
        return default;
    }

    private static AlertKind ReadKind(JobDocumentObject document, string word)
    {
        var kind = Silence.SilenceableKinds.FirstOrDefault(kind => kind.Word() == word);
        if (kind == default)
            document.Wrong("kinds", $"must be among {string.Join(", ", Silence.SilenceableKinds.Select(AlertWords.Word))}, not '{Excerpt.Of(word)}'");
        return kind;
    }
}
