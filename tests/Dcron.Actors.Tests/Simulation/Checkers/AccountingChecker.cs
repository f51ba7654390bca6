using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantee: each due time up to the cursor has exactly one record: an ended execution, an open execution or
/// a skip.</summary>
internal sealed class AccountingChecker(JournalReader journal)
{
    public void CheckJobs(JobTable jobs)
    {
        foreach (var name in journal.Events.Select(e => e.Job).Distinct().ToList())
            CheckJob(name, jobs.Find(name));
    }

    private void CheckJob(JobId name, JobState? last)
    {
        var events = journal.Events.Where(e => e.Job == name).ToList();
        var open = last?.Open.Where(o => o.IsScheduled).Select(o => o.Due).ToHashSet() ?? [];
        foreach (var (definition, created, after, through) in GetDefinitionPeriods(events, name, last))
        {
            // An execution that ended before the job was recreated belongs to the old job, even if its due time was
            // still in the future. If the new job knows of that execution, it does not repeat the due time.
            var ended = GetEndedDueTimes(events.Skip(created));
            var before = GetEndedDueTimes(events.Take(created));
            var skips = events.OfType<JobEvent.DueTimesSkipped>().ToList();
            foreach (var due in DueTimes.Between(definition, after, through))
            {
                var entries =
                    (ended.Contains(due) ? 1 : 0)
                    + (open.Contains(due) && !ended.Contains(due) ? 1 : 0)
                    + skips.Count(s => s.After < due && due <= s.Through);
                Require(
                    entries == 1 || (entries == 0 && before.Contains(due)),
                    $"{name} was due at {due:O} by '{definition.Schedule}' and has {entries} entries:\n{journal.DescribeEvents(ExecutionId.Scheduled(name, due))}"
                );
            }
        }
    }

    private static HashSet<DateTimeOffset> GetEndedDueTimes(IEnumerable<JobEvent> events) =>
        events
            .OfType<JobEvent.ExecutionEnded>()
            .Where(e => e.Execution.Suffix == "")
            .Select(e => e.Execution.Due)
            .ToHashSet();

    // The period in which each definition's due times apply, with the index of the event that created the job.
    private static List<(
        JobDefinition Definition,
        int Created,
        DateTimeOffset After,
        DateTimeOffset Through
    )> GetDefinitionPeriods(List<JobEvent> events, JobId name, JobState? last)
    {
        var periods = new List<(JobDefinition, int, DateTimeOffset, DateTimeOffset)>();
        (JobDefinition Definition, DateTimeOffset After)? current = null;
        JobState? state = null;
        var created = 0;
        foreach (var (index, e) in events.Index())
        {
            var before = state;
            if (e is JobEvent.Put && before is null or { Deleted: true })
                created = index;
            state = JobState.Apply(state, e);
            if (e is JobEvent.Deleted)
            {
                if (current is { } c)
                    periods.Add((c.Definition, created, c.After, TruncateToSecond(e.At)));
                current = null;
            }
            else if (
                e is JobEvent.Put put
                && (before is null or { Deleted: true } || !before.Definition.HasSameWorkAndTiming(put.Definition))
            )
            {
                var from = state!.Cursor;
                Require(
                    from >= TruncateToSecond(e.At) && from <= TruncateToSecond(e.At) + TimeSpan.FromSeconds(1),
                    $"An edit of {name} at {e.At:O} put the cursor at {from:O}"
                );
                if (current is { } c)
                    periods.Add((c.Definition, created, c.After, from));
                current = (put.Definition, from);
            }
        }

        if (current is { } still && last is not null)
            periods.Add((still.Definition, created, still.After, last.Cursor));
        return periods;
    }

    private static DateTimeOffset TruncateToSecond(DateTimeOffset at) =>
        new(at.UtcTicks - (at.UtcTicks % TimeSpan.TicksPerSecond), TimeSpan.Zero);
}
