using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Finds the parts of a job that a crontab cannot express.</summary>
internal static class CrontabExportRules
{
    /// <summary>The job document fields that a crontab can express, at least in part.</summary>
    private static readonly string[] ExportedFields = ["name", "schedule", "timezone", "owner", "work"];
    private static readonly string[] ExportedWorkFields =
    [
        "kind",
        "command",
        "arguments",
        "shell",
        "workingDirectory",
        "environment",
        "user",
        "stdin",
    ];

    /// <summary>The macros that every cron supports.</summary>
    public static readonly string[] StandardMacros =
    [
        "@reboot",
        "@yearly",
        "@annually",
        "@monthly",
        "@weekly",
        "@daily",
        "@midnight",
        "@hourly",
    ];

    /// <summary>The schedule as time fields or a macro. Null if a crontab cannot express it.</summary>
    public static string? FormatSchedule(Schedule schedule)
    {
        if (StandardMacros.Contains(schedule.Text))
            return schedule.Text;

        return CrontabTimes.ToStandardFields(schedule.Text) is { } fields ? string.Join(' ', fields) : null;
    }

    /// <summary>Why the job cannot be exported as a line, or null if it can.</summary>
    public static string? WhyNotExportable(JobDefinition job, bool system)
    {
        if (job.Work is not ShellWork work)
            return $"a crontab can only run commands, and the job type is {job.Work.Kind}";
        if (work.Command is null)
            return "it uses an argument list, and a crontab line needs a shell command";
        if (FormatSchedule(job.Schedule) is null)
            return $"a crontab cannot express the schedule '{job.Schedule.Text}'";
        if (CrontabCommand.Encode(work.Command, work.Stdin) is null)
            return "its command or standard input cannot be written on one line";
        if (work.Command.Length == 0 || work.Command[0] is ' ' or '\t')
            return "its command is empty or starts with whitespace";
        if (!system && work.User is not null)
            return $"it runs as {work.User}; only a system crontab can specify a user";
        if (work.User is { } user && (user.Length == 0 || user.AsSpan().IndexOfAny(" \t\r\n:/") >= 0))
            return $"'{user}' is not valid in the user column";
        foreach (var (name, value) in CrontabExportPass.GetRequiredVariables(job))
        {
            if (CrontabVariables.FormatAssignment(name, value) is null)
                return $"the value of {name} cannot be written on one line";
        }

        var steering = CrontabLineEnvironment.GetControlVariables(job);
        var other = work.Environment.FirstOrDefault(each =>
            CrontabLineEnvironment.IsControlVariable(each.Key) && steering.GetValueOrDefault(each.Key) != each.Value
        );
        return other.Key is null ? null : $"{other.Key} has a special meaning in a crontab";
    }

    /// <summary>Whether the job's environment or standard input is masked, as it is for viewers and
    /// operators.</summary>
    public static bool HasMaskedValues(JobDefinition job) =>
        job.Work is ShellWork work
        && (work.Stdin == SecretNames.Mask || work.Environment.ContainsValue(SecretNames.Mask));

    /// <summary>Warnings about the settings that the exported line loses or changes.</summary>
    public static IEnumerable<string> GetExportWarnings(JobDefinition job, bool system)
    {
        var work = (ShellWork)job.Work;
        // The document lists every non-default field, so a new field cannot be overlooked here.
        var document = JsonElement.Parse(JobDocument.ToJson(ImportRecord.RemoveFromJob(job)));
        var left = document.EnumerateObject().Select(member => member.Name).Except(ExportedFields).ToList();
        if (job.Owner.Name.Length > 0)
            left.Add("owner.name");
        var workFields = document.GetProperty("work").EnumerateObject().Select(member => member.Name);
        left.AddRange(workFields.Except(ExportedWorkFields).Select(name => $"work.{name}"));
        if (left.Count > 0)
            yield return $"a crontab cannot express {string.Join(", ", left)}";

        var hasFullEnvironment = CrontabLineEnvironment.HasFullCronEnvironment(job, work);
        if (!hasFullEnvironment && !CrontabLineEnvironment.HasNoCronEnvironment(work))
            yield return "cron starts it in HOME and passes it the MAILTO, CRON_TZ and SHELL values in effect for its line";
        foreach (var name in work.Environment.Keys.Where(CrontabVariables.IsUnsupported))
            yield return $"cron itself reads {name}";
        if (!SecretReferences.Resolve(work, _ => "").Equals(work))
            yield return "cron passes ${secret:NAME} as text: only Dcron resolves secrets";
        if (system && work.User is null)
            yield return "it runs as the node's own user, but the exported line uses root";
        if (job.Schedule.TimeZone is null && work.Environment.ContainsKey("TZ"))
            yield return "its time zone is written as UTC, because TZ would otherwise be used for the schedule";
    }
}
