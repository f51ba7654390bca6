using Dcron.Application.Access;
using Dcron.Application.Errors;

namespace Dcron.Application.Changes;

/// <summary>Lists and reverts the cluster's recorded changes for one caller. Each reverting command is authorized and
/// audited like any other.</summary>
public sealed class UndoService(
    GuardedClient client,
    IJobProjection jobs,
    CallerContext access,
    ChangeLog changeLog,
    RunningChanges runningChanges,
    TimeProvider clock
)
{
    private const string WithheldReasonMessage = "it was not reverted; preview the undo to see why";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private Caller Caller => access.RequirePermission(Right.Operate);

    /// <summary>The changes of callers whose permissions do not exceed this caller's, newest first.</summary>
    public async Task<ImmutableArray<ChangeSummary>> ListAsync(int limit, CancellationToken cancel) =>
        (await changeLog.AskAsync(new ListChanges(Caller, limit), cancel)).Changes;

    /// <param name="id">A change id, or <see cref="FindChange.LatestChangeId"/> for the caller's newest change that is not
    /// fully undone.</param>
    /// <exception cref="RefusalException">The change does not exist, or cannot be undone.</exception>
    public async Task<ChangeSummary> GetUndoableAsync(string id, CancellationToken cancel)
    {
        var change = GetChangeOrThrow(await changeLog.AskAsync(new FindChange(Caller, id), cancel), id);
        var isLatest = id == FindChange.LatestChangeId;
        if (isLatest && change.PrecedesGap)
            throw new RefusalException(
                ProblemKind.Refused,
                "Your latest change is unknown, because some changes were not recorded during an upgrade or an outage. "
                    + $"Your last recorded change is '{change.Title}'. To undo it, run 'dcron bulk undo {change.Header.Id}'."
            );
        if (change.IsTooLarge)
            throw new RefusalException(
                ProblemKind.Refused,
                $"'{change.Title}' cannot be undone because its record exceeded {ChangeHistory.MaxChangeBytes >> 20} MiB. "
                    + "Use job revisions or the trash. To undo an earlier change, pass its ID from 'dcron bulk list'."
            );
        return change;
    }

    /// <summary>Returns the steps that an undo would send. Conflicts are in
    /// <see cref="Proposal.SkippedJobs"/>.</summary>
    public async Task<Proposal> ProposeUndoAsync(ChangeSummary change, CancellationToken cancel)
    {
        var items = await ReadChangedItemsAsync(change.Header.Id, cancel);
        var readModel = await jobs.GetWithLocalChangesAsync(cancel);
        var steps = new List<ChangeStep>();
        var conflicts = new List<Remark>();
        foreach (var item in items)
        {
            var reversal = await PlanReversalAsync(item, job => Task.FromResult(readModel.Find(job)), cancel);
            if (reversal.Step is { } step)
                steps.Add(step);
            if (reversal.ConflictMessage is { } why)
                conflicts.Add(new Remark(item.Subject, why) { IsPartial = reversal.Step is not null });
        }

        return new Proposal($"Undo: {change.Title}", [.. steps]) { IsUndo = true, SkippedJobs = [.. conflicts] };
    }

    /// <summary>Completes when the undo has started. A bulk change in progress is stopped first if it runs on this
    /// node, and awaited otherwise. Concurrent callers on any nodes share one undo.</summary>
    public async Task<RunningChange> UndoAsync(string id, CancellationToken cancel)
    {
        var change = await GetUndoableAsync(id, cancel);
        id = change.Header.Id;
        var runId = ChangeRecorder.NewId();
        var sawOtherUndo = false;
        while (change.Undoing?.RunId != runId)
        {
            if (runningChanges.Find(id) is { } local)
            {
                if (local.IsUndo)
                    return local;
                local.Run.Stop();
                await local.Completion.WaitAsync(cancel);
            }
            else if (change.IsRunning)
            {
                sawOtherUndo |= change.Undoing is not null;
                await Task.Delay(PollInterval, clock, cancel);
            }
            else if (!change.CanUndo || (sawOtherUndo && change.Undoing is { IsOver: true }))
            {
                return new RunningChange(IsUndo: true, ChangeRun.None, Task.FromResult(change));
            }
            else
            {
                // Ignore cancellation from here on: an abandoned claim would block the change until its lease expires.
                cancel = CancellationToken.None;
                var claim = new ChangeProgress(runId, change.PendingItems);
                await changeLog.AddAsync(new ChangeUpdate(change.Header) { Undoing = claim });
            }

            change = await GetUndoableAsync(id, cancel);
        }

        return StartUndo(change, runId, await ReadChangedItemsAsync(id, cancel));
    }

    private static ChangeSummary GetChangeOrThrow(ChangeAnswer answer, string id)
    {
        if (answer.Changes is [var change])
            return change;
        var notFound =
            id == FindChange.LatestChangeId
                ? "You have no change to undo."
                : $"Change '{Excerpt.TruncateForErrorMessage(id)}' was not found.";
        var detail = $"{notFound} Changes are kept for up to {ChangeHistory.MaxAge.Days} days. See 'dcron bulk list'.";
        throw new RefusalException(ProblemKind.ChangeNotFound, detail);
    }

    private RunningChange StartUndo(ChangeSummary change, string runId, ImmutableArray<ChangedItem> items)
    {
        // The change's author can read the undo's stored errors. Withhold their text if it could name jobs outside the
        // author's labels.
        var seesMoreThanAuthor = !change.Header.Caller.CanAccessJobsWithLabels(Caller.Labels);
        var executor = new StepExecutor(client.WithRecorder(null), clock, isUndo: true);
        var run = new ChangeRun(
            items.Length,
            i => items[i].Subject,
            i => RevertAsync(change.Header, items[i], executor),
            i => items[i].UndoOrder
        );
        return runningChanges.Track(change.Header.Id, isUndo: true, run, Report, progress =>
            change with
            {
                Undoing = progress with { RunId = runId },
                PendingItems = progress.Count - progress.Done,
                IsPartlyReverted =
                    change.IsPartlyReverted || progress.Done > 0 || progress.Refused.Any(remark => remark.IsPartial),
                IsRunning = false,
            }
        );

        ChangeUpdate Report(ChangeProgress progress)
        {
            var stored = progress.TruncateForStorage() with { RunId = runId };
            if (seesMoreThanAuthor)
                stored = stored with
                {
                    Refused = [.. stored.Refused.Select(remark => remark with { Text = WithheldReasonMessage })],
                };
            return new ChangeUpdate(change.Header) { Undoing = stored };
        }
    }

    private Task<StepResult> RevertAsync(ChangeHeader header, ChangedItem item, StepExecutor executor) =>
        StepResult.RunCatchingErrorsAsync(async () =>
        {
            var reversal = await PlanReversalAsync(
                item,
                job => client.FindJobForChangeAsync(job, "job.put", CancellationToken.None),
                CancellationToken.None
            );
            var result = reversal.Step is { } step ? await executor.ExecuteAsync(step) : StepResult.Success;
            if (result.RejectionReason is not null)
                return result;
            if (reversal.ConflictMessage is { } why)
                return result with { RejectionReason = why, IsPartiallyRejected = reversal.Step is not null };
            // This update need not be awaited, because the final progress report is queued after it and is awaited.
            var update = new ChangeUpdate(header) { Reverted = [.. item.Steps.Select(recorded => recorded.Id)] };
            _ = changeLog.AddAsync(update);
            return result;
        });

    private async Task<Reversal> PlanReversalAsync(
        ChangedItem item,
        Func<JobId, Task<JobView?>> findJob,
        CancellationToken cancel
    ) =>
        item.TargetKind switch
        {
            StepTarget.Job => item.Revert((await findJob(JobId.Parse(item.Name)))?.Definition),
            StepTarget.Calendar => item.Revert(await client.FindCalendarAsync(CalendarId.Parse(item.Name), cancel)),
            _ => item.RevertPauseOrDrain(),
        };

    private async Task<ImmutableArray<ChangedItem>> ReadChangedItemsAsync(string id, CancellationToken cancel)
    {
        var steps = new List<RecordedStep>();
        var from = 0;
        do
        {
            var page = await changeLog.AskAsync(new FindChange(Caller, id, WithSteps: true, from), cancel);
            GetChangeOrThrow(page, id);
            steps.AddRange(page.Steps);
            from = page.Next;
        } while (from > 0);

        return ChangedItem.FromSteps(steps);
    }
}
