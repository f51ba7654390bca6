using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Primitives;

namespace Dcron.Core.Alerts;

/// <summary>The JSON form of a request for a silence.</summary>
public static class SilenceDocument
{
    private const string UntilExample = "2026-11-24T18:00:00Z";
    private static readonly TextRule FilterRule = new(4 * Silence.MaxFilterLength, "backup-*");
    private static readonly TextRule NoteRule = new(4 * OperatorNote.MaxReasonLength, "migration", Empty: true);

    /// <returns>A silence without an ID or creation time. It is invalid if there are problems.</returns>
    public static Silence Read(JsonElement root, out IReadOnlyList<Problem> problems) =>
        JsonObjectReader.ReadDocument(
            root,
            $$"""{"jobs": ["backup"], "until": "{{UntilExample}}"}""",
            Read,
            out problems
        ) ?? new Silence("", default, default, "", "");

    private static Silence Read(JsonObjectReader document)
    {
        var labels = document.ReadMap("labels", Silence.MaxFilters, JobLabel.ValueRule, """{"team": "web"}""", _ =>
            null
        );
        var silence = new Silence(
            "",
            default,
            ReadUntil(document),
            document.ReadString("by", NoteRule) ?? "",
            document.ReadString("reason", NoteRule) ?? ""
        )
        {
            Jobs = document.ReadStrings("jobs", Silence.MaxFilters, FilterRule, """["backup-*"]""") ?? [],
            Labels = [.. labels?.Select(label => new JobLabel(label.Key, label.Value)) ?? []],
            Nodes = document.ReadStrings("nodes", Silence.MaxFilters, FilterRule, """["worker-1"]""") ?? [],
            Kinds =
            [
                .. (document.ReadStrings("kinds", Silence.MaxFilters, FilterRule, """["failed"]""") ?? [])
                    .Distinct()
                    .Select(word => ReadKind(document, word)),
            ],
        };
        document.ReportUnknownMembers();
        return silence;
    }

    private static DateTimeOffset ReadUntil(JsonObjectReader document)
    {
        // Truncate to milliseconds, the journal's precision.
        if (document.ReadString("until", FilterRule) is { } text && Instants.TryParseInSafeRange(text, out var until))
            return DateTimeOffset.FromUnixTimeMilliseconds(until.ToUnixTimeMilliseconds());
        document.AddProblem("until", "must be the RFC 3339 time at which the silence expires", UntilExample);
        return default;
    }

    private static AlertKind ReadKind(JsonObjectReader document, string word)
    {
        var kind = Silence.SilenceableKinds.FirstOrDefault(kind => kind.ToName() == word);
        if (kind == default)
            document.AddProblem(
                "kinds",
                $"must be among {string.Join(", ", Silence.SilenceableKinds.Select(AlertWords.ToName))}, not '{Excerpt.Shorten(word)}'"
            );
        return kind;
    }
}
