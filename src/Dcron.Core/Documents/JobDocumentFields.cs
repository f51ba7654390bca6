using System.Text.Json;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;
using static Dcron.Core.Documents.JobDocumentPolicies;
using static Dcron.Core.Documents.JobDocumentWriter;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes the top-level members of a job document.</summary>
internal static class JobDocumentFields
{
    public static readonly ImmutableArray<string> Members =
    [
        "name",
        "description",
        "labels",
        "owner",
        "runbook",
        "schedule",
        "after",
        "timezone",
        "calendars",
        "onExcluded",
        "ignoreBlackouts",
        "jitter",
        "jitterPerNode",
        "work",
        "inputs",
        "target",
        "overlap",
        "cooldown",
        "misfire",
        "retry",
        "timeout",
        "killGrace",
        "onLost",
        "pauseAfterFailures",
        "startsAt",
        "expiresAt",
        "ephemeral",
        "history",
        "copyOutput",
        "priority",
        "expect",
        "alerts",
        "foreign",
        "crontab",
    ];

    private const int MaxCalendars = 20;

    public static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan Day = TimeSpan.FromDays(1);
    public static readonly TextRule ZoneRule = new(128, "Europe/Berlin");

    private static readonly TextRule DescriptionRule = new(4096, Lines: true, Empty: true);
    private static readonly TextRule ForeignValueRule = new(512 * 1024, "{}", Lines: true, Empty: true);
    private static readonly TextRule ScheduleRule = new(1024, "0 3 * * *");
    private static readonly TextRule CalendarNameRule = new(4 * CalendarId.MaxLength, "holidays");

    public static JobDefinition? Read(JsonObjectReader document, JobId? nameFromUrl)
    {
        var name = ReadName(document, nameFromUrl);
        var (starts, expires) = ReadStartAndExpiry(document);
        Schedule? schedule = document.Has("after")
            ? JobDocumentAfter.Read(document, name)
            : ReadSchedule(document, name);
        var work = JobDocumentWork.Read(document);
        var crontab = JobDocumentCrontab.Read(document);
        if (crontab is not null)
            schedule = schedule?.WithCronDaylightSaving();
        var definition = new JobDefinition
        {
            Name = name ?? default,
            Schedule = schedule!,
            Work = work!,
            Inputs = JobDocumentInputs.Read(document, schedule, work),
            Description = document.ReadString("description", DescriptionRule) ?? "",
            Labels = document.ReadMap("labels", 200, JobLabel.ValueRule, """{"team": "billing"}""", WhyInvalidLabelName)
                ?? ImmutableSortedDictionary<string, string>.Empty,
            Owner = ReadOwner(document),
            Runbook = JobDocumentAlerts.ReadRunbook(document),
            Target = ReadTarget(document),
            Overlap = document.ReadEnum("overlap", JobDocumentWords.Overlap) ?? OverlapPolicy.Allow,
            Cooldown = document.ReadDuration("cooldown", Second, 366 * Day, "10m") ?? TimeSpan.Zero,
            Misfire = ReadMisfire(document),
            Retry = ReadRetry(document),
            Timeout = document.ReadDuration("timeout", Second, 30 * Day, "10m"),
            KillGrace = document.ReadDuration("killGrace", TimeSpan.Zero, Day, "10s") ?? JobDefinition.DefaultKillGrace,
            OnLost = document.ReadEnum("onLost", JobDocumentWords.OnLost) ?? OnLost.Mark,
            PauseAfterFailures = document.ReadInteger("pauseAfterFailures", 1, JobDocumentAlerts.MaxFailures, 3) ?? 0,
            StartsAt = starts,
            ExpiresAt = expires,
            Ephemeral = document.ReadBoolean("ephemeral") ?? false,
            History = ReadHistory(document),
            CopyOutput = JobDocumentOutput.Read(document),
            Priority = document.ReadInteger("priority", -100, 100, 10) ?? 0,
            Expect = JobDocumentExpect.Read(document),
            Alerts = JobDocumentAlerts.Read(document),
            Foreign = document.ReadMap("foreign", 20, ForeignValueRule, """{"dkron": "{}"}""", WhyInvalidLabelName)
                ?? ImmutableSortedDictionary<string, string>.Empty,
            Calendars = ReadCalendars(document),
            OnExcluded = document.ReadEnum("onExcluded", JobDocumentWords.OnExcluded) ?? OnExcluded.Skip,
            IgnoreBlackouts = document.ReadBoolean("ignoreBlackouts") ?? false,
            Jitter = ReadJitter(document),
            JitterPerNode = document.ReadBoolean("jitterPerNode") ?? false,
            Crontab = crontab,
        };
        CheckCooldown(document, definition, schedule);
        JobDocumentAlerts.CheckThreshold(document, definition);
        return name is null || schedule is null || work is null ? null : definition;
    }

    public static void Write(Utf8JsonWriter writer, JobDefinition job)
    {
        writer.WriteString("name", job.Name.Value);
        WriteText(writer, "description", job.Description, "");
        WriteMap(writer, "labels", job.Labels);
        WriteOwner(writer, job.Owner);
        WriteText(writer, "runbook", job.Runbook, "");
        if (job.Schedule is AfterSchedule after)
            JobDocumentAfter.Write(writer, after);
        else
            writer.WriteString("schedule", job.Schedule.Text);
        WriteText(writer, "timezone", job.Schedule.TimeZone);
        WriteTexts(writer, "calendars", job.Calendars.Select(name => name.Value));
        if (job.OnExcluded != OnExcluded.Skip)
            writer.WriteString("onExcluded", JobDocumentWords.OnExcluded.Format(job.OnExcluded));
        if (job.IgnoreBlackouts)
            writer.WriteBoolean("ignoreBlackouts", true);
        WriteDuration(writer, "jitter", job.Jitter, TimeSpan.Zero);
        if (job.JitterPerNode)
            writer.WriteBoolean("jitterPerNode", true);
        JobDocumentWork.Write(writer, job.Work);
        JobDocumentInputs.Write(writer, job.Inputs);
        WriteTarget(writer, job.Target);
        if (job.Overlap != OverlapPolicy.Allow)
            writer.WriteString("overlap", JobDocumentWords.Overlap.Format(job.Overlap));
        WriteDuration(writer, "cooldown", job.Cooldown, TimeSpan.Zero);
        WriteMisfire(writer, job.Misfire);
        WriteRetry(writer, job.Retry);
        if (job.Timeout is { } timeout)
            writer.WriteString("timeout", DurationText.Format(timeout));
        WriteDuration(writer, "killGrace", job.KillGrace, JobDefinition.DefaultKillGrace);
        if (job.OnLost != OnLost.Mark)
            writer.WriteString("onLost", JobDocumentWords.OnLost.Format(job.OnLost));
        if (job.PauseAfterFailures > 0)
            writer.WriteNumber("pauseAfterFailures", job.PauseAfterFailures);
        if (job.StartsAt is { } starts)
            writer.WriteString("startsAt", Instants.ExactText(starts));
        if (job.ExpiresAt is { } expires)
            writer.WriteString("expiresAt", Instants.ExactText(expires));
        if (job.Ephemeral)
            writer.WriteBoolean("ephemeral", true);
        WriteHistory(writer, job.History);
        JobDocumentOutput.Write(writer, job.CopyOutput);
        if (job.Priority != 0)
            writer.WriteNumber("priority", job.Priority);
        JobDocumentExpect.Write(writer, job.Expect);
        JobDocumentAlerts.Write(writer, job.Alerts);
        WriteMap(writer, "foreign", job.Foreign);
        JobDocumentCrontab.Write(writer, job.Crontab);
    }

    private static JobId? ReadName(JsonObjectReader document, JobId? nameFromUrl)
    {
        if (!document.Has("name"))
        {
            if (nameFromUrl is null)
                document.AddProblem("name", "is missing", "nightly-backup");
            return nameFromUrl;
        }

        if (document.ReadString("name", new TextRule(4 * JobId.MaxLength, "nightly-backup")) is not { } text)
            return null;
        if (!JobId.TryOf(text, out var name))
            document.AddProblem(
                "name",
                $"is not a valid job name: expected {JobId.WhyInvalid(text)}",
                "nightly-backup"
            );
        else if (nameFromUrl is { } url && url != name)
            document.AddProblem(
                "name",
                $"does not match the name in the URL, '{url}'; omit it or use the same name",
                url.Value
            );
        else
            return name;
        return null;
    }

    private static Schedule? ReadSchedule(JsonObjectReader document, JobId? name)
    {
        var hasZone = document.Has("timezone");
        var zone = document.ReadString("timezone", ZoneRule);
        document.ReportIfMissing("schedule", ScheduleRule.Example);
        if (document.ReadString("schedule", ScheduleRule) is not { } text)
            return null;

        // An invalid name has already been reported. Validate the schedule anyway, with a placeholder name.
        var read = ScheduleParser.TryParse(text, zone, name ?? JobId.Of("job"), out var schedule, out var wrong);
        foreach (var problem in wrong)
            document.AddProblem(problem.Field, problem.Message, problem.Example);
        return read && hasZone == zone is not null ? schedule : null;
    }

    private static (DateTimeOffset? Starts, DateTimeOffset? Expires) ReadStartAndExpiry(JsonObjectReader document)
    {
        var starts = document.ReadInstant("startsAt");
        var expires = document.ReadInstant("expiresAt");
        if (starts >= expires)
            document.AddProblem("expiresAt", "must be later than startsAt; otherwise the job would never run");
        return (starts, expires);
    }

    private static void CheckCooldown(JsonObjectReader document, JobDefinition job, Schedule? schedule)
    {
        if (job.Cooldown == TimeSpan.Zero)
            return;
        if (schedule is AfterSchedule or ManualSchedule or ClusterStartSchedule)
            document.AddProblem(
                "cooldown",
                "applies only to timed schedules, not to 'after', '@manually' or '@reboot'; remove it"
            );
        else if (job.Overlap != OverlapPolicy.Skip)
            document.AddProblem(
                "cooldown",
                "requires the overlap policy 'skip'; set 'overlap: skip', or remove the cooldown"
            );
    }

    private static ImmutableArray<CalendarId> ReadCalendars(JsonObjectReader document)
    {
        var names = ImmutableArray.CreateBuilder<CalendarId>();
        foreach (
            var text in document.ReadStrings("calendars", MaxCalendars, CalendarNameRule, """["holidays"]""") ?? []
        )
        {
            if (!CalendarId.TryOf(text, out var name))
                document.AddProblem(
                    "calendars",
                    $"contains '{TextRule.ToPrintable(text)}', which is not a valid calendar name: expected {CalendarId.WhyNot(text)}",
                    """["holidays"]"""
                );
            else if (names.Contains(name))
                document.AddProblem("calendars", $"lists '{name}' twice; remove one");
            else
                names.Add(name);
        }

        return names.ToImmutable();
    }

    public static TimeSpan ReadJitter(JsonObjectReader document)
    {
        var jitter = document.ReadDuration("jitter", 2 * Second, Day, "5m") ?? TimeSpan.Zero;
        if (jitter.Ticks % TimeSpan.TicksPerSecond != 0)
            document.AddProblem("jitter", "must be a whole number of seconds", "5m");
        return jitter;
    }

    public static string? WhyInvalidLabelName(string name) => new TextRule(128).Validate(name);
}
