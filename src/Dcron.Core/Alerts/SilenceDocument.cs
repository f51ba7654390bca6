using Dcron.Core.Definitions;
using Dcron.Core.Documents;

namespace Dcron.Core.Alerts;

/// <summary>The JSON form of a request for a silence.</summary>
public static class SilenceDocument
{
    private const string UntilExample = "2026-11-24T18:00:00Z";
    private static readonly TextRule FilterTextRule = new(4 * Silence.MaxFilterLength, "backup-*");
    private static readonly TextRule NoteTextRule = new(
        4 * OperatorNote.MaxReasonLength,
        "migration",
        AllowsEmpty: true
    );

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
        var labels = document.ReadMap(
            "labels",
            Silence.MaxValuesPerFilter,
            JobLabel.ValueTextRule,
            """{"team": "web"}""",
            _ => null
        );
        var silence = new Silence(
            "",
            default,
            ReadExpiryTime(document),
            document.ReadString("by", NoteTextRule) ?? "",
            document.ReadString("reason", NoteTextRule) ?? ""
        )
        {
            Jobs = document.ReadStrings("jobs", Silence.MaxValuesPerFilter, FilterTextRule, """["backup-*"]""") ?? [],
            Labels = [.. labels?.Select(label => new JobLabel(label.Key, label.Value)) ?? []],
            Nodes = document.ReadStrings("nodes", Silence.MaxValuesPerFilter, FilterTextRule, """["worker-1"]""") ?? [],
            Kinds =
            [
                .. (document.ReadStrings("kinds", Silence.MaxValuesPerFilter, FilterTextRule, """["failed"]""") ?? [])
                    .Distinct()
                    .Select(word => ReadKind(document, word)),
            ],
        };
        document.ReportUnknownMembers();
        return silence;
    }

    private static DateTimeOffset ReadExpiryTime(JsonObjectReader document)
    {
        // Truncate to milliseconds, the journal's precision.
        if (
            document.ReadString("until", FilterTextRule) is { } text
            && Instants.TryParseInSafeRange(text, out var until)
        )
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
                $"must be among {string.Join(", ", Silence.SilenceableKinds.Select(AlertWords.ToName))}, not '{Excerpt.TruncateForErrorMessage(word)}'"
            );
        return kind;
    }
}
