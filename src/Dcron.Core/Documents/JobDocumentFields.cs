using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;
using static Dcron.Core.Documents.JobDocumentParts;
using static Dcron.Core.Documents.ValueFormats;

namespace Dcron.Core.Documents;

/// <summary>The top-level fields of a job document.</summary>
internal static class JobDocumentFields
{
    public static readonly TextRule ZoneRule = new(128, "Europe/Berlin");
    public static readonly ValueFormat<TimeSpan?> TimeoutFormat = Duration(OneSecond, 30 * OneDay, "10m");
    public static readonly ValueFormat<TimeSpan?> JitterFormat = FormattedAsString(ReadJitter, DurationText.Format);
    public static readonly ValueFormat<ImmutableSortedDictionary<string, string>> LabelsFormat = Map(
        JobEdit.MaxLabels,
        JobLabel.ValueTextRule,
        """{"team": "billing"}""",
        WhyInvalidLabelName
    );

    private const int MaxCalendars = 20;
    private const string RunbookExample = "https://wiki.example.org/runbooks/backup";

    private static readonly TextRule JobNameRule = new(4 * JobId.MaxLength, "nightly-backup");
    private static readonly TextRule DescriptionRule = new(4096, AllowsLineBreaks: true, AllowsEmpty: true);
    private static readonly TextRule RunbookRule = new(2048, RunbookExample, AllowsEmpty: true);
    private static readonly TextRule ForeignRule = new(512 * 1024, "{}", AllowsLineBreaks: true, AllowsEmpty: true);
    private static readonly TextRule ScheduleRule = new(1024, "0 3 * * *");
    private static readonly TextRule CalendarNameRule = new(4 * CalendarId.MaxLength, "holidays");

    // While a document is read, the required properties keep these placeholders if they are missing or invalid.
    private static readonly JobDefinition Defaults = new()
    {
        Name = default,
        Schedule = null!,
        Work = null!,
    };

    public static readonly DocumentFields<JobDefinition> All = new DocumentFields<JobDefinition>(Defaults)
        .AddCustom("name", ReadName, (writer, job) => writer.WriteString("name", job.Name.Value))
        .Add("description", Text(DescriptionRule), j => j.Description, (j, v) => j with { Description = v })
        .Add("labels", LabelsFormat, j => j.Labels, (j, v) => j with { Labels = v })
        .Add("owner", OwnerFormat, j => j.Owner, (j, v) => j with { Owner = v })
        .Add("runbook", Text(RunbookRule, WhyInvalidRunbook), j => j.Runbook, (j, v) => j with { Runbook = v })
        .AddCustom("schedule", ReadSchedule, WriteSchedule)
        .AddCustom("after", JobDocumentDependencies.Read, JobDocumentDependencies.Write)
        // ReadSchedule reads the time zone, which is part of the schedule.
        .AddWithReader("timezone", Text(ZoneRule), j => j.Schedule?.TimeZone, (_, job) => job)
        .Add("calendars", ArrayOf(ReadCalendars, WriteCalendar), j => j.Calendars, (j, v) => j with { Calendars = v })
        .Add("onExcluded", OneOf(JobDocumentWords.OnExcluded), j => j.OnExcluded, (j, v) => j with { OnExcluded = v })
        .Add("ignoreBlackouts", Flag, j => j.IgnoreBlackouts, (j, v) => j with { IgnoreBlackouts = v })
        .Add("jitter", JitterFormat, j => j.Jitter, (j, v) => j with { Jitter = v })
        .Add("jitterPerNode", Flag, j => j.JitterPerNode, (j, v) => j with { JitterPerNode = v })
        .Add("work", JobDocumentWork.Format, j => j.Work, (j, v) => j with { Work = v })
        .MarkRequired(JobDocumentWork.Example)
        .AddWithReader("inputs", JobDocumentInputs.Format, j => j.Inputs, JobDocumentInputs.Read)
        .Add("target", TargetFormat, j => j.Target, (j, v) => j with { Target = v })
        .Add("overlap", OneOf(JobDocumentWords.Overlap), j => j.Overlap, (j, v) => j with { Overlap = v })
        .Add("cooldown", Duration(OneSecond, 366 * OneDay, "10m"), j => j.Cooldown, (j, v) => j with { Cooldown = v })
        .Add("misfire", MisfireFormat, j => j.Misfire, (j, v) => j with { Misfire = v })
        .Add("retry", RetryFormat, j => j.Retry, (j, v) => j with { Retry = v })
        .AddCheck(CheckRetryDelay)
        .Add("timeout", TimeoutFormat, j => j.Timeout, (j, v) => j with { Timeout = v })
        .Add("killGrace", Duration(TimeSpan.Zero, OneDay, "10s"), j => j.KillGrace, (j, v) => j with { KillGrace = v })
        .Add("onLost", OneOf(JobDocumentWords.OnLost), j => j.OnLost, (j, v) => j with { OnLost = v })
        .Add(
            "pauseAfterFailures",
            FailureCountFormat,
            j => j.PauseAfterFailures,
            (j, v) => j with { PauseAfterFailures = v }
        )
        .Add("startsAt", Instant, j => j.StartsAt, (j, v) => j with { StartsAt = v })
        .Add("expiresAt", Instant, j => j.ExpiresAt, (j, v) => j with { ExpiresAt = v })
        .AddCheck(CheckExpiry)
        .Add("ephemeral", Flag, j => j.Ephemeral, (j, v) => j with { Ephemeral = v })
        .Add("history", HistoryFormat, j => j.History, (j, v) => j with { History = v })
        .Add("copyOutput", OutputCopiesFormat, j => j.CopyOutput, (j, v) => j with { CopyOutput = v })
        .Add("priority", Integer(-100, 100, 10), j => j.Priority, (j, v) => j with { Priority = v })
        .Add("expect", SlaFormat, j => j.Expect, (j, v) => j with { Expect = v })
        .AddCheck(CheckExpectedDurations)
        .Add("alerts", AlertsFormat, j => j.Alerts, (j, v) => j with { Alerts = v })
        .Add(
            "foreign",
            Map(20, ForeignRule, """{"dkron": "{}"}""", WhyInvalidLabelName),
            j => j.Foreign,
            (j, v) => j with { Foreign = v }
        )
        .Add("crontab", CrontabFormat, j => j.Crontab, WithCrontab)
        .AddCheck(CheckCrontab)
        // A field is read after the fields that it depends on. The rest of the order keeps problems listed in the same
        // order as in earlier releases.
        .SetReadOrder(
            first: ["name", "startsAt", "expiresAt", "after", "schedule", "work", "crontab", "inputs"],
            last: ["calendars", "onExcluded", "ignoreBlackouts", "jitter", "jitterPerNode"]
        )
        .AddCheck(CheckCooldown)
        .AddCheck(CheckIndependentNodes)
        .AddCheck(CheckAlertThreshold);

    public static readonly ImmutableArray<string> FieldNames = All.Names;

    /// <summary>Reads a job, which is incomplete if there are problems.</summary>
    public static JobDefinition Read(JsonObjectReader document, JobId? nameFromUrl)
    {
        var job = All.Read(document, Defaults with { Name = nameFromUrl ?? default });
        document.ReportUnknownMembers(HintForUnknownField);
        return job;
    }

    // The job parameter already has the name from the request URL, if there is one.
    private static JobDefinition ReadName(JsonObjectReader document, JobDefinition job)
    {
        if (job.Name == default)
            document.ReportIfMissing("name", JobNameRule.Example);
        return document.HasMember("name") ? job with { Name = ParseName(document, job.Name) ?? default } : job;
    }

    private static JobId? ParseName(JsonObjectReader document, JobId urlName)
    {
        if (document.ReadString("name", JobNameRule) is not { } text)
            return null;
        if (!JobId.TryParse(text, out var name))
            return Reject($"is not a valid job name: expected {JobId.WhyInvalid(text)}", JobNameRule.Example);
        if (urlName != default && urlName != name)
            return Reject(
                $"does not match the name in the URL, '{urlName}'; omit it or use the same name",
                urlName.Value
            );
        return name;

        JobId? Reject(string message, string? example)
        {
            document.AddProblem("name", message, example);
            return null;
        }
    }

    private static JobDefinition ReadSchedule(JsonObjectReader document, JobDefinition job)
    {
        if (document.HasMember("after"))
            return job;
        var zone = document.ReadString("timezone", ZoneRule);
        document.ReportIfMissing("schedule", ScheduleRule.Example);
        if (document.ReadString("schedule", ScheduleRule) is not { } text)
            return job;

        // An invalid name has already been reported. Validate the schedule anyway, with a placeholder name.
        var name = job.Name == default ? JobId.Parse("job") : job.Name;
        if (document.IsStored)
            return job with { Schedule = ScheduleParser.ParseStored(text, zone, name) };
        var isValid = ScheduleParser.TryParse(text, zone, name, out var schedule, out var problems);
        foreach (var problem in problems)
            document.AddProblem(problem.Field, problem.Message, problem.Example);
        var hasInvalidZone = zone is null && document.HasMember("timezone");
        return isValid && !hasInvalidZone ? job with { Schedule = schedule! } : job;
    }

    private static void WriteSchedule(Utf8JsonWriter writer, JobDefinition job)
    {
        if (job.Schedule is not AfterSchedule)
            writer.WriteString("schedule", job.Schedule.Text);
    }

    private static ImmutableArray<CalendarId>? ReadCalendars(JsonObjectReader document, string member)
    {
        const string example = """["holidays"]""";
        if (document.ReadStrings(member, MaxCalendars, CalendarNameRule, example) is not { } texts)
            return null;
        var names = ImmutableArray.CreateBuilder<CalendarId>();
        foreach (var text in texts)
        {
            if (!CalendarId.TryParse(text, out var name))
                document.AddProblem(
                    member,
                    $"contains '{TextRule.ToPrintable(text)}', which is not a valid calendar name: "
                        + $"expected {CalendarId.DescribeNameError(text)}",
                    example
                );
            else if (names.Contains(name))
                document.AddProblem(member, $"lists '{name}' twice; remove one");
            else
                names.Add(name);
        }

        return names.ToImmutable();
    }

    private static void WriteCalendar(Utf8JsonWriter writer, CalendarId name) => writer.WriteStringValue(name.Value);

    private static TimeSpan? ReadJitter(JsonObjectReader document, string name)
    {
        var jitter = document.ReadDuration(name, 2 * OneSecond, OneDay, "5m");
        if (jitter?.Ticks % TimeSpan.TicksPerSecond > 0)
            document.AddProblem(name, "must be a whole number of seconds", "5m");
        return jitter;
    }

    private static JobDefinition WithCrontab(JobDefinition job, CrontabSource source) =>
        job with
        {
            Crontab = source,
            Schedule = job.Schedule?.WithCronDaylightSaving()!,
        };

    private static void CheckCrontab(JsonObjectReader document, JobDefinition job)
    {
        if (job.Crontab is { File: "" } or { Key: "" } or { Digest: "" } or { Nodes.IsEmpty: true })
            document.AddProblem("crontab", "is set only by the node that watches a crontab; remove it");
    }

    private static void CheckExpiry(JsonObjectReader document, JobDefinition job)
    {
        if (job.StartsAt >= job.ExpiresAt)
            document.AddProblem("expiresAt", "must be later than startsAt; otherwise the job would never run");
    }

    // Rejects a delay above maxDelay, which would otherwise be shortened to maxDelay silently.
    private static void CheckRetryDelay(JsonObjectReader document, JobDefinition job)
    {
        if (job.Retry.Delay <= job.Retry.MaxDelay)
            return;
        var delay = DurationText.Format(job.Retry.Delay);
        var maxDelay = DurationText.Format(job.Retry.MaxDelay);
        document.AddProblem("retry.maxDelay", $"is {maxDelay}, shorter than the delay of {delay}", delay);
    }

    private static void CheckExpectedDurations(JsonObjectReader document, JobDefinition job)
    {
        if (job.Expect.RunsAtLeast?.Fixed > job.Expect.RunsAtMost?.Fixed)
            document.AddProblem("expect.runsAtLeast", "must not be longer than runsAtMost; no run could meet both");
    }

    private static void CheckCooldown(JsonObjectReader document, JobDefinition job)
    {
        if (job.Cooldown == TimeSpan.Zero)
            return;
        const string notTimed = "applies only to timed schedules, not to 'after', '@manually' or '@reboot'; remove it";
        const string notSkipping = "requires the overlap policy 'skip'; set 'overlap: skip', or remove the cooldown";
        if (job.Schedule is AfterSchedule or ManualSchedule or ClusterStartSchedule)
            document.AddProblem("cooldown", notTimed);
        else if (job.Overlap != OverlapPolicy.Skip)
            document.AddProblem("cooldown", notSkipping);
    }

    private static void CheckIndependentNodes(JsonObjectReader document, JobDefinition job)
    {
        if (job.Target is { Independent: true, Nodes: not null })
            document.AddProblem("target.independent", "requires 'nodes: all'; set that, or remove this field");
        else if (job.Target.Independent && job.Cooldown > TimeSpan.Zero)
            document.AddProblem(
                "target.independent",
                "conflicts with a cooldown, which waits for all nodes; remove one of them"
            );
    }

    private static void CheckAlertThreshold(JsonObjectReader document, JobDefinition job)
    {
        if (job.PauseAfterFailures > 0 && job.Alerts.AfterFailures > job.PauseAfterFailures)
            document.AddProblem(
                "pauseAfterFailures",
                $"is less than alerts.afterFailures ({job.Alerts.AfterFailures}), so the job would pause without an "
                    + "alert; raise it, or lower alerts.afterFailures"
            );
    }

    private static string? WhyInvalidLabelName(string name) => new TextRule(128).Validate(name);

    // The text becomes a link in pages and notifications, so it must be valid as written. Uri alone would trim and
    // escape it.
    private static string? WhyInvalidRunbook(string text)
    {
        if (text.Length == 0)
            return null;
        if (
            !Uri.TryCreate(text, UriKind.Absolute, out var url)
            || url is not { Scheme: "http" or "https", Host.Length: > 0 }
            || !text.StartsWith($"{url.Scheme}://", StringComparison.OrdinalIgnoreCase)
        )
            return "must be an absolute http or https URL";
        if (text.Any(c => char.IsWhiteSpace(c) || c is '<' or '>' or '"' or '|' or '\\'))
            return "must not contain spaces, '<', '>', '\"', '|' or '\\'; percent-encode them";
        return url.UserInfo.Length > 0
            ? "must not contain a user name or password, because everyone who can see the job can see it"
            : null;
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
