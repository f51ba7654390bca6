namespace Dcron.Application.Access;

/// <summary>Checks a change against the caller's label scope and the configured restrictions. Audits denials.</summary>
/// <param name="client">Reads jobs as the caller sees them.</param>
internal sealed class ChangeGuard(
    GuardedClient client,
    IDcronClient unguardedClient,
    IJobProjection jobs,
    CallerContext callerContext
)
{
    /// <summary>Throws if the command is forbidden. Returns why it is invalid, or null if it is valid.</summary>
    public async Task<string?> CheckCommandAsync(
        Caller caller,
        JobCommand command,
        Change change,
        CancellationToken cancel
    )
    {
        if (command is JobCommand.Put { Definition: var job } put)
        {
            var denial = LabelScopeRules.GetScopeViolation(caller, job)
                ?? await GetUpstreamDenialAsync(caller, job, cancel);
            if (denial is not null)
                throw callerContext.RecordDenial(change, denial);
            if (put.Restores is null && await GetMaskedValueErrorAsync(caller, job, cancel) is { } masked)
                return masked;
            if (await GetUpstreamErrorAsync(job, cancel) is { } mirror)
                return mirror;
        }

        if (await GetRestrictionDenialAsync(caller, command, cancel) is { } restricted)
            throw callerContext.RecordDenial(change, restricted);
        return null;
    }

    /// <param name="label">Null if the caller gave only the id, or for the cluster-wide pause.</param>
    public async Task<Caller> AuthorizePauseAsync(Change change, string id, JobLabel? label, CancellationToken cancel)
    {
        var caller = callerContext.RequirePermission(RequiredRights.ForPause(id), change);
        var isOwn = caller.Labels.All(own => label is null ? PauseRule.GetId(own) == id : own == label);
        if (isOwn && !callerContext.Restrictions.IsSubjectToPauseRestrictions(caller))
            return caller;
        var rule = (await unguardedClient.ListPausesAsync(cancel)).FirstOrDefault(one => one.Id == id);
        var name = (label ?? rule?.Label) is { } known ? $"the pause of {known}" : "that pause";
        var why = isOwn
            ? callerContext.Restrictions.GetPauseRuleChangeDenialReason(caller, rule)
            : $"'{caller.Name}' has the role {caller.RoleDescription}, and {name} may also affect other jobs. "
                + "Pause and resume jobs individually.";
        return why is null ? caller : throw callerContext.RecordDenial(change, why);
    }

    public async Task<bool> MayDeleteHistoryAsync(Caller caller, JobId job, Change change, CancellationToken cancel)
    {
        if (!caller.IsLimitedToLabels)
            return true;
        if (
            await HasDeletedJobOutsideScopeAsync(caller, job, cancel)
            && await IsJobOrDeletedJobVisibleAsync(job, cancel)
        )
            throw callerContext.RecordDenial(
                change,
                $"The history of '{job}' includes a deleted job outside the label scope of '{caller.Name}'. "
                    + "Ask an editor with access to both jobs."
            );
        var command = WithCaller(new JobCommand.ResetCounters(job), caller);
        var present = await client.FindUnfilteredJobAsync(job, cancel);
        return await CheckLabelScopeAsync(command, present, change, cancel) is null;
    }

    public async Task<bool> IsJobOrDeletedJobVisibleAsync(JobId job, CancellationToken cancel) =>
        await client.FindJobAsync(job, cancel) is not null || await client.FindDeletedJobAsync(job, cancel) is not null;

    // Rejects and audits a command for a job outside the caller's labels. The partition enforces the same rule, but its
    // reply hides that the job exists, so the audit log could not recognize it as a denial.
    public async Task<JobReply?> CheckLabelScopeAsync(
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
            && (signed is JobCommand.Kill || !await HasOnlyDeletedJobOutsideScopeAsync(caller, signed.Job, cancel))
        )
            return null;
        var deleted = present is null ? await unguardedClient.FindDeletedJobAsync(signed.Job, cancel) : null;
        var reply = LabelScopeRules.CheckScope(signed, present?.Definition, deleted);
        if (reply is not null)
            AuditScopeDenial(caller, change);
        return reply;
    }

    public void AuditScopeDenial(Caller caller, Change change) =>
        _ = callerContext.RecordDenial(
            change,
            $"'{caller.Name}' has the role {caller.RoleDescription}, and the job is outside that label scope."
        );

    // Anonymous commands carry no caller, so that nodes of every release can read them.
    public JobCommand WithCaller(JobCommand command, Caller caller) =>
        command switch
        {
            JobCommand.Pause pause => pause with
            {
                Caller = caller.Kind == CallerKind.Anonymous ? null : caller,
                By = callerContext.WithCallerAsAuthor(new OperatorNote(pause.Reason, pause.By, pause.Until)).Author,
            },
            _ when caller.Kind == CallerKind.Anonymous => command,
            JobCommand.Run run => run with { Caller = caller, By = callerContext.FormatAuthor(run.By) },
            JobCommand.MarkSucceeded mark => mark with
            {
                Caller = caller,
                RequestedBy = callerContext.FormatAuthor(mark.RequestedBy),
            },
            _ => command with { Caller = caller },
        };

    // With the default settings, this sends no requests.
    private async Task<string?> GetRestrictionDenialAsync(Caller caller, JobCommand command, CancellationToken cancel)
    {
        var rules = callerContext.Restrictions;
        // A job is restored from the trash unchanged, so restores are exempt.
        if (command is JobCommand.Put { Restores: null } put)
        {
            if (rules.GetSaveDenialReason(caller, put.Definition, stored: null) is null)
                return null;
            var stored = await client.FindJobAsync(put.Job, cancel);
            return rules.GetSaveDenialReason(caller, put.Definition, stored?.Definition);
        }

        if (command is JobCommand.Pause or JobCommand.Resume && rules.IsSubjectToPauseRestrictions(caller))
            return rules.GetPauseChangeDenialReason(caller, (await client.FindJobAsync(command.Job, cancel))?.Pause);
        if (command is not (JobCommand.Run or JobCommand.MarkSucceeded) || !rules.IsSubjectToPauseRestrictions(caller))
            return null;
        var job = await client.FindJobAsync(command.Job, cancel);
        return job is null
            ? null
            : rules.GetRunDenialReason(caller, job, await unguardedClient.ListPausesAsync(cancel));
    }

    private async Task<string?> GetMaskedValueErrorAsync(Caller caller, JobDefinition job, CancellationToken cancel) =>
        Masking.GetMaskedValueError(caller, job, stored: null) is null
            ? null
            : Masking.GetMaskedValueError(caller, job, (await client.FindJobAsync(job.Name, cancel))?.Definition);

    // A dependent job learns its upstream jobs' results, so new upstream jobs must be in the caller's scope. Existing
    // dependencies stay allowed.
    private async Task<string?> GetUpstreamDenialAsync(Caller caller, JobDefinition job, CancellationToken cancel)
    {
        if (!caller.IsLimitedToLabels || job.Schedule is not AfterSchedule after)
            return null;
        var before = (await client.FindJobAsync(job.Name, cancel))?.Definition.Schedule as AfterSchedule;
        foreach (var parent in after.Jobs.Except(before?.Jobs ?? []))
            if (
                await client.FindUnfilteredJobAsync(parent, cancel) is { } found
                    ? !caller.CanAccess(found.Definition)
                    : await HasDeletedJobOutsideScopeAsync(caller, parent, cancel)
            )
                return $"'{caller.Name}' has the role {caller.RoleDescription}, and '{parent}' is outside that "
                    + $"label scope. Ask an editor with access to both jobs to make '{job.Name}' depend on it.";
        return null;
    }

    private async Task<string?> GetUpstreamErrorAsync(JobDefinition job, CancellationToken cancel)
    {
        foreach (var name in (job.Schedule as AfterSchedule)?.Jobs ?? [])
        {
            // Using the read model saves one request per dependency in a bulk apply.
            var parent = jobs.Current is { IsFullyLoaded: true } known
                ? known.Find(name)
                : await client.FindJobAsync(name, cancel);
            if (parent is not null && WatchedJobs.WhyDependentJobsRefused(parent.Definition) is { } why)
                return why;
        }

        return null;
    }

    private async Task<bool> HasDeletedJobOutsideScopeAsync(Caller caller, JobId job, CancellationToken cancel) =>
        await unguardedClient.FindDeletedJobAsync(job, cancel) is { } deleted
        && deleted.FlattenWithPredecessors().Any(one => !caller.CanAccessRevision(one.Definitions[0]));

    public async Task<bool> HasOnlyDeletedJobOutsideScopeAsync(Caller caller, JobId job, CancellationToken cancel) =>
        caller.IsLimitedToLabels
        && await unguardedClient.FindDeletedJobAsync(job, cancel) is { } deleted
        && !deleted.FlattenWithPredecessors().Any(one => caller.CanAccessRevision(one.Definitions[0]));
}
