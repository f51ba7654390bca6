using Dcron.Application.Access;

namespace Dcron.Application.RunReports;

/// <param name="Execution">Null if the rerun was rejected.</param>
public sealed record Rerun(ExecutionId DueTime, ExecutionId? Execution, string? RejectionReason)
{
    /// <summary>Whether the rerun is waiting in <see cref="RerunQueue"/>, in which case its execution does not exist
    /// yet.</summary>
    public bool IsQueued { get; init; }
}

/// <param name="DueTime">Null if the job has no failure.</param>
/// <param name="Warnings">Why the work might be done twice, as sentences.</param>
public sealed record RerunPreview(
    JobId Job,
    ExecutionId? DueTime,
    string? RejectionReason,
    IReadOnlyList<string> Warnings
);

/// <summary>Reruns due times that failed or never ran. The scheduler then continues their skipped dependent jobs. A
/// report may be hours old and open for two users, so each due time is checked again, and a rerun's id is derived from
/// the failure that it repairs.</summary>
public sealed class RerunService(
    IDcronClient client,
    RerunQueue queue,
    TimeProvider clock,
    CallerContext? access = null
)
{
    private const string JobNotFoundMessage = "the job does not exist";

    private readonly WorkflowReader workflowReader = new(client, clock);

    /// <summary>Whether a rerun leaves out the nodes that succeeded. With a fixed number of nodes, the attempts belong
    /// to no node. While nodes cannot be named, a failed execution is repeated on all of them, as in 0.4.0. That
    /// release reran no other execution, so such a rerun is refused instead.</summary>
    public bool SkipsSucceededNodes(JobView job, bool hasEndedInFailure) =>
        job.Definition.Target.Nodes is null && (!hasEndedInFailure || client.CanRunOnNamedNodes());

    /// <returns>One result per due time, oldest first.</returns>
    public async Task<List<Rerun>> RunAsync(IEnumerable<ExecutionId> dueTimes, string by, CancellationToken cancel)
    {
        var asked = dueTimes.DistinctBy(due => (due.Job, due.Due)).OrderBy(due => due.Due).ToList();
        var done = new List<Rerun>();
        var planned = new List<QueuedRerun>();
        foreach (var some in asked.GroupBy(due => due.Job).Chunk(DueTimeCounter.MaxParallelRequests))
        foreach (var job in await Task.WhenAll(some.Select(job => PlanAsync(job, by, cancel))))
        {
            done.AddRange(job.Done);
            planned.AddRange(job.Planned);
        }

        var results = done.Concat(await queue.SubmitAsync(planned, cancel))
            .ToDictionary(result => (result.DueTime.Job, result.DueTime.Due));
        return asked.ConvertAll(due => results[(due.Job, due.Due)]);
    }

    /// <param name="execution">Null selects the job's latest failure.</param>
    public async Task<RerunPreview> PreviewAsync(JobId name, ExecutionId? execution, CancellationToken cancel)
    {
        if (await client.FindJobAsync(name, cancel) is not { } job)
            return new(name, null, JobNotFoundMessage, []);
        var finder = new FailureFinder(client, workflowReader, job);
        var due = await (execution is { } id ? finder.FindOriginalAsync(id, cancel) : finder.FindLatestAsync(cancel));
        if (due is null && execution is null)
            return new(name, null, "it has no failed or missed run", []);
        if (GetRejectionReason(job, due) is { } refusal)
            return new(name, due?.RerunTarget, refusal, []);

        List<string> warnings = [];
        if (await finder.HasManualSuccessSinceAsync(due!, cancel))
            warnings.Add("A manual run has succeeded since, so the work may already be done.");
        if (
            due!.Entry.Outcome == DueTimeOutcome.Lost
            || StoredReason.Classify(due.Entry.Reason) == MissReason.MayHaveRun
        )
            warnings.Add("The lost attempt may have run, so the job could run twice.");
        if (due.Entry.Summary is { } nodes && !SkipsSucceededNodes(job, due.IsFailure && nodes.IsFinished))
            warnings.Add("Nodes on which it succeeded may run it again.");
        return new(name, due.RerunTarget, null, warnings);
    }

    private async Task<(List<Rerun> Done, List<QueuedRerun> Planned)> PlanAsync(
        IGrouping<JobId, ExecutionId> asked,
        string by,
        CancellationToken cancel
    )
    {
        if (await client.FindJobAsync(asked.Key, cancel) is not { } job)
            return ([.. asked.Select(due => new Rerun(due, null, JobNotFoundMessage))], []);
        var done = new List<Rerun>();
        var wanted = new List<DueFate>();
        var now = clock.GetUtcNow();
        foreach (var id in asked)
        {
            // The ID may be that of an earlier rerun. If it has no state of its own, fall back to the scheduled
            // execution of the same due time.
            var due =
                id.Due > now
                    ? null
                    : await workflowReader.GetDueTimeStateAsync(job, id, cancel)
                        ?? await workflowReader.GetDueTimeStateAsync(
                            job,
                            ExecutionId.Scheduled(id.Job, id.Due),
                            cancel
                        );
            if (GetRejectionReason(job, due) is { } refusal)
                done.Add(new Rerun(id, null, refusal));
            else
                wanted.Add(due!);
        }

        var given = new List<RunOverrides>();
        foreach (var due in wanted)
            given.Add(RestrictToFailedNodes(job, due, await GetEarlierOverridesAsync(job, due, cancel)));

        // Rerun several due times as one backfill, which runs them in order. A backfill starts a separate dependency
        // chain without the other upstream jobs and carries no inputs, so use it only for a job without dependencies or
        // overrides.
        if (
            wanted.Count > 1
            && job is { Dependents.IsEmpty: true, Definition.Schedule: not AfterSchedule }
            && given.TrueForAll(one => one is { IsEmpty: true, Nodes.IsEmpty: true })
            && wanted.TrueForAll(due => due.Entry is { Suffix: "", Summary: null or { IsFinished: true } })
        )
        {
            var suffix = CreateRunSuffix(job, wanted);
            ImmutableArray<DateTimeOffset> times = [.. wanted.Select(due => due.Due)];
            var backfill = new JobCommand.Backfill(asked.Key, suffix, job.Revision, times[0], times[^1], times, 1);
            var refusal = GetError(await client.SendAsync(backfill, cancel));
            foreach (var target in wanted.Select(due => due.RerunTarget))
                done.Add(new Rerun(target, refusal is null ? target with { Suffix = suffix } : null, refusal));
            return (done, []);
        }

        var planned = new List<QueuedRerun>();
        foreach (var (due, overrides) in wanted.Zip(given))
        {
            var run = new JobCommand.Run(due.Job, CreateRunSuffix(job, [due]))
            {
                InPlaceOf = due.RerunTarget,
                By = by,
                Overrides = overrides,
            };
            if (!overrides.SetsOnlyInputs || overrides.Environment.ContainsValue(SecretNames.Mask))
            {
                var reason =
                    $"its last run used overrides; add them again to 'dcron run {due.Job} --in-place-of {due.RerunTarget}', or use Run now on its page";
                done.Add(new Rerun(due.RerunTarget, null, reason));
                continue;
            }

            var execution = due.RerunTarget with { Suffix = run.Suffix };
            var owner = access?.Caller is { IsLimitedToLabels: true } limited ? limited.Subject : null;
            planned.Add(
                new(due.RerunTarget, execution, stop => RevalidateAndStartAsync(due, run, stop))
                {
                    QuotaSubject = owner,
                }
            );
        }

        return (done, planned);
    }

    private RunOverrides RestrictToFailedNodes(JobView job, DueFate due, RunOverrides earlier) =>
        due.Entry.Summary is { NeedsRerun: true } summary
        && summary.Groups.Any(group => !group.NeedsRerun)
        && SkipsSucceededNodes(job, hasEndedInFailure: due.IsFailure && summary.IsFinished)
            ? earlier with
            {
                Nodes = summary.GetNodesToRerun(),
            }
            : earlier;

    // A rerun needs the earlier run's own or inherited inputs to do the same work.
    private async Task<RunOverrides> GetEarlierOverridesAsync(JobView job, DueFate due, CancellationToken cancel) =>
        due.Entry.Execution is { } id
        && (id.Suffix is { Length: > 0 } || !job.Definition.Inputs.IsEmpty)
        && await client.FindExecutionAsync(id, cancel, OutputScope.ForJob(job.Definition)) is { } earlier
            ? earlier.Request.Overrides
            : RunOverrides.None;

    // This may run hours after the request. The client checks the caller's permissions again, and audits the run under
    // their name.
    private async Task<string?> RevalidateAndStartAsync(DueFate asked, JobCommand.Run run, CancellationToken cancel)
    {
        if (await client.FindJobAsync(run.Job, cancel) is not { } job)
            return JobNotFoundMessage;
        var due = await workflowReader.GetDueTimeStateAsync(job, asked.RerunTarget, cancel);
        if (GetRejectionReason(job, due) is { } refusal)
            return refusal;
        if (due!.Entry.Execution != asked.Entry.Execution)
            return "it has been rerun in the meantime";
        // The rerun ends its own execution if that still waits for absent nodes.
        job = job with { OpenExecutions = job.OpenExecutions.RemoveAll(open => open.Id == due.Entry.Execution) };
        return job.Definition.Overlap == OverlapPolicy.Replace && RerunReadiness.WouldOverlap(job, clock.GetUtcNow())
            ? "the job's overlap policy allows only one run at a time; try again when the current run finishes"
            : GetError(await client.SendAsync(run, cancel));
    }

    private static string? GetRejectionReason(JobView job, DueFate? due) =>
        due switch
        {
            null => "the job was not due at that time",
            { BlockingJob: { } upstream } =>
                $"it is waiting for an upstream job; rerun from that job: dcron rerun {upstream}",
            { IsBlockedByUpstream: true } => "it is waiting for an upstream job; rerun from that job",
            { Fate: Fate.Ran, HasMissedNodes: false } => "it already succeeded",
            { Fate: Fate.Marked } => "it was marked as succeeded",
            { IsPerNodeLine: true } => WatchedJobs.WhyRerunRefused(job.Definition),
            { Fate: Fate.Failed, Entry.Summary.IsFinishedOnConnectedNodes: false } =>
                "it is still running or queued on other nodes; wait for it, or kill it",
            { CanRunAgain: false } => $"it is {RunReportFormatter.FormatState(due)}",
            _ when job.Pause is not null => "the job is paused; resume it first",
            _ => job.Backfill?.Left.Contains(due.Due) == true ? "it is already queued" : null,
        };

    // Derives the rerun's ID suffix from the failures that it repairs. If a finished run already has that suffix
    // although the failure remains, that rerun never started its command, so the suffix is hashed again to get a new
    // ID.
    private static string CreateRunSuffix(JobView job, List<DueFate> failures)
    {
        var suffix = string.Join(' ', failures.Select(due => due.Entry.Execution ?? due.RerunTarget));
        do suffix = $"r{StableHash.Compute(suffix):x16}";
        while (
            job.LastOutcomes.Any(last => last.Execution.Suffix == suffix)
            || (job.Backfill is { EndedAt: not null } over && over.Id == suffix)
        );
        return suffix;
    }

    private static string? GetError(JobReply reply) =>
        reply is JobReply.RunAccepted or JobReply.Accepted
            ? null
            : (reply as JobReply.Refused)?.Reason ?? JobNotFoundMessage;
}
