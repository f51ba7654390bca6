using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Application.Access;

/// <summary>
/// The client of one <see cref="CallerContext"/>: each call asks for its right anew, and may end in an <see cref="AccessDeniedException"/>.
/// A job outside of the caller's labels is not there. This file has what changes something.
/// </summary>
/// <param name="jobs">As the caller sees them.</param>
public sealed partial class GuardedClient([FromKeyedServices(Unguarded.Key)] IDcronClient whole, IJobProjection jobs, CallerContext access) : IDcronClient
{
    /// <inheritdoc cref="CallerContext.As"/>
    public IDcronClient As(Role role) => new GuardedClient(whole, jobs, access.As(role));

    public async Task<JobReply> SendAsync(JobCommand command, CancellationToken cancel)
    {
        var (right, change) = (RequiredRights.For(command), new Change(ActionOf(command), $"job/{command.Job}", command));
        var caller = access.Demand(right, change);
        if (command is JobCommand.Put { Definition: var job })
        {
            if ((LabelLimits.WhyNot(caller, job) ?? await WhyNotAfterAsync(caller, job, cancel)) is { } why) throw access.Refuse(change, why);
            if (command is JobCommand.Put { Restores: null } && await WhyMaskedAsync(caller, job, cancel) is { } masked)
                return new JobReply.Refused(masked);
        }

        if (await WhyRestrictedAsync(caller, command, cancel) is { } restricted) throw access.Refuse(change, restricted);
        return await access.ChangeAsync(right, change, () => whole.SendAsync(Signed(command, caller), cancel), cancel);
    }

    public async Task<bool> DeleteHistoryAsync(JobId job, CancellationToken cancel)
    {
        var change = new Change("job.delete-history", $"job/{job}");
        var caller = access.Demand(Right.Edit, change);
        if (caller.IsLimited && await IsInTrashOfOthersAsync(caller, job, cancel) && await HasOwnJobAsync())
            throw access.Refuse(change, $"The history of '{job}' includes a deleted job outside the labels of '{caller.Name}'. Ask an editor of both.");
        return await access.ChangeAsync(Right.Edit, change, DeleteAsync, cancel);

        async Task<bool> HasOwnJobAsync() => await FindJobAsync(job, cancel) is not null || await FindDeletedAsync(job, cancel) is not null;

        async Task<bool> DeleteAsync()
        {
            if (access.Caller is not { IsLimited: true } by) return await whole.DeleteHistoryAsync(job, cancel);
            if (!await IsOwnAsync(by)) return false;
            await whole.DeleteHistoryAsync(job, cancel);
            return true;
        }

        // The history knows no labels, so the partition is asked first. Dkron's API deletes it right after the job.
        async Task<bool> IsOwnAsync(Caller by) =>
            await whole.SendAsync(Signed(new JobCommand.RestartTally(job), by), cancel) is JobReply.Accepted
            || (await FindDeletedAsync(job, cancel) is not null && await whole.FindJobAsync(job, cancel) is null);
    }

    public async Task<PauseAnswer> PauseJobsAsync(SetPause pause, CancellationToken cancel)
    {
        var id = PauseRule.IdOf(pause.Label);
        var (right, change) = (RequiredRights.ForPause(id), new Change("pause.set", $"pause/{id}", pause));
        var caller = DemandPause(right, change, label => label == pause.Label);
        await DemandUnprotectedAsync(caller, id, change, cancel);
        var signed = pause with { By = access.By(pause.By), ByAdministrator = caller.Kind != CallerKind.Anonymous && caller.May(Right.Administer) };
        return await access.ChangeAsync(right, change, () => whole.PauseJobsAsync(signed, cancel), cancel);
    }

    public async Task<PauseAnswer> LiftPauseAsync(string id, CancellationToken cancel)
    {
        var (right, change) = (RequiredRights.ForPause(id), new Change("pause.lift", $"pause/{id}"));
        await DemandUnprotectedAsync(DemandPause(right, change, label => PauseRule.IdOf(label) == id), id, change, cancel);
        return await access.ChangeAsync(right, change, () => whole.LiftPauseAsync(id, cancel), cancel);
    }

    public Task<CalendarReply> SendAsync(CalendarCommand command, CancellationToken cancel)
    {
        var action = command switch { CalendarCommand.Delete => "calendar.delete", CalendarCommand.Import => "calendar.import", _ => "calendar.put" };
        return access.ChangeAsync(Right.EditAll, new Change(action, $"calendar/{command.Calendar}", command), () => whole.SendAsync(command, cancel), cancel);
    }

    public Task<bool> LeaveAsync(string node, bool rejoin, string why, CancellationToken cancel) =>
        OnNodeAsync(rejoin ? "node.rejoin" : "node.leave", node, why, () => whole.LeaveAsync(node, rejoin, why, cancel), cancel);

    public Task DownAsync(IReadOnlyCollection<string> nodes, string why, CancellationToken cancel)
    {
        return OnNodeAsync("node.down", string.Join(',', nodes), why, DownThemAsync, cancel);

        async Task<bool> DownThemAsync()
        {
            await whole.DownAsync(nodes, why, cancel);
            return true;
        }
    }

    public Task<DrainAnswer> DrainNodeAsync(DrainNode drain, CancellationToken cancel) =>
        OnNodeAsync("node.drain", drain.Node, drain, () => whole.DrainNodeAsync(drain with { By = access.By(drain.By) }, cancel), cancel);

    public Task<DrainAnswer> UndrainNodeAsync(string node, CancellationToken cancel) =>
        OnNodeAsync("node.undrain", node, command: null, () => whole.UndrainNodeAsync(node, cancel), cancel);

    private Task<T> OnNodeAsync<T>(string action, string node, object? command, Func<Task<T>> act, CancellationToken cancel) =>
        access.ChangeAsync(Right.Administer, new Change(action, $"node/{node}", command), act, cancel);

    private Caller DemandPause(Right right, Change change, Func<JobLabel, bool> isOf)
    {
        var caller = access.Demand(right, change);
        if (!caller.Labels.All(isOf))
            throw access.Refuse(change, $"'{caller.Name}' is {caller.Standing}, and that pause may hold other jobs, too. Pause and resume them one by one.");
        return caller;
    }

    // Where nobody is asked, commands travel as nodes of every release know them.
    private JobCommand Signed(JobCommand command, Caller caller) => command switch
    {
        _ when caller.Kind == CallerKind.Anonymous => command,
        JobCommand.Run run => run with { Caller = caller, By = access.By(run.By) },
        JobCommand.Pause pause => pause with { Caller = caller, By = access.By(pause.By) },
        _ => command with { Caller = caller },
    };

    private async Task<string?> WhyMaskedAsync(Caller caller, JobDefinition job, CancellationToken cancel) =>
        Masking.WhyNot(caller, job, stored: null) is null
            ? null
            : Masking.WhyNot(caller, job, (await FindJobAsync(job.Name, cancel))?.Definition);

    // A job hears how those ended that it runs after. What somebody with wider rights has joined stays so.
    private async Task<string?> WhyNotAfterAsync(Caller caller, JobDefinition job, CancellationToken cancel)
    {
        if (!caller.IsLimited || job.Schedule is not AfterSchedule after) return null;
        var before = (await FindJobAsync(job.Name, cancel))?.Definition.Schedule as AfterSchedule;
        foreach (var parent in after.Jobs.Except(before?.Jobs ?? []))
            if (await whole.FindJobAsync(parent, cancel) is { } found ? !caller.Covers(found.Definition) : await IsInTrashOfOthersAsync(caller, parent, cancel))
                return $"'{caller.Name}' is {caller.Standing}, and '{parent}' is none of these. Ask an editor of both to let '{job.Name}' run after it.";
        return null;
    }

    private async Task<bool> IsInTrashOfOthersAsync(Caller caller, JobId job, CancellationToken cancel) =>
        await whole.FindDeletedAsync(job, cancel) is { } deleted && deleted.Entries().Any(one => !caller.Covers(one.Definitions[0]));

    private static string ActionOf(JobCommand command) => command switch
    {
        JobCommand.Put { Restores: not null } => "job.restore",
        JobCommand.Put => "job.put",
        JobCommand.Delete => "job.delete",
        JobCommand.Pause => "job.pause",
        JobCommand.Resume => "job.resume",
        JobCommand.Run => "job.run",
        JobCommand.Kill => "job.kill",
        JobCommand.Backfill => "job.backfill",
        JobCommand.CancelBackfill => "job.cancel-backfill",
        JobCommand.RestartTally => "job.delete-history",
        _ => throw new ArgumentOutOfRangeException(nameof(command), command.GetType().Name, "This command has no name."),
    };
}
