using System.Runtime.CompilerServices;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>
/// Checks the scheduler's guarantees against the observed commands, replies and starts, and throws on a violation.
/// </summary>
internal sealed partial class GuaranteeChecker(List<PartitionEvents> journal)
{
    private readonly Dictionary<AttemptId, string> starts = [];
    private readonly Dictionary<ExecutionId, List<AttemptId>> firstAttempts = [];
    private readonly Dictionary<JobId, long> minRevision = [];
    private readonly Dictionary<JobId, int> confirmedPutIndex = [];
    private readonly Dictionary<JobId, int> confirmedDeleteIndex = [];
    private readonly HashSet<JobId> paused = [];
    private readonly HashSet<JobCommand> pendingPauses = new(ReferenceEqualityComparer.Instance);

    public bool FoundDroppedStart { get; set; }

    public static void Require(
        bool kept,
        [InterpolatedStringHandlerArgument(nameof(kept))] ref ViolationMessage otherwise
    )
    {
        if (!kept)
            throw new GuaranteeViolationException(otherwise.ToStringAndClear());
    }

    public void RecordCommand(JobCommand command)
    {
        if (command is JobCommand.Pause)
            pendingPauses.Add(command);
        if (command is not (JobCommand.Resume or JobCommand.Delete))
            return;
        // A pause that is confirmed after a later resume or delete was sent guarantees nothing.
        paused.Remove(command.Job);
        pendingPauses.RemoveWhere(p => p.Job == command.Job);
    }

    public void RecordReply(JobCommand command, JobReply reply, DateTimeOffset now)
    {
        if (reply is not JobReply.Accepted { Unreached.Count: 0 } accepted)
            return;
        switch (command)
        {
            case JobCommand.Put when WasDeletedAfterPut(command.Job, accepted.Revision):
                break;
            case JobCommand.Put:
                if (accepted.Change == JobChange.Created)
                    minRevision.Remove(command.Job);
                minRevision[command.Job] = Math.Max(
                    WasRecreated(command.Job) ? 0 : minRevision.GetValueOrDefault(command.Job),
                    FirstEquivalentRevision(command.Job, accepted.Revision)
                );
                confirmedPutIndex[command.Job] = LastPutIndex(command.Job, accepted.Revision);
                break;
            case JobCommand.Delete:
                minRevision.Remove(command.Job);
                confirmedDeleteIndex[command.Job] = Events()
                    .ToList()
                    .FindLastIndex(e => e is JobEvent.Deleted && e.Job == command.Job);
                break;
            case JobCommand.Pause when pendingPauses.Contains(command):
                paused.Add(command.Job);
                break;
        }
    }

    public void CheckStart(ArmedAttempt attempt, NodeInfo node, DateTimeOffset now)
    {
        var id = attempt.Id;
        var execution = attempt.Id.Execution;
        Require(id.Node == node.Name, $"{id} started on {node.Name}");
        Require(
            attempt.Revision >= MinAllowedRevision(execution.Job),
            $"{id} of revision {attempt.Revision} started at {now:O}, after that was edited or deleted:\n{DescribeEvents(execution)}"
        );
        Require(
            IsManual(attempt) || !paused.Contains(execution.Job),
            $"{id} started at {now:O}, though the job is paused"
        );
        CheckPauses(attempt, now);
        CheckCalendars(attempt);
        CheckLimit(attempt, now);
        Require(
            starts.TryAdd(id, node.ToString()),
            $"{id} started twice: on {starts.GetValueOrDefault(id)} and on {node}"
        );

        CheckOverlapAndRecord(attempt, now);

        if (DefinitionsSince(execution).Any(d => d.OnLost == OnLost.Rerun || d.Target.Nodes != 1))
            return;
        if (id.Number > 1)
        {
            Require(
                FinishedAttempts(execution)
                    .Any(f =>
                        f.Attempt.Number == id.Number - 1 && f.Result.Outcome is Outcome.Failed or Outcome.TimedOut
                    ),
                $"{id} started, and no attempt before it is known to have failed:\n{DescribeEvents(execution)}"
            );
            return;
        }

        if (!firstAttempts.TryGetValue(execution, out var others))
            firstAttempts[execution] = others = [];
        others.Add(id);
        Require(
            others.Count == 1,
            $"{execution} started more than once: {string.Join(" and ", others)}:\n{DescribeEvents(execution)}"
        );
    }

    private static bool IsManual(ArmedAttempt attempt) =>
        attempt.Trigger == Trigger.Manual || attempt.Request?.InPlaceOf is not null;

    /// <summary>
    /// Checks that each due time up to the cursor has exactly one record: an ended execution, an open execution or a
    /// skip.
    /// </summary>
    public void CheckAccounting(JobTable jobs)
    {
        CheckKills();
        CheckShutdowns();
        CheckAdoption();
        foreach (var name in Events().Select(e => e.Job).Distinct().ToList())
            CheckAccounting(name, jobs.Find(name));
    }

    private void CheckAccounting(JobId name, JobState? last)
    {
        var events = Events().Where(e => e.Job == name).ToList();
        var open = last?.Open.Where(o => o.IsScheduled).Select(o => o.Due).ToHashSet() ?? [];
        foreach (var (definition, created, after, through) in GetDefinitionPeriods(events, name, last))
        {
            // An execution that ended before the job was recreated belongs to the old job, even if its due time was
            // still ahead. The new job does not repeat that due time if it knows of it.
            var ended = EndedDueTimes(events.Skip(created));
            var before = EndedDueTimes(events.Take(created));
            var skips = events.OfType<JobEvent.DueTimesSkipped>().ToList();
            foreach (var due in DueTimes.Between(definition, after, through))
            {
                var entries =
                    (ended.Contains(due) ? 1 : 0)
                    + (open.Contains(due) && !ended.Contains(due) ? 1 : 0)
                    + skips.Count(s => s.After < due && due <= s.Through);
                Require(
                    entries == 1 || (entries == 0 && before.Contains(due)),
                    $"{name} was due at {due:O} by '{definition.Schedule}' and has {entries} entries:\n{DescribeEvents(ExecutionId.Scheduled(name, due))}"
                );
            }
        }
    }

    public string DescribeEvents(ExecutionId id) =>
        string.Join('\n', Events().Where(e => e.Job == id.Job && ConcernsDueTime(e, id.Due)));

    private static bool ConcernsDueTime(JobEvent e, DateTimeOffset due) =>
        e switch
        {
            JobEvent.ExecutionPlanned x => x.Execution.Due == due,
            JobEvent.ExecutionEnded x => x.Execution.Due == due,
            JobEvent.AttemptFinished x => x.Attempt.Execution.Due == due,
            JobEvent.AttemptDisarmed x => x.Attempt.Execution.Due == due,
            JobEvent.RevocationRefused x => x.Attempt.Execution.Due == due,
            JobEvent.DueTimesSkipped x => x.After < due && due <= x.Through,
            JobEvent.AttemptPlanned x => x.Execution.Due == due,
            JobEvent.ExecutionKilled x => x.Execution.Due == due,
            JobEvent.AttemptMoved x => x.From.Execution.Due == due,
            JobEvent.AttemptsRevoked x => x.Attempts.Any(a => a.Execution.Due == due),
            JobEvent.ParentEnded x => x.Parent.Due == due,
            JobEvent.JoinSkipped x => x.Due == due,
            JobEvent.DependentNotified => false,
            _ => true,
        };

    private static HashSet<DateTimeOffset> EndedDueTimes(IEnumerable<JobEvent> events) =>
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
                && (before is null or { Deleted: true } || !before.Definition.HasSameLaunches(put.Definition))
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

    // The reply to an edit may arrive after the job was deleted and recreated, and then does not apply to the new job.
    private bool WasDeletedAfterPut(JobId job, long revision) =>
        Events().ToList().FindLastIndex(e => e is JobEvent.Deleted && e.Job == job) > LastPutIndex(job, revision);

    private int LastPutIndex(JobId job, long revision) =>
        Events().ToList().FindLastIndex(e => e is JobEvent.Put x && x.Job == job && x.Revision == revision);

    // After a deletion, only later revisions may start. A recreated job restarts at revision 1 if its predecessor is no
    // longer known.
    private long MinAllowedRevision(JobId job)
    {
        var least = WasRecreated(job) ? 0 : minRevision.GetValueOrDefault(job);
        if (!confirmedDeleteIndex.TryGetValue(job, out var at))
            return least;
        var puts = Events().Skip(at).OfType<JobEvent.Put>().Where(e => e.Job == job).Select(e => e.Revision).ToList();
        return Math.Max(least, puts.Count == 0 ? long.MaxValue : puts.Min());
    }

    // Reads the journal because the reply to a deletion may be lost. A recreated job restarts at revision 1.
    private bool WasRecreated(JobId job)
    {
        if (!confirmedPutIndex.TryGetValue(job, out var at))
            return false;
        var since = Events().Skip(at).Where(e => e.Job == job).ToList();
        var deleted = since.FindIndex(e => e is JobEvent.Deleted);
        return deleted >= 0 && since.FindIndex(deleted, e => e is JobEvent.Put) > deleted;
    }

    // The earliest revision that launches the same work as the given one.
    private long FirstEquivalentRevision(JobId job, long revision)
    {
        var since = revision;
        var all = Definitions(job).Where(d => d.Revision <= revision).Reverse().ToList();
        for (
            var i = 0;
            i + 1 < all.Count && !all[i].Created && all[i].Definition.HasSameLaunches(all[i + 1].Definition);
            i++
        )
            since = all[i + 1].Revision;
        return since;
    }

    private List<(long Revision, JobDefinition Definition, bool Created)> Definitions(JobId job)
    {
        var found = new List<(long, JobDefinition, bool)>();
        var exists = false;
        foreach (var e in Events().Where(e => e.Job == job))
        {
            if (e is JobEvent.Put put)
                found.Add((put.Revision, put.Definition, !exists));
            exists = e is JobEvent.Put || (e is not JobEvent.Deleted && exists);
        }

        return found;
    }

    // The definition that the execution was planned with, and all later ones.
    private IEnumerable<JobDefinition> DefinitionsSince(ExecutionId id)
    {
        JobDefinition? current = null;
        var planned = false;
        foreach (var e in Events().Where(e => e.Job == id.Job))
        {
            if (e is JobEvent.Put put)
                current = put.Definition;
            planned |= e is JobEvent.ExecutionPlanned x && x.Execution == id;
            if (planned && e is JobEvent.Put or JobEvent.ExecutionPlanned)
                yield return current!;
        }
    }

    private IEnumerable<JobEvent.AttemptFinished> FinishedAttempts(ExecutionId id) =>
        Events().OfType<JobEvent.AttemptFinished>().Where(e => e.Attempt.Execution == id);

    private IEnumerable<JobEvent> Events() => journal.SelectMany(entry => entry.Events);

    private static DateTimeOffset TruncateToSecond(DateTimeOffset at) =>
        new(at.UtcTicks - (at.UtcTicks % TimeSpan.TicksPerSecond), TimeSpan.Zero);
}

internal sealed class GuaranteeViolationException(string message) : Exception(message);
