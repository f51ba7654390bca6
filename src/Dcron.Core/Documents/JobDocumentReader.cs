using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;
using static Dcron.Core.Documents.JobDocumentFields;
using static Dcron.Core.Documents.JobDocumentPolicies;

namespace Dcron.Core.Documents;

/// <summary>
/// Reads a job document or a bulk edit. It continues after a problem, so that all problems are reported at once.
/// </summary>
internal static class JobDocumentReader
{
    public const string EditExample = """{"timeout": "10m", "labels": {"team": "billing"}}""";

    internal static readonly TextRule PauseTextRule = new(2048, Empty: true);

    // A bulk edit accepts the same values as a job document.
    public static JobEdit ReadEdit(JsonObjectReader document)
    {
        var none = ImmutableSortedDictionary<string, string>.Empty;
        var name = new TextRule(128);
        var edit = new JobEdit
        {
            Tags = document.ReadMap("tags", JobEdit.MaxTags, TagValueRule, """{"dc": "eu"}""", WhyInvalidTagName)
                ?? none,
            RemoveTags = ReadNames("removeTags", JobEdit.MaxTags),
            Labels = document.ReadMap(
                "labels",
                JobEdit.MaxLabels,
                JobLabel.ValueRule,
                """{"team": "billing"}""",
                WhyInvalidLabelName
            ) ?? none,
            RemoveLabels = ReadNames("removeLabels", JobEdit.MaxLabels),
            Zone = document.ReadString("timezone", ZoneRule),
            Minute = document.ReadRaw("minute") is { ValueKind: JsonValueKind.Number } number
                ? number.GetRawText()
                : document.ReadString("minute", name),
            Timeout = IsNone("timeout") ? TimeSpan.Zero : document.ReadDuration("timeout", Second, 30 * Day, "10m"),
            Jitter =
                IsNone("jitter") ? TimeSpan.Zero
                : document.Has("jitter") ? ReadJitter(document)
                : null,
            Retries = document.ReadInteger("retries", 0, 99, 2),
            Owner = document.Has("owner") ? ReadOwner(document) : null,
        };
        if (edit.Minute is { } minute && !CronMinute.IsSingleMinute(minute))
            document.AddProblem("minute", "must be from 0 to 59, or H to derive the minute from each job's name", "15");
        var zoneProblems = new List<Problem>();
        ZoneClock.Resolve(edit.Zone, zoneProblems);
        foreach (var problem in zoneProblems)
            document.AddProblem("timezone", problem.Message, problem.Example);
        document.ReportUnknownMembers();
        return edit;

        ImmutableArray<string> ReadNames(string member, int most) =>
            document.HasEmptyArray(member) ? [] : document.ReadStrings(member, most, name, """["old"]""") ?? [];

        bool IsNone(string member) => document.HasKeyword(member, JobDocumentWords.NoLimit);
    }

    public static JobDefinition? Read(JsonObjectReader document, JobId? nameFromUrl)
    {
        var definition = JobDocumentFields.Read(document, nameFromUrl);
        document.ReportUnknownMembers(HintForUnknownField);
        return definition;
    }

    public static Pause? ReadPaused(JsonObjectReader document)
    {
        if (document.ReadObject("paused", """{"reason": "disk replacement"}""") is not { } pause)
            return null;
        var read = new Pause(default, pause.ReadString("reason", PauseTextRule) ?? "")
        {
            By = pause.ReadString("by", PauseTextRule) ?? "",
            Until = pause.ReadInstant("until"),
        };
        pause.ReportUnknownMembers();
        return read;
    }

    private static string? HintForUnknownField(string name) =>
        name switch
        {
            "enabled" or "disabled" or "paused" => "use the pause and resume operations instead of the job document",
            "revision"
            or "createdAt"
            or "updatedAt"
            or "state"
            or "next"
            or "open"
            or "last"
            or "recent"
            or "change"
            or "unreached"
            or "followers"
            or "waiting"
            or "backfill"
            or "warnings"
            or "fault" => "it is read-only and set by the server, so omit it",
            // The names that Kubernetes and Dkron use.
            "retries" or "backoffLimit" => "did you mean 'retry'? Its 'attempts' includes the first attempt",
            "concurrencyPolicy" or "concurrency" => "did you mean 'overlap'?",
            _ => null,
        };
}
