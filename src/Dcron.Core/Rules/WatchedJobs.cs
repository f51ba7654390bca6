using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Rules;

/// <summary>Restricts changes to the job of a watched crontab line.</summary>
public static class WatchedJobs
{
    /// <summary>Copies only the fields that a node may declare. Null unless it is a valid line of the node.</summary>
    public static JobDefinition? SanitizeDeclaredJob(JobDefinition job, string node) =>
        job is not { Crontab.Nodes: [var holder], Work: ShellWork work, Schedule: not AfterSchedule }
        || holder != node
        || !WatchedNames.HasValidNameSuffix(job)
            ? null
            : new JobDefinition
            {
                Name = job.Name,
                Crontab = job.Crontab,
                Description = job.Description,
                Labels = job.Labels,
                Owner = job.Owner,
                Schedule = job.Schedule,
                Work = new ShellWork
                {
                    Command = work.Command,
                    User = work.User,
                    Shell = work.Shell,
                    WorkingDirectory = work.WorkingDirectory,
                    Pam = work.Pam,
                },
                Overlap = job.Overlap,
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                Retry = job.Retry,
                Timeout = job.Timeout,
            };

    /// <summary>The refusal of a client's command, or null if the command is allowed.</summary>
    /// <param name="hasDeclared">Returns whether a node is connected. A job whose nodes are all gone may be
    /// deleted.</param>
    public static JobReply? RefuseIfRestricted(JobCommand command, JobState? job, Func<string, bool> hasDeclared)
    {
        var present = job is { Deleted: false, Definition.Crontab: not null } ? job.Definition : null;
        var why = (command, present) switch
        {
            (JobCommand.Put { Saved: not null }, _) => null,
            (JobCommand.Put { Definition.Crontab: { } removed, Restores: not null }, null) =>
                $"job '{command.Job}' returns only with its line in {removed.File}; 'dcron job list --deleted' shows its schedule and command",
            (JobCommand.Put { Definition.Crontab: { } copied }, null) =>
                $"job '{command.Job}' has the field 'crontab' ({copied}), which only a node sets; add the line to a watched crontab instead",
            (JobCommand.Put, null) when job?.Definition.Crontab is not null =>
                $"job '{command.Job}' belongs to a removed crontab line that is still running; choose another name",
            (_, null) => null,
            (JobCommand.Put, _) => WhyReadOnly(present),
            (JobCommand.Delete, _) when present.Crontab!.Nodes.Any(hasDeclared) => WhyDeleteRefused(present),
            (JobCommand.Run { Overrides.ChangesWork: true }, _) => WhyOverridesRefused(present),
            (JobCommand.Backfill or JobCommand.Run { InPlaceOf: not null }, _) => WhyRerunRefused(present),
            (JobCommand.MarkSucceeded, _) => WhyMarkSucceededRefused(present),
            _ => null,
        };
        return why is null ? null : new JobReply.Refused(why);
    }

    // The Why methods are public because previews and bulk changes use their reasons without sending a command. Each
    // returns null if its restriction does not apply.
    public static string? WhyReadOnly(JobDefinition job) =>
        job.Crontab is null ? null : $"job '{job.Name}' is defined by {job.Crontab}; edit that file instead";

    public static string? WhyDeleteRefused(JobDefinition job) =>
        job.Crontab is null ? null : $"job '{job.Name}' is defined by {job.Crontab}; remove that line instead";

    public static string? WhyOverridesRefused(JobDefinition job) =>
        job.Crontab is null
            ? null
            : $"job '{job.Name}' runs exactly as {job.Crontab} defines it; run it without variables or arguments";

    public static string? WhyRerunRefused(JobDefinition job) =>
        job.IsLocal
            ? $"job '{job.Name}' is planned by its node and cannot rerun a past due time; start a manual run, or add '# dcron: once' above {job.Crontab}"
            : null;

    public static string? WhyMarkSucceededRefused(JobDefinition job) =>
        job.IsLocal
            ? $"job '{job.Name}' is a per-node crontab line ({job.Crontab}), whose results only its node records; "
                + "start a manual run instead"
            : null;

    public static string? WhyDependentJobsRefused(JobDefinition job) =>
        job.IsLocal
            ? $"job '{job.Name}' is a per-node crontab line ({job.Crontab}); "
                + "dependent jobs require '# dcron: once' above the line"
            : null;
}
