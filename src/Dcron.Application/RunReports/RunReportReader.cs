using Dcron.Core.Connectors;

namespace Dcron.Application.RunReports;

/// <param name="DueTimeState">The current state of the execution's due time, which a rerun may have changed.</param>
/// <param name="RootCauseGroup">Null if nothing went wrong.</param>
public sealed record ExecutionCause(DueFate DueTimeState, RunReportGroup? RootCauseGroup);

/// <summary>Builds the run report on demand, for the jobs that its client can see. Nothing is precomputed.</summary>
public sealed class RunReportReader(IDcronClient client, JobAuditSource? audit, TimeProvider clock)
{
    private const int MaxOutputReadsPerJob = 20;
    private const int MaxOutputReads = 1000;
    private const int MaxRelatedJobs = 500;

    private readonly WorkflowReader workflowReader = new(client, clock);

    /// <summary>The time limit for counting due times. The default suits an interactive request.</summary>
    public TimeSpan DueTimeCountTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Set this if the client does not check permissions itself. It hides values that a viewer may not see,
    /// and the output and edits of jobs outside the report's filter.</summary>
    public bool MaskSecrets { get; init; }

    /// <summary>Used to find resolved SLA alerts. If null, only firing alerts are reported.</summary>
    public IAlertClient? AlertClient { get; init; }

    /// <param name="jobs">Must come from <see cref="IJobProjection.GetSyncedWithSchedulerAsync"/>, because executions that it shows as
    /// open are counted as open.</param>
    public async Task<RunReport> ReadAsync(RunReportQuery question, JobReadModel jobs, CancellationToken cancel)
    {
        var chains = new VisibleJobGraph(jobs.Find);
        var selected = jobs.Jobs.Where(job => question.MatchesJob(job.Definition)).ToList();
        // Include upstream jobs, because the root cause may be another team's job.
        var upstream =
            selected.Count == jobs.Count
                ? []
                : chains.GetAncestors(selected.Select(job => job.Definition.Name)).Select(job => jobs.Find(job)!);
        var census = new DueTimeCounter(client, question, clock, clock.GetUtcNow() + DueTimeCountTimeout);
        var tally = await census.CountAsync(selected.Concat(upstream), jobs, cancel);

        var diagnoses = await DiagnoseFailuresAsync(tally.DueTimesToDescribe.FindAll(IsShown), jobs, census, cancel);
        var groups = RootCauses
            .GroupByCause(tally.DueTimesToDescribe, chains, due => diagnoses.GetValueOrDefault(due.RerunTarget))
            .FindAll(group =>
                group
                    .RootFailures.Concat(group.DownstreamDueTimes)
                    .Any(due => question.MatchesJob(jobs.Find(due.Job)!.Definition))
            );
        var shown = new List<RunReportGroup>();
        foreach (var some in groups.Take(RunReport.MaxGroups).Chunk(DueTimeCounter.MaxParallelRequests))
            shown.AddRange(await Task.WhenAll(some.Select(ExplainUnlessSkippedAsync)));
        shown = shown.ConvertAll(group =>
            IsShown(group.PrimaryFailure)
                ? group
                : group with
                {
                    LastSuccessComparison = null,
                    NodeSummary = group.NodeSummary?.WithoutErrors(),
                }
        );

        var quarantined = selected
            .Where(job => job.QuarantineReason is not null)
            .Select(job => job.Definition.Name)
            .ToList();
        var breaches = await ReadSlaBreachesAsync(question.Window, cancel);
        var alerts = ReportedAlert.CollectForReport(selected, breaches, groups, question.Window);
        var unlisted = groups.Count - shown.Count + Math.Max(0, alerts.Count - RunReport.MaxGroups);
        var notes = GetNotes(tally, quarantined, unlisted).ToList();
        if (selected.Count == 0 && question.FilterDescription.Length > 0)
            notes.Add("No job has this label or owner.");

        // An unfinished run has its own group, so its alerts are not counted as extra problems.
        var open = groups
            .Where(group => group.PrimaryFailure.Fate == Fate.Open)
            .SelectMany(group => group.Jobs)
            .ToHashSet();
        var otherAlerts = alerts.FindAll(alert => !alert.Jobs.All(open.Contains));
        var isComplete = tally.UncountedJobs.Count == 0 && quarantined.Count == 0;
        var listedAlerts = alerts.Take(RunReport.MaxGroups);
        return new RunReport(question, tally.Counts, tally.TimeBuckets, [.. shown], [.. notes], isComplete)
        {
            ProblemCount = groups.Count(group => group.NeedsAttention) + otherAlerts.Count,
            RecoveredProblemCount = groups.Count(HasRecovered) + otherAlerts.Count(alert => !alert.IsFiring),
            Alerts = [.. listedAlerts],
        };

        Task<RunReportGroup> ExplainUnlessSkippedAsync(RunReportGroup group) =>
            group.PrimaryFailure.Fate == Fate.LeftOut
                ? Task.FromResult(group)
                : AddGroupDetailsAsync(group, [], chains, cancel);

        bool HasRecovered(RunReportGroup group) =>
            (group.PrimaryFailure.IsFailure || group.PrimaryFailure.HasMissedNodes)
            && group.RootFailures.All(root =>
                HasSucceededAfter(jobs.Find(root.Job)!, root.Due)
                || (root.HasMissedNodes && jobs.Find(root.Job)!.AreMissedNodesRetired)
            );

        bool IsShown(DueFate due) => !MaskSecrets || question.MatchesJob(jobs.Find(due.Job)!.Definition);
    }

    /// <summary>
    /// Returns the current report group for one execution of any age, or null if its due time is unknown.
    /// </summary>
    /// <param name="place">The execution, or the original one if it is a rerun.</param>
    public async Task<ExecutionCause?> ReadCauseAsync(ExecutionId place, JobReadModel jobs, CancellationToken cancel)
    {
        if (jobs.Find(place.Job) is not { } job)
            return null;
        if (await workflowReader.GetDueTimeStateAsync(job, place, cancel) is not { } own)
            return null;
        var chains = new VisibleJobGraph(jobs.Find);
        var upstream = chains.GetAncestors([own.Job]).ToList();
        var others = upstream.Union(chains.GetWorkflowJobs(own.Job)).Where(name => name != own.Job);
        var related = others.Take(MaxRelatedJobs).Select(jobs.Find).OfType<JobView>();
        List<DueFate> fates = [own, .. await workflowReader.GetDueTimeStatesAsync(related, own.RerunTarget, cancel)];

        var notable = fates.FindAll(due =>
            due.IsFailure || due.IsRerun || (due == own && (due.Fate == Fate.LeftOut || due.HasMissedNodes))
        );
        var diagnoses = await DiagnoseFailuresAsync(notable, jobs, census: null, cancel);
        var groups = RootCauses.GroupByCause(notable, chains, due => diagnoses.GetValueOrDefault(due.RerunTarget));
        var group = groups.Find(one => one.RootFailures.Contains(own) || one.DownstreamDueTimes.Contains(own))
            ?? groups.Find(one => one.RootFailures.Any(root => root.IsRerun && upstream.Contains(root.Job)));
        // The failure in this group has been repaired, but another failure still blocks the workflow. Report that
        // failure's group instead.
        if (group is { RerunTargets.IsEmpty: true, OtherBlockingFailures: [var blocker, ..] })
            group = groups.Find(one => one.RootFailures.Contains(blocker));
        if (group is null)
            return new ExecutionCause(own, null);
        if (group.PrimaryFailure != own && group.RootFailures.Contains(own))
            group = new RunReportGroup(
                diagnoses.GetValueOrDefault(own.RerunTarget)?.Text ?? group.Cause,
                [own, .. group.RootFailures.Remove(own)],
                group.DownstreamDueTimes
            )
            {
                BlockedSteps = group.BlockedSteps,
                OtherBlockingFailures = group.OtherBlockingFailures,
            };
        return new ExecutionCause(own, await AddGroupDetailsAsync(group, fates, chains, cancel));
    }

    private async Task<List<Alert>> ReadSlaBreachesAsync(RunReportWindow window, CancellationToken cancel)
    {
        List<Alert> found = [];
        if (AlertClient is null)
            return found;
        foreach (var kind in AlertKinds.Incidents.Where(kind => kind.IsSlaBreach()))
        {
            for (var before = ""; ; )
            {
                var query = new ShowAlerts([], "", before, AlertsShown.MaxAlertsShown) { Search = kind.ToName() };
                var page = await AlertClient.AskAsync(query, cancel);
                found.AddRange(page.Alerts.Where(alert => alert.Kind == kind));
                if (page is not { More: true, Alerts: [.., var oldest] } || oldest.At < window.From)
                    break;
                before = oldest.Id;
            }
        }

        return found;
    }

    private static IEnumerable<string> GetNotes(RunReportTally tally, List<JobId> quarantined, int unlisted)
    {
        if (tally.UncountedJobs.Count > 0)
            yield return $"Not counted (too much history to read): {RunReportFormatter.FormatJobNameSet(tally.UncountedJobs)}. "
                + "Choose a shorter period, or filter by label or owner.";
        if (quarantined.Count > 0)
            yield return $"Quarantined (not run and not counted): {RunReportFormatter.FormatJobNames(quarantined)}.";
        if (tally.JobsWithTrimmedHistory.Count > 0)
            yield return $"The history of {RunReportFormatter.FormatJobNameSet(tally.JobsWithTrimmedHistory)} does not cover the whole period. "
                + "Older runs were removed by history retention or deleted.";
        if (unlisted > 0)
            yield return $"Additional causes, counted but not listed: {unlisted:N0}. Choose a shorter period, or filter by label or owner.";
    }

    // Diagnoses failures from their output. The number of outputs read is limited, so each job's latest failures are
    // read first. A failure that is not read, or whose output was removed by retention, gets the diagnosis of the job's
    // next failure with the same recorded reason. One that the history does not have yet gets that of the previous one.
    private async Task<Dictionary<ExecutionId, Diagnosis?>> DiagnoseFailuresAsync(
        List<DueFate> notable,
        JobReadModel jobs,
        DueTimeCounter? census,
        CancellationToken cancel
    )
    {
        var series = notable
            .Where(due => due.Entry is { Outcome: DueTimeOutcome.Failed, Execution: not null })
            .OrderByDescending(due => due.Due)
            .ThenBy(due => due.Job)
            .GroupBy(due => (due.Job, due.Entry.Reason))
            .ToList();
        var read = series
            .SelectMany(one => one.SkipWhile(IsUnrecorded).Take(MaxOutputReadsPerJob).Index())
            .OrderBy(one => one.Index)
            .Take(MaxOutputReads)
            .Select(one => one.Item);
        var found = new Dictionary<ExecutionId, Diagnosis?>();
        var withoutOutput = new Dictionary<ExecutionId, Diagnosis>();
        foreach (var due in series.SelectMany(one => one))
            if (due.Entry.Summary is { Groups: [{ Error.Length: > 0 }, ..] } stored)
                found[due.RerunTarget] = Diagnosis.FromSummary(stored);
        foreach (
            var some in read.Where(due => !found.ContainsKey(due.RerunTarget)).Chunk(DueTimeCounter.MaxParallelRequests)
        )
        foreach (
            var (due, run) in some.Zip(await Task.WhenAll(some.Select(due => FindAsync(due.Entry.Execution!.Value))))
        )
        {
            if (
                run is null
                || RunComparison.FindDecidingAttempt(run, run.Summary?.PrimaryNode ?? due.Entry.Node) is not { } attempt
            )
                continue;
            if (attempt.Output is { } output && !HistoryLimit.IsOutputRemoved(output))
                found[due.RerunTarget] = Diagnosis.FromSummary(run.Summary)
                    ?? Diagnosis.FromAttempt(attempt, IsHttp(due.Job));
            else
                withoutOutput[due.RerunTarget] = Diagnosis.FromAttempt(attempt with { Output = null }, IsHttp(due.Job));
        }

        foreach (var one in series)
        {
            Diagnosis? later = null;
            foreach (var due in one)
            {
                if (found.TryGetValue(due.RerunTarget, out var own))
                    later = own;
                else if ((later ??= withoutOutput.GetValueOrDefault(due.RerunTarget)) is not null)
                    found[due.RerunTarget] = later;
            }

            if (one.FirstOrDefault(due => !IsUnrecorded(due)) is { } previous)
                foreach (var due in one.TakeWhile(IsUnrecorded))
                    found[due.RerunTarget] = found.GetValueOrDefault(previous.RerunTarget);
        }

        return found;

        bool IsUnrecorded(DueFate due) => census?.IsUnrecorded(due.RerunTarget) == true;

        bool IsHttp(JobId job) => jobs.Find(job)!.Definition.Work is HttpWork or ConnectorWork;

        // The diagnosis of an HTTP call does not use its output.
        async Task<ExecutionView?> FindAsync(ExecutionId id) =>
            (IsHttp(id.Job) ? census?.FindSummarizedExecution(id) : null)
            ?? await client.FindExecutionAsync(id, cancel, OutputScope.ForJob(jobs.Find(id.Job)!.Definition));
    }

    private static bool HasSucceededAfter(JobView job, DateTimeOffset due) =>
        job.LastOutcomes is [{ Outcome: Outcome.Succeeded } last, ..]
        && last.Execution.Due > due
        && (!StoredReason.HasNodesToRerun(last.Reason) || job.AreMissedNodesRetired)
        && !StoredReason.IsMarkedSucceeded(last.Outcome, last.Reason);

    private async Task<RunReportGroup> AddGroupDetailsAsync(
        RunReportGroup group,
        List<DueFate> known,
        VisibleJobGraph chains,
        CancellationToken cancel
    )
    {
        var root = group.PrimaryFailure;
        var job = chains.FindJob(group.PrimaryFailure.Job)!;
        var sameRun = known
            .Concat(group.RootFailures)
            .Concat(group.OtherBlockingFailures)
            .Concat(group.DownstreamDueTimes)
            .Where(due => due.Due == root.Due);
        var failed = root is { Fate: Fate.Failed, Entry.Execution: { } id }
            ? await client.FindExecutionAsync(id, cancel, OutputScope.ForJob(job.Definition))
            : null;
        var hasRecovered = root.IsFailure && HasSucceededAfter(job, group.RootFailures.Max(one => one.Due));
        return group with
        {
            // Only the execution's summary has all errors, and only the entry's includes partial reruns.
            NodeSummary =
                root.Entry.Summary?.GetNodesToRerun().Length < failed?.Summary?.GetNodesToRerun().Length
                    ? root.Entry.Summary
                    : failed?.Summary ?? root.Entry.Summary,
            Workflow = await workflowReader.ReadAsync(chains, root.RerunTarget, sameRun, cancel),
            LastSuccessComparison = failed is null
                ? null
                : await new LastSuccessComparer(client, audit, MaskSecrets).CompareAsync(job, failed, cancel),
            SinceFailureSummary =
                hasRecovered ? $"A later run of `{root.Job}` succeeded."
                : failed?.Revision < job.Revision
                    ? $"`{root.Job}` has since been edited; a new run uses revision {job.Revision}."
                : group is { PrimaryFailure.Fate: Fate.Ran or Fate.Marked, DownstreamDueTimes.IsEmpty: false }
                    ? "If a dependent job does not start automatically, rerun it from its own page."
                : "",
        };
    }
}
