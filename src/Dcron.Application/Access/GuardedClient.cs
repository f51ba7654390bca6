using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Application.Errors;

namespace Dcron.Application.Access;

/// <summary>
/// The client for one <see cref="CallerContext"/>. Every call checks its permission and may throw
/// <see cref="RefusalException"/>. Jobs outside the caller's labels appear not to exist. This file contains the write
/// operations.
/// </summary>
/// <param name="jobs">The jobs that the caller may see.</param>
/// <param name="allJobs">For dry runs only, because the scheduler's rules consider every job.</param>
/// <param name="recorder">If null, commands cannot be undone.</param>
public sealed partial class GuardedClient(
    [FromKeyedServices(Unguarded.Key)] IDcronClient unguarded,
    [FromKeyedServices(Unguarded.Key)] IJobProjection allJobs,
    IJobProjection jobs,
    CallerContext access,
    ChangeRecorder? recorder = null
) : IDcronClient
{
    /// <summary>
    /// Reads a job before a change. If it is outside the caller's labels it is not found, and the attempt is audited as
    /// denied.
    /// </summary>
    /// <param name="action">The audit log action, such as <c>job.run</c>.</param>
    public async Task<JobView?> FindToChangeAsync(JobId job, string action, CancellationToken cancel)
    {
        var caller = AuthorizedReader;
        var found = await FindUnfilteredJobAsync(job, cancel);
        if (
            found is null
                ? await HasOnlyTrashOutsideScopeAsync(caller, job, cancel)
                : !caller.CanAccess(found.Definition)
        )
            AuditOutsideLabels(caller, new Change(action, $"job/{job}"));
        return caller.FilterVisible(found);
    }

    public async Task<JobReply> SendAsync(JobCommand command, CancellationToken cancel)
    {
        var right = RequiredRights.For(command);
        var change = new Change(GetAuditAction(command), $"job/{command.Job}", command);
        var caller = access.Demand(right, change);
        if (command is JobCommand.Put { Definition: var job })
        {
            if (
                (LabelLimits.WhyNotInScope(caller, job) ?? await WhyUpstreamForbiddenAsync(caller, job, cancel)) is
                { } why
            )
                throw access.RecordDenial(change, why);
            if (command is JobCommand.Put { Restores: null } && await WhyMaskedAsync(caller, job, cancel) is { } masked)
                return new JobReply.Refused(masked);
            if (await WhyUpstreamIsMirrorAsync(job, cancel) is { } mirror)
                return new JobReply.Refused(mirror);
        }

        if (await WhyRestrictedAsync(caller, command, cancel) is { } restricted)
            throw access.RecordDenial(change, restricted);
        var signed = WithCaller(command, caller);
        var present =
            caller.IsLimitedToLabels || simulation is not null
                ? await FindUnfilteredJobAsync(command.Job, cancel)
                : null;
        if (await RefuseOutsideLabelsAsync(signed, present, change, cancel) is { } hidden)
            return hidden;
        return await ApplyAsync(
            right,
            change,
            () => SendRecordedAsync(signed, present, cancel),
            dry => dry.DecideAsync(signed, present, cancel),
            cancel
        );
    }

    public async Task<bool> DeleteHistoryAsync(JobId job, CancellationToken cancel)
    {
        var change = new Change("job.delete-history", $"job/{job}");
        var caller = access.Demand(Right.Edit, change);
        if (!await MayDeleteHistoryAsync(caller, job, change, cancel))
            return false;
        return await ApplyAsync(Right.Edit, change, DeleteAsync, simulate: null, cancel);

        async Task<bool> DeleteAsync()
        {
            if (access.Caller is not { IsLimitedToLabels: true } by)
                return await unguarded.DeleteHistoryAsync(job, cancel);
            if (!await IsOwnAsync(by))
                return false;
            await unguarded.DeleteHistoryAsync(job, cancel);
            return true;
        }

        // The history has no labels, so ask the partition first. Also check the trash, because the Dkron API deletes
        // the history right after the job.
        async Task<bool> IsOwnAsync(Caller by) =>
            await unguarded.SendAsync(WithCaller(new JobCommand.ResetCounters(job), by), cancel) is JobReply.Accepted
            || (await FindDeletedAsync(job, cancel) is not null && await unguarded.FindJobAsync(job, cancel) is null);
    }

    public async Task<DeletedOutput?> DeleteOutputAsync(JobId job, ExecutionId? execution, CancellationToken cancel)
    {
        var change = new Change("job.delete-output", $"job/{job}", execution?.ToString() ?? "all executions");
        var caller = access.Demand(Right.Edit, change);
        // Executions of an earlier job with this name may be another team's.
        if (
            caller.IsLimitedToLabels
            && !(await MayDeleteHistoryAsync(caller, job, change, cancel) && await HasOwnJobAsync(job, cancel))
        )
            return null;
        return await ApplyAsync(Right.Edit, change, DeleteAsync, simulate: null, cancel);

        async Task<DeletedOutput?> DeleteAsync()
        {
            try
            {
                return await unguarded.DeleteOutputAsync(job, execution, cancel);
            }
            catch (NotSupportedException e)
            {
                throw new RefusalException(ProblemKind.Refused, e.Message);
            }
        }
    }

    public async Task<PauseAnswer> PauseJobsAsync(SetPause pause, CancellationToken cancel)
    {
        var id = PauseRule.GetId(pause.Label);
        var right = RequiredRights.ForPause(id);
        var change = new Change("pause.set", $"pause/{id}", pause);
        var caller = await AuthorizePauseAsync(change, id, pause.Label, cancel);
        var signed = pause with
        {
            By = access.Sign(new OperatorNote(pause.Reason, pause.By, pause.Until)).By,
            ByAdministrator = caller.Kind != CallerKind.Anonymous && caller.HasRight(Right.Administer),
        };
        return await ApplyAsync(right, change, () => SendRecordedAsync(signed, cancel), SimulatePause, cancel);
    }

    public async Task<PauseAnswer> LiftPauseAsync(string id, CancellationToken cancel)
    {
        var change = new Change("pause.lift", $"pause/{id}");
        await AuthorizePauseAsync(change, id, label: null, cancel);
        return await ApplyAsync(
            RequiredRights.ForPause(id),
            change,
            () => LiftRecordedAsync(id, cancel),
            SimulatePause,
            cancel
        );
    }

    public Task<CalendarReply> SendAsync(CalendarCommand command, CancellationToken cancel)
    {
        var action = command switch
        {
            CalendarCommand.Delete => "calendar.delete",
            CalendarCommand.Import => "calendar.import",
            _ => "calendar.put",
        };
        var change = new Change(action, $"calendar/{command.Calendar}", command);
        return ApplyAsync(
            Right.EditAll,
            change,
            () => SendRecordedAsync(command, cancel),
            dry => dry.DecideAsync(command, cancel),
            cancel
        );
    }

    public Task<bool> LeaveAsync(string node, bool rejoin, string why, CancellationToken cancel)
    {
        var change = new Change(rejoin ? "node.rejoin" : "node.leave", $"node/{node}", why);
        return ApplyAsync(
            Right.Administer,
            change,
            () => unguarded.LeaveAsync(node, rejoin, why, cancel),
            simulate: null,
            cancel
        );
    }

    public Task DownAsync(IReadOnlyCollection<string> nodes, string why, CancellationToken cancel)
    {
        return ApplyAsync(
            Right.Administer,
            new Change("node.down", $"node/{string.Join(',', nodes)}", why),
            DownNodesAsync,
            simulate: null,
            cancel
        );

        async Task<bool> DownNodesAsync()
        {
            await unguarded.DownAsync(nodes, why, cancel);
            return true;
        }
    }

    public async Task<DrainAnswer> DrainNodeAsync(DrainNode drain, CancellationToken cancel)
    {
        var change = new Change("node.drain", $"node/{drain.Node}", drain);
        access.Demand(Right.Administer, change);
        var signed = drain with { By = access.Sign(new OperatorNote(drain.Reason, drain.By)).By };
        var node = (await unguarded.ListNodesAsync(cancel)).GetByName(drain.Node, jobs);
        if (!node.Roles.Contains(NodeRoles.Executor))
            throw new RefusalException(
                ProblemKind.ClusterRefused,
                $"Node '{drain.Node}' cannot be drained because it does not have the executor role."
            );
        return await ApplyAsync(
            Right.Administer,
            change,
            () => SendRecordedAsync(signed, node.Drain, cancel),
            SimulateDrain,
            cancel
        );
    }

    public Task<DrainAnswer> UndrainNodeAsync(string node, CancellationToken cancel) =>
        ApplyAsync(
            Right.Administer,
            new Change("node.undrain", $"node/{node}"),
            () => UndrainRecordedAsync(node, cancel),
            SimulateDrain,
            cancel
        );

    /// <param name="label">Null if the caller gave only the id, or for the cluster-wide pause.</param>
    private async Task<Caller> AuthorizePauseAsync(Change change, string id, JobLabel? label, CancellationToken cancel)
    {
        var caller = access.Demand(RequiredRights.ForPause(id), change);
        var isOwn = caller.Labels.All(own => label is null ? PauseRule.GetId(own) == id : own == label);
        if (isOwn && !access.Restrictions.PausesCanRestrict(caller))
            return caller;
        var rule = (await unguarded.ListPausesAsync(cancel)).FirstOrDefault(one => one.Id == id);
        var name = (label ?? rule?.Label) is { } known ? $"the pause of {known}" : "that pause";
        var why = isOwn
            ? access.Restrictions.WhyNotChangeRule(caller, rule)
            : $"'{caller.Name}' has the role {caller.RoleDescription}, and {name} may also affect other jobs. Pause and resume jobs individually.";
        return why is null ? caller : throw access.RecordDenial(change, why);
    }

    private async Task<bool> MayDeleteHistoryAsync(Caller caller, JobId job, Change change, CancellationToken cancel)
    {
        if (!caller.IsLimitedToLabels)
            return true;
        if (await HasTrashOutsideScopeAsync(caller, job, cancel) && await HasOwnJobAsync(job, cancel))
            throw access.RecordDenial(
                change,
                $"The history of '{job}' includes a deleted job outside the label scope of '{caller.Name}'. Ask an editor with access to both jobs."
            );
        return await RefuseOutsideLabelsAsync(
            WithCaller(new JobCommand.ResetCounters(job), caller),
            await FindUnfilteredJobAsync(job, cancel),
            change,
            cancel
        )
            is null;
    }

    private async Task<bool> HasOwnJobAsync(JobId job, CancellationToken cancel) =>
        await FindJobAsync(job, cancel) is not null || await FindDeletedAsync(job, cancel) is not null;

    // The partition enforces the same rule, but its reply hides the job, so the audit log could not recognize it as a
    // denial.
    private async Task<JobReply?> RefuseOutsideLabelsAsync(
        JobCommand signed,
        JobView? present,
        Change change,
        CancellationToken cancel
    )
    {
        if (signed.Caller is not { IsLimitedToLabels: true } caller)
            return null;
        // A deleted job may still be running without being in the trash, so only its partition can authorize a kill.
        if (
            present is null
            && signed is not JobCommand.Put
            && (signed is JobCommand.Kill || !await HasOnlyTrashOutsideScopeAsync(caller, signed.Job, cancel))
        )
            return null;
        var reply = LabelLimits.CheckScope(
            signed,
            present?.Definition,
            present is null ? await unguarded.FindDeletedAsync(signed.Job, cancel) : null
        );
        if (reply is not null)
            AuditOutsideLabels(caller, change);
        return reply;
    }

    private void AuditOutsideLabels(Caller caller, Change change) =>
        _ = access.RecordDenial(
            change,
            $"'{caller.Name}' has the role {caller.RoleDescription}, and the job is outside that label scope."
        );

    // Anonymous commands carry no caller, so that nodes of every release can read them.
    private JobCommand WithCaller(JobCommand command, Caller caller) =>
        command switch
        {
            JobCommand.Pause pause => pause with
            {
                Caller = caller.Kind == CallerKind.Anonymous ? null : caller,
                By = access.Sign(new OperatorNote(pause.Reason, pause.By, pause.Until)).By,
            },
            _ when caller.Kind == CallerKind.Anonymous => command,
            JobCommand.Run run => run with { Caller = caller, By = access.FormatAuthor(run.By) },
            JobCommand.MarkSucceeded mark => mark with { Caller = caller, By = access.FormatAuthor(mark.By) },
            _ => command with { Caller = caller },
        };

    private async Task<string?> WhyMaskedAsync(Caller caller, JobDefinition job, CancellationToken cancel) =>
        Masking.WhyNotSavable(caller, job, stored: null) is null
            ? null
            : Masking.WhyNotSavable(caller, job, (await FindJobAsync(job.Name, cancel))?.Definition);

    // A dependent job learns its upstream jobs' results, so new upstream jobs must be in the caller's scope. Existing
    // dependencies stay allowed.
    private async Task<string?> WhyUpstreamForbiddenAsync(Caller caller, JobDefinition job, CancellationToken cancel)
    {
        if (!caller.IsLimitedToLabels || job.Schedule is not AfterSchedule after)
            return null;
        var before = (await FindJobAsync(job.Name, cancel))?.Definition.Schedule as AfterSchedule;
        foreach (var parent in after.Jobs.Except(before?.Jobs ?? []))
            if (
                await FindUnfilteredJobAsync(parent, cancel) is { } found
                    ? !caller.CanAccess(found.Definition)
                    : await HasTrashOutsideScopeAsync(caller, parent, cancel)
            )
                return $"'{caller.Name}' has the role {caller.RoleDescription}, and '{parent}' is outside that label scope. "
                    + $"Ask an editor with access to both jobs to make '{job.Name}' depend on it.";
        return null;
    }

    private async Task<string?> WhyUpstreamIsMirrorAsync(JobDefinition job, CancellationToken cancel)
    {
        foreach (var name in (job.Schedule as AfterSchedule)?.Jobs ?? [])
        {
            // Using the read model saves one request per dependency in a bulk apply.
            var parent = jobs.Current is { Complete: true } known ? known.Find(name) : await FindJobAsync(name, cancel);
            if (parent is not null && WatchedJobs.WhyNoDependents(parent.Definition) is { } why)
                return why;
        }

        return null;
    }

    private async Task<bool> HasTrashOutsideScopeAsync(Caller caller, JobId job, CancellationToken cancel) =>
        await unguarded.FindDeletedAsync(job, cancel) is { } deleted
        && deleted.Entries().Any(one => !caller.Covers(one.Definitions[0]));

    private async Task<bool> HasOnlyTrashOutsideScopeAsync(Caller caller, JobId job, CancellationToken cancel) =>
        caller.IsLimitedToLabels
        && await unguarded.FindDeletedAsync(job, cancel) is { } deleted
        && !deleted.Entries().Any(one => caller.Covers(one.Definitions[0]));

    private static string GetAuditAction(JobCommand command) =>
        command switch
        {
            JobCommand.Put { Restores: not null } => "job.restore",
            JobCommand.Put => "job.put",
            JobCommand.Delete => "job.delete",
            JobCommand.Pause => "job.pause",
            JobCommand.Resume => "job.resume",
            JobCommand.Run => "job.run",
            JobCommand.Kill => "job.kill",
            JobCommand.MarkSucceeded => "job.mark-succeeded",
            JobCommand.Backfill => "job.backfill",
            JobCommand.CancelBackfill => "job.cancel-backfill",
            JobCommand.ResetCounters => "job.delete-history",
            JobCommand.ResetClock => "job.reset-clock",
            _ => throw new ArgumentOutOfRangeException(
                nameof(command),
                command.GetType().Name,
                "This command has no name."
            ),
        };
}
