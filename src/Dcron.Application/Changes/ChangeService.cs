using Dcron.Application.Access;
using Dcron.Application.Errors;

namespace Dcron.Application.Changes;

/// <summary>Previews and applies one caller's bulk changes, for the UI and the API. Each step is authorized, audited
/// and recorded like any command.</summary>
public sealed class ChangeService(
    GuardedClient client,
    IJobProjection jobs,
    CallerContext access,
    ChangeRecorder recorder,
    ChangeLog changeLog,
    RunningChanges runningChanges,
    TimeProvider clock
)
{
    /// <summary>Resolves a request against the current jobs and nodes.</summary>
    public async Task<(Proposal Proposal, LoadSpreadPlan? Spread)> ProposeAsync(
        ChangeRequest request,
        CancellationToken cancel
    )
    {
        if (request.Edit is { EditedFieldNames: "" })
            throw RefusalException.ValidationFailed(
                new Problem("set", "must set at least one field", """{"timeout": "10m"}""")
            );
        access.RequirePermission(request.RequiredRight);
        if (request.NodeToDrain is { } node)
            await client.ForDryRun().DrainNodeAsync(new DrainNode(node, request.Reason, request.RequestedBy), cancel);
        var readModel = await jobs.GetWithLocalChangesAsync(cancel);
        if (request.Jobs?.RemoveAll(job => readModel.Find(job) is not null) is [var missing, ..])
        {
            // Audits a denial if the job belongs to another team.
            var action = request.Action is "edit" or "spread" ? "job.put" : $"job.{request.Action}";
            await client.FindJobForChangeAsync(missing, action, cancel);
            throw RefusalException.JobNotFound(missing);
        }

        var query = JobQuery.All with { SearchText = request.SearchText, Label = request.Label };
        var chosen = request.Jobs?.Select(job => readModel.Find(job)!)
            ?? readModel.SelectPage(query, 0, int.MaxValue).Items;
        var names = chosen.Select(job => job.Definition.Name).ToHashSet();
        var spread = request.SpreadHourStart is { } hour
            ? await PlanLoadSpreadAsync(hour, job => names.Contains(job.Name), cancel)
            : null;
        return (spread?.Proposal ?? CreateProposal(request, chosen), spread);
    }

    /// <summary>Dry-runs a change or an undo, and forecasts its effect on the next 24 hours.</summary>
    /// <returns>The proposal with the steps that would be refused added to
    /// <see cref="Proposal.SkippedJobs"/>.</returns>
    public async Task<(Proposal Proposal, ImmutableArray<Impact> Impacts)> PreviewAsync(
        Proposal proposal,
        CancellationToken cancel
    )
    {
        var executor = CreateExecutor(proposal, client.ForDryRun(await jobs.GetWithLocalChangesAsync(cancel)));
        // In an undo that also reverts jobs, assume that deleting a calendar succeeds. A dry run does not save the
        // reverted jobs, so the calendar would wrongly appear to be still in use.
        var freesCalendars = proposal.IsUndo && proposal.Steps.Any(step => step is ChangeStep.Job);
        var run = new ChangeRun(proposal.Steps, step =>
            freesCalendars && step is ChangeStep.Calendar { After: null }
                ? Task.FromResult(StepResult.Success)
                : executor.ExecuteAsync(step)
        );
        await run.WaitForCompletionAsync(cancel);
        var accepted = proposal with { Steps = [.. proposal.Steps.Where((_, i) => run.HasStepSucceeded(i))] };
        var impacts = await ComputeForecastAsync(
            (situation, _) => Forecast.Compute(situation, accepted, clock.GetUtcNow(), cancel: cancel),
            cancel
        );
        var refused = run.RejectedSteps.Select(remark => remark.Thing).ToHashSet();
        var earlier = proposal.SkippedJobs.Where(remark => !remark.IsPartial || !refused.Contains(remark.Thing));
        return (proposal with { SkippedJobs = [.. earlier, .. run.RejectedSteps] }, impacts);
    }

    public Task<LoadSpreadPlan> PlanLoadSpreadAsync(
        DateTimeOffset hour,
        Func<JobDefinition, bool> mayMove,
        CancellationToken cancel
    ) =>
        ComputeForecastAsync(
            (situation, all) => LoadSpreadPlan.Compute(situation, all, mayMove, hour, clock.GetUtcNow()),
            cancel
        );

    /// <summary>Starts applying the proposal in the background.</summary>
    /// <param name="fingerprint">The fingerprint that the proposal must still have, or null to skip the check.</param>
    /// <exception cref="RefusalException">The caller lacks a required permission.</exception>
    public RunningChange Start(Proposal proposal, string by, string? fingerprint = null)
    {
        if (fingerprint is not null && fingerprint != proposal.ComputeFingerprint())
            throw new RefusalException(
                ProblemKind.Refused,
                "Nothing was changed because the result would no longer match the dry run. Repeat the dry run."
            );
        var header = ChangeRecorder.NewHeader(ChangeRecorder.NewId(), access, by, proposal.Title);
        var own = recorder.ForBulkChange(header);
        var executor = CreateExecutor(proposal, client.WithRecorder(own));
        var start = new ChangeProgress("", proposal.Steps.Length) { LeftOut = proposal.SkippedJobs };
        if (proposal.Steps.IsEmpty)
            return new(IsUndo: false, ChangeRun.None, Task.FromResult(Summarize(start with { IsOver = true })));
        _ = changeLog.AddAsync(Report(start));
        var run = new ChangeRun(proposal.Steps, executor.ExecuteAsync);
        return runningChanges.Track(header.Id, isUndo: false, run, Report, Summarize);

        ChangeUpdate Report(ChangeProgress progress) =>
            new(header) { Doing = (progress with { LeftOut = proposal.SkippedJobs }).TruncateForStorage() };

        // The summary is built here instead of read from the change log, because the change has succeeded even if that
        // log is unavailable.
        ChangeSummary Summarize(ChangeProgress progress) =>
            new(header)
            {
                Doing = progress with { LeftOut = proposal.SkippedJobs },
                Items = own.RecordedStepCount,
                PendingItems = changeLog.IsSupported ? own.RecordedStepCount : 0,
                IsAboutJobs = proposal.Steps.All(step => step is ChangeStep.Job or ChangeStep.JobPause),
            };
    }

    private static Proposal CreateProposal(ChangeRequest asked, IEnumerable<JobView> chosen) =>
        asked.Action switch
        {
            "edit" => Proposal.EditJob(chosen, asked.Edit!),
            "pause" => Proposal.Pause(chosen, asked.Reason, asked.RequestedBy, asked.PauseExpiresAt),
            "resume" => Proposal.Resume(chosen),
            "delete" => Proposal.Delete(chosen),
            "calendar" => Proposal.PutCalendar(asked.Calendar!),
            "drain" => Proposal.Drain(asked.NodeToDrain!, asked.Reason, asked.RequestedBy),
            _ => throw new ArgumentOutOfRangeException(nameof(asked), asked.Action, "This action has no proposal."),
        };

    private StepExecutor CreateExecutor(Proposal proposal, GuardedClient target)
    {
        foreach (var right in proposal.Steps.Select(step => step.RequiredRight).Distinct())
            access.RequirePermission(right);
        return new StepExecutor(target, clock, proposal.IsUndo);
    }

    private async Task<T> ComputeForecastAsync<T>(
        Func<ForecastInput, IReadOnlyList<JobView>, T> compute,
        CancellationToken cancel
    )
    {
        var all = (await jobs.GetWithLocalChangesAsync(cancel)).Jobs;
        var cluster = await client.GetClusterStatusAsync(cancel);
        var calendars = await client.ReadCalendarsAsync(cancel);
        return await Task.Run(
            () => compute(ForecastInput.FromViews(all, cluster.Members, calendars, cluster.Pauses), all),
            cancel
        );
    }
}
