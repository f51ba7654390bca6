using Dcron.Actors.Scheduler;
using Dcron.Application.Errors;

namespace Dcron.Application.Access;

/// <summary>Sends the commands that <see cref="GuardedClient"/> has authorized, and records them for undo.</summary>
/// <param name="recorder">If null, commands are only sent.</param>
internal sealed class RecordingSender(IDcronClient unguardedClient, ChangeRecorder? recorder)
{
    /// <param name="known">The job, if it has already been read.</param>
    public async Task<JobReply> SendAsync(JobCommand command, JobView? known, CancellationToken cancel)
    {
        Func<Task<JobReply>> send = () => unguardedClient.SendAsync(command, cancel);
        var isUndoable = command is JobCommand.Put or JobCommand.Delete or JobCommand.Pause or JobCommand.Resume;
        if (recorder is null || !isUndoable)
            return await send();
        var present = known;
        var isReadable = true;
        try
        {
            if (command is not JobCommand.Put { Expected.Revision: 0 })
                present ??= await unguardedClient.FindJobAsync(command.Job, cancel);
        }
        catch (SchedulerUnavailableException e) when (e.InnerException is null)
        {
            // Without an inner exception, this is not a timeout: the job is too large for a reply. Continue, because
            // such a job must remain editable.
            isReadable = false;
        }

        var expected = isReadable ? RecordedStep.PredictSteps(command, present) : [];
        return await recorder.RecordAsync(expected, send, reply =>
            RecordedStep.GetActualSteps(command, present, expected, reply)
        );
    }

    public async Task<CalendarReply> SendAsync(CalendarCommand command, CancellationToken cancel)
    {
        if (recorder is null)
            return await unguardedClient.SendAsync(command, cancel);
        var before = await unguardedClient.FindCalendarAsync(command.Calendar, cancel);
        var decision = CalendarRules.Decide(CalendarCatalogue.Create(0, before is null ? [] : [before]), command);
        var steps =
            decision.Change == JobChange.None
                ? []
                : RecordedStep.ForCalendar(command.Calendar, before, decision.CalendarToSave);
        return await recorder.RecordAsync(
            steps,
            () => unguardedClient.SendAsync(command, cancel),
            reply => reply is CalendarReply.Accepted { Change: not JobChange.None } ? steps : []
        );
    }

    public async Task<PauseAnswer> PauseJobsAsync(SetPause pause, CancellationToken cancel) =>
        await RecordPauseAsync(pause, cancel)
        ?? throw new RefusalException(ProblemKind.Refused, PauseSizeLimit.RefusalReason);

    private async Task<PauseAnswer?> RecordPauseAsync(SetPause pause, CancellationToken cancel)
    {
        var send = () => SendPauseAsync(pause, cancel);
        if (recorder is null)
            return await send();
        var before = new PauseRules(0, await unguardedClient.ListPausesAsync(cancel)).Find(
            PauseRule.GetId(pause.Label)
        );
        var after = new Pause(default, pause.Reason) { By = pause.By, Until = pause.Until };
        var steps = RecordedStep.ForLabelPause(pause.Label, PauseConversions.FromRule(before), after);
        return await recorder.RecordAsync(steps, send, answer => answer is { Change: not JobChange.None } ? steps : []);
    }

    // Null at the size limit. The client reports that as an outage, which would invite retries that cannot succeed.
    private async Task<PauseAnswer?> SendPauseAsync(SetPause pause, CancellationToken cancel)
    {
        try
        {
            return await unguardedClient.PauseJobsAsync(pause, cancel);
        }
        catch (SchedulerUnavailableException e) when (e.Message == PauseSizeLimit.RefusalReason)
        {
            return null;
        }
    }

    public async Task<PauseAnswer> RemovePauseAsync(string id, CancellationToken cancel)
    {
        var send = () => unguardedClient.RemovePauseAsync(id, cancel);
        if (recorder is null)
            return await send();
        var before = new PauseRules(0, await unguardedClient.ListPausesAsync(cancel)).Find(id);
        return await recorder.RecordAsync(ToLiftSteps(before), send, answer => ToLiftSteps(answer.Rule));

        static IReadOnlyList<RecordedStep> ToLiftSteps(PauseRule? rule) =>
            RecordedStep.ForLabelPause(rule?.Label, PauseConversions.FromRule(rule), null);
    }

    public Task<DrainAnswer> DrainNodeAsync(DrainNode drain, Drain? before, CancellationToken cancel)
    {
        var send = () => unguardedClient.DrainNodeAsync(drain, cancel);
        var after = new Pause(default, drain.Reason) { By = drain.By };
        var steps = RecordedStep.ForDrain(drain.Node, PauseConversions.FromDrain(before), after);
        return recorder?.RecordAsync(steps, send, answer => answer.Change == JobChange.None ? [] : steps) ?? send();
    }

    // The node list lags behind drains, so only the reply shows the previous state.
    public Task<DrainAnswer> UndrainNodeAsync(string node, CancellationToken cancel) =>
        recorder?.RecordAsync(
            [],
            () => unguardedClient.UndrainNodeAsync(node, cancel),
            answer => RecordedStep.ForDrain(node, PauseConversions.FromDrain(answer.Drain), null)
        )
        ?? unguardedClient.UndrainNodeAsync(node, cancel);
}
