using Dcron.Application.Access;

namespace Dcron.Application.Changes;

/// <summary>Executes one step: reads the current state, then sends the command. A job definition is replaced only if it
/// is unchanged since it was read. Pauses, drains and unconditional calendar updates always apply, but their undo
/// applies only if there was no later change.</summary>
internal sealed class StepExecutor(GuardedClient client, TimeProvider clock, bool isUndo)
{
    private static readonly StepResult ConflictResult = new(JobReplies.ConflictMessage);
    private static readonly StepResult DeletedResult = new(JobReplies.DeletedMessage);
    private static readonly StepResult NameTakenResult = new("another job with this name now exists");

    // A command in flight is always awaited, so that its result is known.
    private static readonly CancellationToken NeverCancelled = CancellationToken.None;

    public Task<StepResult> ExecuteAsync(ChangeStep step) =>
        StepResult.RunCatchingErrorsAsync(() =>
            step switch
            {
                ChangeStep.Job job => ExecuteAsync(job),
                ChangeStep.JobPause pause => ExecuteAsync(pause),
                ChangeStep.LabelPause pause => ExecuteAsync(pause),
                ChangeStep.NodeDrain drain => ExecuteAsync(drain),
                ChangeStep.Calendar calendar => ExecuteAsync(calendar),
                _ => throw new ArgumentOutOfRangeException(
                    nameof(step),
                    step.GetType().Name,
                    "This step has no command."
                ),
            }
        );

    private async Task<StepResult> ExecuteAsync(ChangeStep.Job step)
    {
        var action = step.After is null ? "job.delete" : "job.put";
        if (await client.FindJobForChangeAsync(step.Name, action, NeverCancelled) is not { } present)
            return step.Before is null ? await RestoreDeletedJobAsync(step) : DeletedResult;
        if (present.Definition.Equals(step.After))
            return StepResult.Success;
        if (!present.Definition.Equals(step.Before))
            return step.Before is null ? NameTakenResult : ConflictResult;
        return step.After is null
            ? await SendAsync(new JobCommand.Delete(step.Name) { Expected = JobVersion.FromView(present) })
            : await SendAsync(new JobCommand.Put(step.After) { Expected = JobVersion.FromView(present) });
    }

    private async Task<StepResult> RestoreDeletedJobAsync(ChangeStep.Job step)
    {
        var deleted = await client.FindDeletedJobAsync(step.Name, NeverCancelled);
        // The trash may hold a later job of this name. The job is then created from the recorded definition, without
        // its earlier revisions.
        if (
            deleted is not null
            && !deleted
                .Definitions[0]
                .Document.SequenceEqual(EarlierDefinition.Create(0, default, step.After!).Document)
        )
            deleted = null;
        var pause = deleted is null ? step.PauseAtDeletion : deleted.Pause;
        return await SendAsync(
            new JobCommand.Put(step.After!)
            {
                Expected = JobVersion.Absent,
                Paused = pause,
                Restores = deleted,
            }
        );
    }

    private async Task<StepResult> ExecuteAsync(ChangeStep.JobPause step)
    {
        var action = step.After is null ? "job.resume" : "job.pause";
        if (await client.FindJobForChangeAsync(step.Name, action, NeverCancelled) is not { } job)
            return DeletedResult;
        if (ResolveWithoutCommand(ref step, PauseConversions.FromJob(job)) is { } settled)
            return settled;
        if (step.After is not { } pause)
            return await SendAsync(new JobCommand.Resume(step.Name));
        return await SendAsync(
            new JobCommand.Pause(step.Name, pause.Reason)
            {
                By = pause.By,
                Until = pause.Until,
                OnlyExtends = !isUndo,
            }
        );
    }

    private async Task<StepResult> ExecuteAsync(ChangeStep.LabelPause step)
    {
        var rules = new PauseRules(0, await client.ListPausesAsync(NeverCancelled));
        if (ResolveWithoutCommand(ref step, PauseConversions.FromRule(rules.Find(step.Id))) is { } settled)
            return settled;
        var answer = step.After is { } pause
            ? await client.PauseJobsAsync(new SetPause(step.Label, pause.Reason, pause.By, pause.Until), NeverCancelled)
            : await client.RemovePauseAsync(step.Id, NeverCancelled);
        return StepResult.Success with { UnconfirmedNodes = answer.Unreached };
    }

    private async Task<StepResult> ExecuteAsync(ChangeStep.NodeDrain step)
    {
        var name = step.Node;
        if ((await client.ListNodesAsync(NeverCancelled)).FirstOrDefault(one => one.Name == name) is not { } node)
            return new StepResult("the node is not currently in the cluster");
        // The node list is updated late, so a node listed without a drain may still be drained.
        var canCompare = node.Drain is not null || step.After is not null;
        if (canCompare && ResolveWithoutCommand(ref step, PauseConversions.FromDrain(node.Drain)) is { } settled)
            return settled;
        if (step.After is { } drain)
            await client.DrainNodeAsync(new DrainNode(name, drain.Reason, drain.By), NeverCancelled);
        else
            await client.UndrainNodeAsync(name, NeverCancelled);
        return StepResult.Success;
    }

    private async Task<StepResult> ExecuteAsync(ChangeStep.Calendar step)
    {
        var present = await client.FindCalendarAsync(step.Name, NeverCancelled);
        if (Equals(present, step.After))
            return StepResult.Success;
        if ((isUndo || step.IsConditional) && !Equals(present, step.Before))
            return ConflictResult;
        CalendarCommand command = step.After is null
            ? new CalendarCommand.Delete(step.Name)
            : new CalendarCommand.Put(step.After);
        return await client.SendAsync(command, NeverCancelled) switch
        {
            CalendarReply.Accepted accepted => StepResult.Success with { UnconfirmedNodes = accepted.Unreached },
            CalendarReply.Refused refused => new StepResult(refused.Reason),
            _ => DeletedResult,
        };
    }

    // Returns null if the command must be sent.
    private StepResult? ResolveWithoutCommand<T>(ref T step, Pause? present)
        where T : ChangeStep.Hold
    {
        var now = clock.GetUtcNow();
        // The pause before or after the change may have expired since then. Treat an expired pause as no pause.
        if (isUndo)
            step = step with
            {
                Before = step.Before?.Until <= now ? null : step.Before,
                After = step.After?.Until <= now ? null : step.After,
            };
        if (!isUndo && step.After?.Until <= now)
            return new StepResult("the pause's end time has already passed; choose a later one");
        if (isUndo && step.MatchesAfter(present))
            return StepResult.Success;
        if (isUndo && !step.MatchesBefore(present))
            return ConflictResult;
        // A stored reason may not pass request validation, so sanitize it.
        if (isUndo && step.After is { } old)
            step = step with
            {
                After = old with { Reason = OperatorNote.Sanitize(old.Reason, OperatorNote.MaxReasonLength) },
            };
        return null;
    }

    private async Task<StepResult> SendAsync(JobCommand command) =>
        StepResult.FromReply(await client.SendAsync(command, NeverCancelled));
}
