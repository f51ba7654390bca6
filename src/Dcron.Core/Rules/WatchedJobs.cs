using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Rules;

/// <summary>Who may change the job of a watched crontab line, and how.</summary>
public static class WatchedJobs
{
    /// <summary>The fields that a node may declare, and no others. Null: the job is not a line of this node.</summary>
    public static JobDefinition? Admit(JobDefinition job, string node) =>
        job is not { Crontab.Nodes: [var holder], Work: ShellWork work, Schedule: not AfterSchedule } || holder != node || !WatchedNames.IsValid(job)
            ? null
            : new JobDefinition
            {
                Name = job.Name,
                Crontab = job.Crontab,
                Description = job.Description,
                Labels = job.Labels,
                Owner = job.Owner,
                Schedule = job.Schedule,
                Work = new ShellWork { Command = work.Command, User = work.User, Shell = work.Shell, WorkingDirectory = work.WorkingDirectory, Pam = work.Pam },
                Overlap = job.Overlap,
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                Retry = job.Retry,
                Timeout = job.Timeout,
            };

    /// <summary>Why a client's command is refused; null: it is not.</summary>
    /// <param name="hasDeclared">Whether a node is connected. A job whose nodes are all gone may be deleted.</param>
    public static JobReply? Refuse(JobCommand command, JobState? job, Func<string, bool> hasDeclared)
    {
        var source = job is { Deleted: false } ? job.Definition.Crontab : null;
        var why = (command, source) switch
        {
            (JobCommand.Put { Saved: not null }, _) => null,
            (JobCommand.Put { Definition.Crontab: not null }, null) =>
                "has the field 'crontab', which only a node sets; add the line to a watched crontab instead",
            (JobCommand.Put, null) when job?.Definition.Crontab is not null => "belongs to a removed crontab line that is still running; choose another name",
            (_, null) => null,
            (JobCommand.Put, _) => $"is defined by {source}; edit that file instead",
            (JobCommand.Delete, _) when source.Nodes.Any(hasDeclared) => $"is defined by {source}; remove that line instead",
            (JobCommand.Run { Overrides.IsEmpty: false }, _) => $"runs exactly as {source} defines it; run it without variables or arguments",
            (JobCommand.Backfill or JobCommand.Run { InPlaceOf: not null }, { IsLocal: true }) =>
                $"is planned by its node and cannot rerun a past due time; start a manual run, or add '# dcron: once' above {source}",
            _ => null,
        };
        return why is null ? null : new JobReply.Refused($"job '{command.Job}' {why}");
    }
}
