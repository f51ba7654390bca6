using Dcron.Core.Definitions;
using Dcron.Core.Documents;

namespace Dcron.Core.Alerts;

/// <summary>The JSON form of a request for a silence.</summary>
public static class SilenceDocument
{
    private const string ExpiryTimeExample = "2026-11-24T18:00:00Z";
    private const string Example = $$"""{"jobs": ["backup"], "until": "{{ExpiryTimeExample}}"}""";
    private static readonly TextRule FilterTextRule = new(4 * Silence.MaxFilterLength, "backup-*");
    private static readonly TextRule NoteTextRule = new(
        4 * OperatorNote.MaxReasonLength,
        "migration",
        AllowsEmpty: true
    );

    /// <returns>A silence without an ID or creation time. It is invalid if there are problems.</returns>
    public static Silence Read(JsonElement root, out IReadOnlyList<Problem> problems) =>
        JsonObjectReader.ReadDocument(root, Example, Read, out problems) ?? new Silence("", default, default, "", "");

    private static Silence Read(JsonObjectReader document)
    {
        const string example = """{"team": "web"}""";
        var labels = document.ReadMap("labels", Silence.MaxValuesPerFilter, JobLabel.ValueTextRule, example, _ => null);
        var until = ReadExpiryTime(document);
        var by = document.ReadString("by", NoteTextRule) ?? "";
        var silence = new Silence("", default, until, by, document.ReadString("reason", NoteTextRule) ?? "")
        {
            Jobs = ReadFilter("jobs", """["backup-*"]"""),
            Labels = [.. labels?.Select(label => new JobLabel(label.Key, label.Value)) ?? []],
            Nodes = ReadFilter("nodes", """["worker-1"]"""),
            Kinds = [.. ReadFilter("kinds", """["failed"]""").Distinct().Select(word => ReadKind(document, word))],
        };
        document.ReportUnknownMembers();
        return silence;

        ImmutableArray<string> ReadFilter(string name, string sample) =>
            document.ReadStrings(name, Silence.MaxValuesPerFilter, FilterTextRule, sample) ?? [];
    }

    private static DateTimeOffset ReadExpiryTime(JsonObjectReader document)
    {
        var text = document.ReadString("until", FilterTextRule);
        // Truncate to milliseconds, the journal's precision.
        if (text is not null && Instants.TryParseInSafeRange(text, out var until))
            return DateTimeOffset.FromUnixTimeMilliseconds(until.ToUnixTimeMilliseconds());
        document.AddProblem("until", "must be the RFC 3339 time at which the silence expires", ExpiryTimeExample);
        return default;
    }

    private static AlertKind ReadKind(JsonObjectReader document, string word)
    {
        var kind = Silence.SilenceableKinds.FirstOrDefault(kind => kind.ToName() == word);
        if (kind == default)
            document.AddProblem(
                "kinds",
                $"must be among {string.Join(", ", Silence.SilenceableKinds.Select(AlertKinds.ToName))}, not '{Excerpt.TruncateForErrorMessage(word)}'"
            );
        return kind;
    }
}
