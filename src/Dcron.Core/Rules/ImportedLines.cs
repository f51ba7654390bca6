using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Rules;

/// <summary>Detects a watched crontab line that duplicates an imported job. The imported job takes precedence, because
/// it may have dependent jobs and a user's crontab must not be able to stop it.</summary>
public static class ImportedLines
{
    /// <summary>The key that a line shares with its imported job. Null if the job is not a shell command.</summary>
    /// <remarks>Backslashes are removed, because cron collapses a doubled one while an import keeps both.</remarks>
    public static (string Schedule, string Command)? GetMatchKey(JobDefinition job) =>
        job.Work is ShellWork { Command: { } command }
            ? (job.Schedule.Text, command.Replace("\\", "", StringComparison.Ordinal))
            : null;

    /// <param name="imported">An ordinary job with the same <see cref="GetMatchKey"/>.</param>
    public static Duplication DetectDuplication(
        JobDefinition line,
        JobState imported,
        CrontabLineHost site,
        DateTimeOffset now
    )
    {
        var job = imported.Definition;
        // Pausing the imported job is the documented way to roll back to the crontab line.
        if (imported is { Deleted: true } or { Pause: { Rule: null, Until: null } })
            return Duplication.None;
        // An imported job whose start time is within the misfire threshold already counts as a duplicate. The node then
        // learns of it before arming the crontab line for the same due time.
        if (job.ExpiresAt <= now || job.StartsAt > now + MisfirePolicy.MisfireThreshold)
            return Duplication.None;
        var user = ((ShellWork)job.Work).User;
        if (user is not null && user != ((ShellWork)line.Work).User)
            return Duplication.None;
        var source = job.Labels.GetValueOrDefault(ImportRecord.SourceLabel, "");
        var kind = DetectDuplicationByMachine(line, job, source, site);
        if (kind == Duplication.None)
            return kind;
        if (!HaveEquivalentZones(line, job, now))
            return IsImportedFrom(site, source) ? Duplication.DifferentTimeZone : Duplication.None;
        if (line.Schedule is ClusterStartSchedule && !site.IsOnlyNode)
            return Duplication.DifferentRebootTrigger;

        var filePrefix = $"{site.Host}:{line.Crontab!.File} ";
        var isOfThisFile = $"{source} ".StartsWith(filePrefix, StringComparison.OrdinalIgnoreCase);
        return user is null && site.OtherAccountHasSameLine && !isOfThisFile ? Duplication.UnknownAccount : kind;
    }

    // Compares due times instead of names, because zones have aliases, and "*/5 * * * *" is the same in all of them.
    private static bool HaveEquivalentZones(JobDefinition line, JobDefinition job, DateTimeOffset now)
    {
        if (line.Schedule.TimeZone == job.Schedule.TimeZone)
            return true;
        if (ParseIn(line.Schedule.TimeZone) is not { } first || ParseIn(job.Schedule.TimeZone) is not { } second)
            return false;
        // Steps of 31 hours reach every hour of the week, and both seasons.
        for (
            var at = new DateTimeOffset(now.Year, 1, 1, 0, 0, 0, TimeSpan.Zero);
            at.Year == now.Year;
            at = at.AddHours(31)
        )
            if (first.GetNextDueTime(at) != second.GetNextDueTime(at))
                return false;
        return true;

        Schedule? ParseIn(string? zone) =>
            ScheduleParser.TryParse(line.Schedule.Text, zone, line.Name, out var schedule, out _)
                ? schedule.WithCronDaylightSaving()
                : null;
    }

    private static bool IsImportedFrom(CrontabLineHost site, string source) =>
        source.StartsWith($"{site.Host}:/", StringComparison.OrdinalIgnoreCase);

    private static Duplication DetectDuplicationByMachine(
        JobDefinition line,
        JobDefinition job,
        string source,
        CrontabLineHost site
    )
    {
        if (IsImportedFrom(site, source))
            return Duplication.Certain;
        if (!Targeting.Matches(job.EffectiveTarget, site.Node))
            return Duplication.None;
        if (!line.IsLocal || job.Target.Nodes is null)
            return Duplication.Certain;
        return source.Contains(":/", StringComparison.Ordinal) ? Duplication.None : Duplication.UnknownMachine;
    }
}

/// <summary>The node and machine of a watched line.</summary>
/// <param name="Host">The machine's name, as an import records it.</param>
/// <param name="IsOnlyNode">Its node is the scheduler and the only executor, so the cluster starts when the machine
/// boots.</param>
/// <param name="OtherAccountHasSameLine">Another account on that machine has the same line.</param>
public sealed record CrontabLineHost(NodeInfo Node, string Host, bool IsOnlyNode, bool OtherAccountHasSameLine);

public enum Duplication
{
    None,
    Certain,

    /// <summary>The job does not record which machine it was imported from.</summary>
    UnknownMachine,

    /// <summary>The job does not record which account its line belonged to.</summary>
    UnknownAccount,

    /// <summary>An imported <c>@reboot</c> job runs when the cluster starts, so it cannot replace the line at a boot of
    /// its machine.</summary>
    DifferentRebootTrigger,

    /// <summary>The job was imported from this machine, but its time zone gives it other due times.</summary>
    DifferentTimeZone,
}
