using System.Collections.Immutable;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Rules;

/// <summary>One-off schedules whose time has passed when they are saved. A job has no due time before it was saved, so they never run.</summary>
public static class OneOffs
{
    /// <param name="stored">The job of this name, before or after the schedule was saved; null: there is none.</param>
    public static ImmutableArray<string> Warnings(Schedule schedule, JobView? stored, DateTimeOffset now)
    {
        if (schedule is not OnceSchedule once || once.At > now) return [];
        var wasInTime = stored is { Definition.Schedule: OnceSchedule saved } && saved.At == once.At && (stored.UpdatedAt < once.At || !IsMissed(stored));
        return wasInTime ? [] : [$"schedule: {Instants.Text(once.At)} has passed, so the job will not run. Set a later time, or run it manually"];
    }

    /// <summary>Whether the scheduler is past the job's only due time, and the job has had no execution since.</summary>
    public static bool IsMissed(JobView job) =>
        job.Definition.Schedule is OnceSchedule once && job.Cursor >= once.At
        && job.Open.All(open => open.Id.Due < once.At) && job.Last.All(last => last.Execution.Due < once.At);
}
