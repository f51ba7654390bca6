using Dcron.Application.Access;
using Dcron.Application.Dkron;
using Dcron.Application.Errors;
using Dcron.Application.Jobs;

namespace Dcron.Application.Migration;

/// <summary>Implements Dkron's job operations with Dcron commands. A save that also enables or disables the job takes
/// several commands.</summary>
public sealed class DkronJobService(GuardedClient client, IJobProjection projection, TimeProvider clock)
{
    private const string DisabledReason = "disabled through the Dkron API";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public async Task<DkronJob?> FindAsync(string name, CancellationToken cancel) =>
        await FindViewAsync(name, cancel) is { } view ? ToDkronJob(view) : null;

    public async Task<IReadOnlyList<JobView>> ListViewsAsync(CancellationToken cancel) =>
        (await projection.GetWithLocalChangesAsync(cancel)).Jobs;

    /// <summary>Includes executions of deleted jobs.</summary>
    public async Task<IEnumerable<ExecutionView>> ListUnfinishedExecutionsAsync(CancellationToken cancel) =>
        (await projection.GetWithLocalChangesAsync(cancel)).OpenExecutions;

    /// <summary>Creates or replaces a job.</summary>
    /// <param name="dryRun">Only previews the result. The parent need not exist yet.</param>
    /// <exception cref="DkronRefusal">The job is invalid, or its parent does not exist.</exception>
    public async Task<(DkronJob Job, ImmutableArray<string> Notes)> SaveAsync(
        DkronJob sent,
        bool dryRun,
        CancellationToken cancel
    )
    {
        var translation = await TranslateAsync(sent, cancel);
        if (!dryRun && sent.ParentJob.Length > 0 && await FindViewAsync(sent.ParentJob, cancel) is null)
            throw new DkronRefusal(DkronTranslation.ParentNotFoundMessage, 404);

        var name = translation.Definition.Name;
        var stored = await client.FindJobAsync(name, cancel);
        var target = dryRun ? WithClient(client.ForDryRun()) : this;
        var unreached = await target.SaveDefinitionAsync(translation.Definition, stored, sent.Disabled, cancel);
        if (dryRun)
            return (
                DkronView.FromDefinition(translation.Definition),
                [.. translation.Notes, .. DkronDifferences.Describe(sent, translation.Definition)]
            );
        if (stored is not null && DkronSchedule.GetParentJobName(stored.Definition.Schedule) != sent.ParentJob)
            await RemoveFromParentAsync(stored, cancel);
        var view = await client.FindJobAsync(name, cancel)
            ?? throw new DkronRefusal($"job '{name}' was saved, and has been deleted since", 500);
        var late = await RunIfLateAsync(sent, stored, view, cancel);
        var silent = unreached.Select(node => $"node {node} did not answer: it may still start the old work");
        return (ToDkronJob(view), [.. translation.Notes, .. late, .. silent]);
    }

    /// <summary>Starts an <c>@after</c> job that was saved within its grace period.</summary>
    /// <returns>Notes about a one-off job that does not run.</returns>
    private async Task<ImmutableArray<string>> RunIfLateAsync(
        DkronJob sent,
        JobView? before,
        JobView saved,
        CancellationToken cancel
    )
    {
        var now = clock.GetUtcNow();
        if (DkronAfterSchedule.FromJob(sent) is not { } after || !after.ShouldRunNow(saved, now) || !IsSavedLate(after))
            return OneOffs.GetPastTimeWarnings(saved.Definition.Schedule, saved, now);

        // Repeated and concurrent requests get the same suffix, so they start only one run.
        var suffix = RunSuffix.FromIdempotencyKey(DkronAfterSchedule.Prefix + Instants.Format(after.DueAt));
        var run = new JobCommand.Run(saved.Definition.Name, suffix) { By = "Dkron API" };
        return await client.SendAsync(run, cancel) is JobReply.Refused refused
            ? [$"schedule: the late run was not started: {refused.Reason}"]
            : [];

        // Whether this request is the one that set the schedule. Merely enabling a job does not count, because a due
        // time that passed while it was disabled may have run in Dkron. Revision 1 means that a partly failed creation
        // is being retried.
        bool IsSavedLate(DkronAfterSchedule schedule) =>
            before is null
            || ToDkronJob(before).Schedule != sent.Schedule
            || (saved.Revision == 1 && saved.CreatedAt >= schedule.DueAt);
    }

    /// <summary>Returns null if the job does not exist or has dependent jobs.</summary>
    public async Task<DkronJob?> DeleteAsync(string name, CancellationToken cancel)
    {
        if (await FindForUpdateAsync(name, "job.delete", cancel) is not { Dependents.IsEmpty: true } view)
            return null;
        var reply = await client.SendAsync(new JobCommand.Delete(view.Definition.Name), cancel);
        if (reply is JobReply.Refused refused && view.Definition.Crontab is not null)
            throw new DkronRefusal(refused.Reason, 409);
        if (reply is not JobReply.Accepted)
            return null;
        // Delete the history too, so that a new job with the same name does not inherit it.
        await TryDeleteHistoryAsync(view.Definition.Name, cancel);
        await RemoveFromParentAsync(view, cancel);
        return ToDkronJob(view);
    }

    private async Task TryDeleteHistoryAsync(JobId job, CancellationToken cancel)
    {
        try
        {
            await client.DeleteHistoryAsync(job, cancel);
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            // Best effort: the job itself is already deleted.
        }
    }

    /// <summary>Deletes a job's history and resets its counters, but keeps its status. Returns null if the job does not
    /// exist.</summary>
    public async Task<DkronJob?> DeleteExecutionsAsync(string name, CancellationToken cancel)
    {
        if (await FindForUpdateAsync(name, "job.delete-history", cancel) is not { } view)
            return null;
        var job = view.Definition.Name;
        if (!await client.DeleteHistoryAsync(job, cancel))
            return null;
        await UpdateAsync(job, old => DkronExtraFields.FromDefinition(old).WithoutCounters().StoreIn(old), cancel);
        return await FindAsync(name, cancel);
    }

    /// <summary>Returns null if the job does not exist.</summary>
    public async Task<DkronJob?> ToggleEnabledAsync(string name, CancellationToken cancel)
    {
        if (await FindForUpdateAsync(name, "job.pause", cancel) is not { } view)
            return null;
        var job = view.Definition.Name;
        return await SchedulerUnavailableException.SendNonIdempotentAsync(
            async () =>
            {
                await SendCommandAsync(
                    view.Pause is { Rule: null } ? CreateResumeCommand(job) : new JobCommand.Pause(job, DisabledReason),
                    cancel
                );
                return await FindAsync(name, cancel);
            },
            $"Job '{job}' may or may not have been toggled, so retrying could undo that. Check /v1/jobs/{job} first."
        );
    }

    // Dkron never runs missed due times when a job is enabled, regardless of the misfire policy.
    private static JobCommand.Resume CreateResumeCommand(JobId job) => new(job) { SkipsMissed = true };

    /// <summary>Starts a manual run. Returns null if the job does not exist.</summary>
    /// <param name="maxWait">How long to wait for the run to finish.</param>
    /// <exception cref="DkronRefusal">The job cannot run now.</exception>
    public async Task<DkronJob?> RunAsync(string name, TimeSpan maxWait, CancellationToken cancel)
    {
        if (await FindForUpdateAsync(name, "job.run", cancel) is not { } view)
            return null;
        // Dkron ignores the overlap policy for manual runs.
        var command = new JobCommand.Run(view.Definition.Name, RunSuffix.CreateForManualRun())
        {
            By = "Dkron API",
            Force = view.Definition.Overlap != OverlapPolicy.Allow,
        };
        var reply = await SchedulerUnavailableException.SendNonIdempotentAsync(
            () => client.SendAsync(command, cancel),
            $"Job '{command.Job}' may or may not have started, so retrying could run it twice. Check /v1/jobs/{command.Job}/executions first."
        );
        if (reply is JobReply.Refused refused)
            throw new DkronRefusal($"{name} does not run: {refused.Reason}", 404);
        if (reply is not JobReply.RunAccepted run)
            return null;
        await WaitForRunAsync(run.Execution, maxWait, cancel);
        return ToDkronJob(view);
    }

    private async Task WaitForRunAsync(ExecutionId run, TimeSpan maxWait, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(maxWait, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        try
        {
            // Apply the timeout to the lookup too. It may take seconds while a run that has just finished is on its way
            // to the history.
            while (
                !timeout.IsCancellationRequested
                && (await client.FindExecutionAsync(run, either.Token))?.Outcome is null
            )
                await Task.Delay(PollInterval, clock, either.Token);
        }
        catch (Exception e)
            when (e is SchedulerUnavailableException
                || (e is OperationCanceledException && !cancel.IsCancellationRequested)
            )
        {
            // Stop waiting. The run continues.
        }
    }

    public DkronJob ToDkronJob(JobView view) => DkronView.FromJob(view, clock.GetUtcNow());

    public async Task<JobView?> FindViewAsync(string name, CancellationToken cancel) =>
        JobId.TryParse(name, out var job) ? await client.FindJobAsync(job, cancel) : null;

    public async Task<DkronTranslation> TranslateAsync(DkronJob sent, CancellationToken cancel)
    {
        var stored = await FindViewAsync(sent.Name, cancel);
        var crontab = stored?.Definition.Crontab?.ToString();
        if ((crontab ?? sent.Metadata?.GetValueOrDefault(DkronView.CrontabMetadataKey)) is { } source)
            throw new DkronRefusal($"Job validation failed: it is defined by {source}; edit that line instead.");
        var nodes = await client.ListNodesAsync(cancel);
        var now = clock.GetUtcNow();
        return DkronTranslation.Translate(sent, stored, tag => nodes.Any(n => n.Tags.ContainsKey(tag)), now);
    }

    internal DkronJobService WithSingleChangeRecord() => WithClient(client.AsOneChange());

    private DkronJobService WithClient(GuardedClient other) => new(other, projection, clock);

    private async Task<JobView?> FindForUpdateAsync(string name, string action, CancellationToken cancel) =>
        JobId.TryParse(name, out var job) ? await client.FindJobForChangeAsync(job, action, cancel) : null;

    // Removes a job that was deleted, or given another parent, from its former parent's stored dependent_jobs.
    private async Task RemoveFromParentAsync(JobView child, CancellationToken cancel)
    {
        if (!JobId.TryParse(DkronSchedule.GetParentJobName(child.Definition.Schedule), out var parent))
            return;
        var name = child.Definition.Name.Value;
        await UpdateAsync(
            parent,
            job =>
                DkronExtraFields.FromDefinition(job) is var carried
                && carried.FieldValues.DependentJobs?.Contains(name) == true
                    ? carried.WithoutDependent(name).StoreIn(job)
                    : job,
            cancel
        );
    }

    /// <summary>Updates a job if it still exists. After a concurrent edit, the update is applied again to the new
    /// definition.</summary>
    private async Task UpdateAsync(JobId name, Func<JobDefinition, JobDefinition> change, CancellationToken cancel)
    {
        // Skip a job from a watched crontab: it is read-only, and never needs these updates.
        while (
            await client.FindJobAsync(name, cancel) is { Definition.Crontab: null } view
            && change(view.Definition) is var changed
            && !changed.Equals(view.Definition)
        )
        {
            var put = new JobCommand.Put(changed) { Expected = JobVersion.FromView(view) };
            var reply = await client.SendAsync(put, cancel);
            if (reply is JobReply.Changed)
                continue;
            EnsureAccepted(put, reply);
            return;
        }
    }

    /// <summary>Returns the nodes that may still start the previous definition.</summary>
    private async Task<IReadOnlyList<string>> SaveDefinitionAsync(
        JobDefinition job,
        JobView? stored,
        bool disabled,
        CancellationToken cancel
    )
    {
        if (disabled && stored is null)
        {
            // Create the job without a schedule, so that it cannot become due before it is paused.
            var manual = ScheduleParser.ParseStored(ManualSchedule.Keyword, job.Schedule.TimeZone, job.Name);
            await SendCommandAsync(new JobCommand.Put(job with { Schedule = manual }), cancel);
            await SendCommandAsync(new JobCommand.Pause(job.Name, DisabledReason), cancel);
        }
        else if (disabled && stored!.Pause is null or { Rule: not null })
        {
            await SendCommandAsync(new JobCommand.Pause(job.Name, DisabledReason), cancel);
        }
        else if (!disabled && stored?.Pause is { Rule: null })
        {
            // Save before enabling, so that the old definition cannot run. If enabling is rejected, roll back the save.
            var unreached = await SendCommandAsync(new JobCommand.Put(job), cancel);
            try
            {
                return [.. unreached.Union(await SendCommandAsync(CreateResumeCommand(job.Name), cancel))];
            }
            catch (RefusalException)
            {
                await SendCommandAsync(new JobCommand.Put(stored.Definition), CancellationToken.None);
                throw;
            }
        }

        return await SendCommandAsync(new JobCommand.Put(job), cancel);
    }

    private async Task<IReadOnlyList<string>> SendCommandAsync(JobCommand command, CancellationToken cancel) =>
        EnsureAccepted(command, await client.SendAsync(command, cancel));

    /// <exception cref="DkronRefusal">The command was rejected.</exception>
    private static IReadOnlyList<string> EnsureAccepted(JobCommand command, JobReply answer) =>
        answer switch
        {
            JobReply.Accepted accepted => accepted.Unreached,
            // A refused save, such as one that would create a dependency cycle, is reported as a validation error.
            JobReply.Refused refused when command is JobCommand.Put => throw new DkronRefusal(
                $"Job validation failed: {refused.Reason}."
            ),
            JobReply.Refused refused => throw new DkronRefusal(refused.Reason, 500),
            _ => throw new DkronRefusal($"job '{command.Job}' was deleted meanwhile", 500),
        };
}
