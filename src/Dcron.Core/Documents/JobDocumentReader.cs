using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;
using static Dcron.Core.Documents.JobDocumentFields;
using static Dcron.Core.Documents.JobDocumentPolicies;

namespace Dcron.Core.Documents;

/// <summary>Reads a job document or a bulk edit. It continues after a problem, so that all problems are reported at once.</summary>
internal static class JobDocumentReader
{
    private const string Example = """{"schedule": "0 3 * * *", "work": {"kind": "shell", "command": "backup.sh"}}""";
    public const string EditExample = """{"timeout": "10m", "labels": {"team": "billing"}}""";

    internal static readonly TextRule PauseText = new(2048, Empty: true);

    public static JobDefinition? Read(JsonElement root, JobId? nameFromUrl, JobDocumentProblems problems) =>
        JobDocumentObject.Open(root, "", problems, Example) is { } document ? Read(document, nameFromUrl, problems) : null;

    /// <param name="paused">The job's pause, which only exports contain. See <see cref="JobDocument.WritePause"/>.</param>
    public static JobDefinition? Read(JsonElement root, JobId? nameFromUrl, JobDocumentProblems problems, out Pause? paused)
    {
        paused = null;
        if (JobDocumentObject.Open(root, "", problems, Example) is not { } document) return null;
        paused = ReadPaused(document);
        return Read(document, nameFromUrl, problems);
    }

    // A bulk edit accepts the same values as a job document.
    public static JobEdit ReadEdit(JobDocumentObject document)
    {
        var (none, name) = (ImmutableSortedDictionary<string, string>.Empty, new TextRule(128));
        var edit = new JobEdit
        {
            Tags = document.Map("tags", JobEdit.MaxTags, TagValue, """{"dc": "eu"}""", WrongTag) ?? none,
            RemoveTags = Names("removeTags", JobEdit.MaxTags),
            Labels = document.Map("labels", JobEdit.MaxLabels, JobLabel.ValueRule, """{"team": "billing"}""", WrongLabel) ?? none,
            RemoveLabels = Names("removeLabels", JobEdit.MaxLabels),
            Zone = document.Text("timezone", ZoneText),
            Minute = document.Take("minute") is { ValueKind: JsonValueKind.Number } number ? number.GetRawText() : document.Text("minute", name),
            Timeout = IsNone("timeout") ? TimeSpan.Zero : document.Duration("timeout", Second, 30 * Day, "10m"),
            Jitter = IsNone("jitter") ? TimeSpan.Zero : document.Has("jitter") ? ReadJitter(document) : null,
            Retries = document.Whole("retries", 0, 99, 2),
            Owner = document.Has("owner") ? ReadOwner(document) : null,
        };
        if (edit.Minute is { } minute && !CronMinute.IsOne(minute))
            document.Wrong("minute", "must be from 0 to 59, or H to derive the minute from each job's name", "15");
        var ofZone = new List<Problem>();
        ZoneClock.Read(edit.Zone, ofZone);
        foreach (var problem in ofZone) document.Wrong("timezone", problem.Message, problem.Example);
        document.Close();
        return edit;

        ImmutableArray<string> Names(string member, int most) =>
            document.Take(member) is { ValueKind: JsonValueKind.Array } names && names.GetArrayLength() == 0
                ? []
                : document.Texts(member, most, name, """["old"]""") ?? [];

        bool IsNone(string member) => document.Take(member) is { } word && JobDocumentObject.IsWord(word, JobDocumentWords.NoLimit);
    }

    private static JobDefinition? Read(JobDocumentObject document, JobId? nameFromUrl, JobDocumentProblems problems)
    {
        var definition = JobDocumentFields.Read(document, nameFromUrl, problems);
        document.Close(Remedy);
        return definition;
    }

    private static Pause? ReadPaused(JobDocumentObject document)
    {
        if (document.Child("paused", """{"reason": "disk replacement"}""") is not { } pause) return null;
        var read = new Pause(default, pause.Text("reason", PauseText) ?? "") { By = pause.Text("by", PauseText) ?? "", Until = pause.Instant("until") };
        pause.Close();
        return read;
    }

    private static string? Remedy(string name) => name switch
    {
        "enabled" or "disabled" or "paused" => "use the pause and resume operations instead of the job document",
        "revision" or "createdAt" or "updatedAt" or "state" or "next" or "open" or "last" or "recent" or "change" or "unreached"
            or "followers" or "waiting" or "backfill" or "warnings" or "fault" => "it is read-only and set by the server, so omit it",
        // The names that Kubernetes and Dkron use.
        "retries" or "backoffLimit" => "did you mean 'retry'? Its 'attempts' includes the first attempt",
        "concurrencyPolicy" or "concurrency" => "did you mean 'overlap'?",
        _ => null,
    };
}
