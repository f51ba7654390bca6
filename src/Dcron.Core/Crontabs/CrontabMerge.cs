using Dcron.Core.Definitions;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Decides what an import stores for a line, by a three-way merge. Fields that the crontab sets win, fields
/// that only the previous import set are reset, and all others keep their existing values.</summary>
public static class CrontabMerge
{
    private const string VariableFieldPrefix = "work.environment.";
    private const string StdinField = "work.stdin";
    private const string SuccessExitCodesField = "work.successExitCodes";
    private const string OverlapField = "overlap";
    private const string TimeoutField = "timeout";
    private const string AttemptsField = "retry.attempts";

    /// <param name="line">Labels in its definition are added to the job's. Target tags, if it has any, replace the
    /// job's.</param>
    /// <param name="existing">The job with the same name and unmasked values, or null if there is none.</param>
    /// <param name="source">The source to record, or null to keep the job's current source.</param>
    public static JobDefinition MergeImportedLine(CrontabJob line, JobDefinition? existing, string? source = null)
    {
        var imported = line.Definition;
        var fields = GetWorkFields(imported)
            .Concat(imported.Overlap == OverlapPolicy.Allow ? [] : [OverlapField])
            .Concat(imported.Timeout is null ? [] : [TimeoutField])
            .Concat(imported.Retry.Attempts == 1 ? [] : [AttemptsField])
            .Concat(imported.Work is ShellWork { SuccessExitCodes.IsEmpty: false } ? [SuccessExitCodesField] : []);
        if (existing is null)
            return ImportRecord.AddToJob(imported, fields, source);

        // Release 0.2.0 wrote no import record. Without one, assume the crontab set all variables.
        var recorded = ImportRecord.FindImportedFields(existing);
        var merged = MergeFields(line, existing, [.. recorded ?? GetWorkFields(existing)]);
        var isUntouched = recorded is null && source is null && merged.Equals(existing);
        return isUntouched
            ? existing
            : ImportRecord.AddToJob(merged, fields, source ?? ImportRecord.FindSource(existing));
    }

    private static JobDefinition MergeFields(CrontabJob line, JobDefinition existing, HashSet<string> previous)
    {
        var imported = line.Definition;
        var work = (ShellWork)imported.Work;
        var old = existing.Work as ShellWork ?? work;
        var removed = old.Environment.Keys.Where(WasSet);
        var setsZone =
            line.HasExplicitTimeZone
            || WasSet(CrontabLineEnvironment.TimeZoneVariable)
            || existing.Schedule is AfterSchedule;
        // Keep the overlap policy from -s if the job has a cooldown, which requires it.
        var resetsOverlap = previous.Contains(OverlapField) && existing.Cooldown == TimeSpan.Zero;
        var setsAttempts = imported.Retry.Attempts > 1 || previous.Contains(AttemptsField);
        var setsOwner = imported.Owner.Email.Length > 0 || WasSet(CrontabLineEnvironment.MailToVariable);
        var setsTags = !imported.Target.Tags.IsEmpty;
        var setsTimeout = imported.Timeout is not null || previous.Contains(TimeoutField);
        var setsExitCodes = !work.SuccessExitCodes.IsEmpty || previous.Contains(SuccessExitCodesField);
        var setsHome = work.Environment.ContainsKey("HOME") || WasSet("HOME");
        return existing with
        {
            Schedule = setsZone ? imported.Schedule : GetScheduleInZone(imported, existing.Schedule.TimeZone),
            Owner = setsOwner ? existing.Owner with { Email = imported.Owner.Email } : existing.Owner,
            Labels = existing.Labels.SetItems(imported.Labels),
            Target = setsTags ? existing.Target with { Tags = imported.Target.Tags } : existing.Target,
            Overlap = imported.Overlap != OverlapPolicy.Allow || resetsOverlap ? imported.Overlap : existing.Overlap,
            Timeout = setsTimeout ? imported.Timeout : existing.Timeout,
            Retry = setsAttempts ? existing.Retry with { Attempts = imported.Retry.Attempts } : existing.Retry,
            Work = old with
            {
                Command = work.Command,
                Arguments = [],
                Stdin = work.Stdin is not null || previous.Contains(StdinField) ? work.Stdin : old.Stdin,
                SuccessExitCodes = setsExitCodes ? work.SuccessExitCodes : old.SuccessExitCodes,
                Shell = work.Shell is not null || WasSet(CrontabLineEnvironment.ShellVariable) ? work.Shell : old.Shell,
                WorkingDirectory = setsHome ? work.WorkingDirectory : old.WorkingDirectory,
                Environment = old.Environment.RemoveRange(removed).SetItems(work.Environment),
                // Never reset the user, or the job would run as the node's own user, usually root.
                User = work.User ?? old.User,
            },
        };

        bool WasSet(string variable) => previous.Contains(VariableFieldPrefix + variable);
    }

    private static Schedule GetScheduleInZone(JobDefinition job, string? zone) =>
        ScheduleParser.TryParse(job.Schedule.Text, zone, job.Name, out var schedule, out _) ? schedule : job.Schedule;

    private static ImmutableArray<string> GetWorkFields(JobDefinition job)
    {
        if (job.Work is not ShellWork work)
            return [];

        var fields = work.Environment.Keys.Select(name => VariableFieldPrefix + name).ToImmutableArray();
        return work.Stdin is null ? fields : fields.Add(StdinField);
    }
}
