using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantee: once all nodes have confirmed an edit or a deletion, no attempt of an older revision
/// starts.</summary>
internal sealed class RevisionChecker(JournalReader journal)
{
    private readonly Dictionary<JobId, long> minRevision = [];
    private readonly Dictionary<JobId, int> confirmedPutIndex = [];
    private readonly Dictionary<JobId, int> confirmedDeleteIndex = [];

    public void RecordConfirmation(JobCommand command, JobReply.Accepted accepted)
    {
        switch (command)
        {
            case JobCommand.Put when WasDeletedAfterPut(command.Job, accepted.Revision):
                break;
            case JobCommand.Put:
                if (accepted.Change == JobChange.Created)
                    minRevision.Remove(command.Job);
                minRevision[command.Job] = Math.Max(
                    WasRecreated(command.Job) ? 0 : minRevision.GetValueOrDefault(command.Job),
                    GetFirstEquivalentRevision(command.Job, accepted.Revision)
                );
                confirmedPutIndex[command.Job] = GetLastPutIndex(command.Job, accepted.Revision);
                break;
            case JobCommand.Delete:
                minRevision.Remove(command.Job);
                confirmedDeleteIndex[command.Job] = journal
                    .Events.ToList()
                    .FindLastIndex(e => e is JobEvent.Deleted && e.Job == command.Job);
                break;
        }
    }

    public void CheckStart(ArmedAttempt attempt, DateTimeOffset now) =>
        Require(
            attempt.Revision >= GetMinAllowedRevision(attempt.Id.Execution.Job),
            $"{attempt.Id} of revision {attempt.Revision} started at {now:O}, after that was edited or deleted:\n{journal.DescribeEvents(attempt.Id.Execution)}"
        );

    // The reply to an edit may arrive after the job was deleted and recreated, and then does not apply to the new job.
    private bool WasDeletedAfterPut(JobId job, long revision) =>
        journal.Events.ToList().FindLastIndex(e => e is JobEvent.Deleted && e.Job == job)
        > GetLastPutIndex(job, revision);

    private int GetLastPutIndex(JobId job, long revision) =>
        journal.Events.ToList().FindLastIndex(e => e is JobEvent.Put x && x.Job == job && x.Revision == revision);

    // After a deletion, only later revisions may start. A recreated job restarts at revision 1 if its predecessor is no
    // longer known.
    private long GetMinAllowedRevision(JobId job)
    {
        var least = WasRecreated(job) ? 0 : minRevision.GetValueOrDefault(job);
        if (!confirmedDeleteIndex.TryGetValue(job, out var at))
            return least;
        var puts = journal
            .Events.Skip(at)
            .OfType<JobEvent.Put>()
            .Where(e => e.Job == job)
            .Select(e => e.Revision)
            .ToList();
        return Math.Max(least, puts.Count == 0 ? long.MaxValue : puts.Min());
    }

    // Whether the job was deleted and recreated since its last confirmed save, which restarts it at revision 1. The
    // journal is used because the reply to a deletion may be lost.
    private bool WasRecreated(JobId job)
    {
        if (!confirmedPutIndex.TryGetValue(job, out var at))
            return false;
        var since = journal.Events.Skip(at).Where(e => e.Job == job).ToList();
        var deleted = since.FindIndex(e => e is JobEvent.Deleted);
        return deleted >= 0 && since.FindIndex(deleted, e => e is JobEvent.Put) > deleted;
    }

    // The earliest revision that launches the same work as the given one.
    private long GetFirstEquivalentRevision(JobId job, long revision)
    {
        var since = revision;
        var all = GetDefinitions(job).Where(d => d.Revision <= revision).Reverse().ToList();
        for (
            var i = 0;
            i + 1 < all.Count && !all[i].Created && all[i].Definition.HasSameWorkAndTiming(all[i + 1].Definition);
            i++
        )
            since = all[i + 1].Revision;
        return since;
    }

    private List<(long Revision, JobDefinition Definition, bool Created)> GetDefinitions(JobId job)
    {
        var found = new List<(long, JobDefinition, bool)>();
        var exists = false;
        foreach (var e in journal.Events.Where(e => e.Job == job))
        {
            if (e is JobEvent.Put put)
                found.Add((put.Revision, put.Definition, !exists));
            exists = e is JobEvent.Put || (e is not JobEvent.Deleted && exists);
        }

        return found;
    }
}
