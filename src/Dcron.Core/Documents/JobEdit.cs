using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Documents;

/// <summary>A bulk edit of jobs. Null or empty properties leave each job's value unchanged.</summary>
public sealed record JobEdit
{
    internal const string Example = """{"timeout": "10m", "labels": {"team": "billing"}}""";
    internal const int MaxLabels = 200;
    internal const int MaxTags = 50;

    public ImmutableSortedDictionary<string, string> TagsToSet { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;
    public ImmutableArray<string> TagsToRemove { get; init; } = [];
    public ImmutableSortedDictionary<string, string> LabelsToSet { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;
    public ImmutableArray<string> LabelsToRemove { get; init; } = [];
    public string? Zone { get; init; }

    /// <summary>0 to 59, or <c>H</c>.</summary>
    public string? CronMinuteField { get; init; }

    /// <summary>Zero removes the timeout.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Zero removes the jitter.</summary>
    public TimeSpan? Jitter { get; init; }

    /// <summary>Attempts after the first.</summary>
    public int? Retries { get; init; }

    public Owner? Owner { get; init; }

    /// <summary>For example, <c>timeout, labels</c>. Empty if the edit sets no field.</summary>
    public string EditedFieldNames =>
        string.Join(
            ", ",
            new (string Name, bool IsSet)[]
            {
                ("tags", TagsToSet.Count + TagsToRemove.Length > 0),
                ("zone", Zone is not null),
                ("timeout", Timeout is not null),
                ("retries", Retries is not null),
                ("jitter", Jitter is not null),
                ("minute", CronMinuteField is not null),
                ("labels", LabelsToSet.Count + LabelsToRemove.Length > 0),
                ("owner", Owner is not null),
            }
                .Where(one => one.IsSet)
                .Select(one => one.Name)
        );

    /// <summary>Reads an edit from JSON, and reports all of its problems.</summary>
    public static bool TryRead(
        JsonElement root,
        [NotNullWhen(true)] out JobEdit? edit,
        out IReadOnlyList<Problem> problems
    )
    {
        var read = JsonObjectReader.ReadDocument(root, Example, Read, out problems);
        edit = problems.Count == 0 ? read : null;
        return edit is not null;
    }

    /// <summary>Applies the edit to a job, either completely or not at all.</summary>
    public bool TryApply(JobDefinition job, out JobDefinition edited, [NotNullWhen(false)] out string? whyNot)
    {
        whyNot = ApplyZoneAndMinute(job, out var schedule);
        edited = job with
        {
            Schedule = schedule ?? job.Schedule,
            Target = job.Target with { Tags = job.Target.Tags.RemoveRange(TagsToRemove).SetItems(TagsToSet) },
            Labels = job.Labels.RemoveRange(LabelsToRemove).SetItems(LabelsToSet),
            Timeout = Timeout == TimeSpan.Zero ? null : Timeout ?? job.Timeout,
            Jitter = Jitter ?? job.Jitter,
            Retry = Retries is { } retries ? job.Retry with { Attempts = retries + 1 } : job.Retry,
            Owner = Owner ?? job.Owner,
        };
        if (edited.Labels.Count > MaxLabels)
            whyNot = $"it would have more than {MaxLabels} labels";
        if (edited.Target.Tags.Count > MaxTags)
            whyNot = $"it would have more than {MaxTags} tags";
        return whyNot is null;
    }

    // A bulk edit accepts the same values as a job document.
    internal static JobEdit Read(JsonObjectReader document)
    {
        var emptyMap = ImmutableSortedDictionary<string, string>.Empty;
        var nameRule = new TextRule(128);
        var edit = new JobEdit
        {
            TagsToSet = JobDocumentParts.TagsFormat.Read(document, "tags") ?? emptyMap,
            TagsToRemove = ReadNames("removeTags", MaxTags),
            LabelsToSet = JobDocumentFields.LabelsFormat.Read(document, "labels") ?? emptyMap,
            LabelsToRemove = ReadNames("removeLabels", MaxLabels),
            Zone = document.ReadString("timezone", JobDocumentFields.ZoneRule),
            CronMinuteField = document.ReadRaw("minute") is { ValueKind: JsonValueKind.Number } number
                ? number.GetRawText()
                : document.ReadString("minute", nameRule),
            Timeout = ReadDurationOrNone("timeout", JobDocumentFields.TimeoutFormat),
            Jitter = ReadDurationOrNone("jitter", JobDocumentFields.JitterFormat),
            Retries = document.ReadInteger("retries", 0, 99, 2),
            Owner = JobDocumentParts.OwnerFormat.Read(document, "owner"),
        };
        if (edit.CronMinuteField is { } minute && !CronMinute.IsSingleMinute(minute))
            document.AddProblem("minute", "must be from 0 to 59, or H to derive the minute from each job's name", "15");
        var zoneProblems = new List<Problem>();
        ZoneClock.Resolve(edit.Zone, zoneProblems);
        foreach (var problem in zoneProblems)
            document.AddProblem("timezone", problem.Message, problem.Example);
        document.ReportUnknownMembers();
        return edit;

        ImmutableArray<string> ReadNames(string name, int maxCount) =>
            document.HasEmptyArray(name) ? [] : document.ReadStrings(name, maxCount, nameRule, """["old"]""") ?? [];

        TimeSpan? ReadDurationOrNone(string name, ValueFormat<TimeSpan?> format) =>
            document.HasKeyword(name, JobDocumentWords.NoLimitKeyword) ? TimeSpan.Zero : format.Read(document, name);
    }

    private string? ApplyZoneAndMinute(JobDefinition job, out Schedule? schedule)
    {
        schedule = null;
        if (Zone is null && CronMinuteField is null)
            return null;
        if (job.Schedule is AfterSchedule)
            return "it is a dependent job, so it has no time zone or minute to change";
        if (CronMinuteField is not null && CronMinute.FromSchedule(job.Schedule) is null)
            return CronMinute.NoSingleMinuteReason;
        var text = CronMinuteField is null
            ? job.Schedule.Text
            : CronMinute.ReplaceMinute(job.Schedule, CronMinuteField);
        return ScheduleParser.TryParse(text, Zone ?? job.Schedule.TimeZone, job.Name, out schedule, out var problems)
            ? null
            : string.Join("; ", problems);
    }
}
