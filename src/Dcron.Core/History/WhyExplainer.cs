using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.History;

/// <summary>Explains why a job would not run now, and why nothing was due at a given instant.</summary>
public static class WhyExplainer
{
    /// <summary>The number of recent due times to show by default.</summary>
    public const int DefaultDueTimeCount = 20;

    private static readonly TimeSpan MaxSearchSpan = TimeSpan.FromDays(4 * 366);

    /// <summary>The time range to read for a question, with an exclusive start and an inclusive end.</summary>
    public static (DateTimeOffset After, DateTimeOffset Through) GetQueryRange(
        JobView job,
        WhyQuestion question,
        DateTimeOffset now
    )
    {
        var to = question.To ?? now;
        // The schedule of a quarantined job is not safe to evaluate.
        if (job.QuarantineReason is not null)
            return (question.From ?? (question.At ?? to).AddDays(-1), question.At?.AddDays(1) ?? to);
        if (question.At is not { } at)
            return (question.From?.AddTicks(-1) ?? FindStartOfLastDueTimes(job, to, DefaultDueTimeCount), to);
        // Due times before the job's last change are known only from the history.
        if (at < job.UpdatedAt)
            return (at.AddHours(-2), at.AddHours(2));
        var next = job.Definition.NextDue(at);
        var after = FindStartOfLastDueTimes(job, at, 1);
        return (after, next is { } due && due - at < MaxSearchSpan ? due : at.AddHours(1));
    }

    /// <summary>The reasons that keep the job from running now, one sentence each.</summary>
    /// <param name="queuePositionOf">Returns an execution's position in the queue for slots, or null if it is not
    /// queued.</param>
    /// <param name="missingUpstream">The upstream jobs that do not exist.</param>
    public static ImmutableArray<string> ExplainBlockers(
        JobView job,
        CandidateHistory candidates,
        Func<ExecutionId, int?> queuePositionOf,
        DateTimeOffset now,
        params ImmutableArray<JobId> missingUpstream
    )
    {
        var sentences = ImmutableArray.CreateBuilder<string>();
        if (job.QuarantineReason is { } fault)
            sentences.Add(
                $"The job is quarantined: {StoredReason.ToDisplayText(fault)}. Fix the job and save it again."
            );
        if (job.Problem is { } problem)
        {
            var remedy = OmitAdviceToAskWhy(problem.Reason.GetRemedy(job.Definition.Name.Value));
            sentences.Add($"New runs are not starting: {problem.Cause}. {remedy}".TrimEnd());
        }
        if (job.Pause is { } pause)
            sentences.Add(DescribePause(job, pause));
        if (job.Definition.StartsAt is { } starts && starts > now)
            sentences.Add(DescribeNotActiveYet(starts));
        if (job.Definition.ExpiresAt is { } expires && expires <= now)
            sentences.Add(DescribeExpiry(expires));
        else if (ExplainNoDueTimes(job) is { } none)
            sentences.Add(none);
        if (!missingUpstream.IsEmpty)
            sentences.Add(DescribeMissingUpstream(job, missingUpstream));
        if (job.Definition.ExclusionAt(now).Reason is { } excluded)
            sentences.Add($"Runs due now are skipped: {StoredReason.ToDisplayText(excluded)}.");
        if (!job.NextExcludedDueTimes.IsEmpty)
            sentences.Add(
                $"The run due at {FormatTime(job.NextExcludedDueTimes[0].Due)} will be skipped: {StoredReason.ToDisplayText(job.NextExcludedDueTimes[0].Reason)}."
            );
        if (job.CooldownUntil is { } cooled && cooled > now)
            sentences.Add(
                $"The job is in its {DurationText.Format(job.Definition.Cooldown)} cooldown. Runs due before {FormatTime(cooled)} are skipped."
            );
        var due = job.OpenExecutions.Where(o => o.Id.Due <= now).ToLookup(FindSlotWaitReason);
        foreach (var open in due[null])
            AddExecutionReasons(sentences, job, open, queuePositionOf);
        // A backlog may hold a thousand executions that all wait for the same reason.
        foreach (var backlog in due.Where(group => group.Key is not null))
        {
            var first = backlog.MinBy(o => o.Id.Due)!.Id;
            var more = backlog.Count() - 1;
            var subject = more == 0 ? $"{first} has" : $"{first} and {more} more have";
            sentences.Add($"{subject} not started: {backlog.Key}.");
        }

        AddNodeReasons(sentences, job, candidates, now);
        return sentences.ToImmutable();
    }

    /// <summary>Returns the remedy, unless it only refers to the explanation that the user is reading.</summary>
    public static string OmitAdviceToAskWhy(string? remedy) =>
        remedy is null || remedy.StartsWith("Run 'dcron why ", StringComparison.Ordinal) ? "" : remedy;

    /// <summary>Why nothing was due at an instant. Empty if something was due.</summary>
    public static ImmutableArray<string> ExplainNothingDue(
        JobView job,
        ImmutableArray<AccountingEntry> entries,
        DateTimeOffset at
    )
    {
        if (entries.Any(e => ToUnixSeconds(e.Due) == ToUnixSeconds(at)))
            return [];
        var sentences = ImmutableArray.CreateBuilder<string>();
        if (at < job.CreatedAt)
            sentences.Add(
                $"The job did not exist yet: it was created at {FormatTime(job.CreatedAt)}. An earlier job with this name shows up only in the history."
            );
        else if (at < job.UpdatedAt)
            sentences.Add(
                $"The job was last changed at {FormatTime(job.UpdatedAt)}. Earlier due times are known only from the history, which has none at this time."
            );
        else
            sentences.Add(ExplainScheduleNotDue(job.Definition, at));
        if (job.Pause is { } pause && pause.At <= at && (pause.Until is not { } until || at < until))
            sentences.Add(DescribePause(job, pause));
        if (job.Definition.ExclusionAt(at).Reason is { } excluded)
            sentences.Add($"That time is also excluded: {StoredReason.ToDisplayText(excluded)}.");
        return sentences.ToImmutable();
    }

    /// <summary>The entries at an instant or, if there are none, the nearest one on each side.</summary>
    public static ImmutableArray<AccountingEntry> FindNearestEntries(
        ImmutableArray<AccountingEntry> entries,
        DateTimeOffset at
    )
    {
        var exact = entries.Where(e => ToUnixSeconds(e.Due) == ToUnixSeconds(at)).ToImmutableArray();
        if (!exact.IsEmpty)
            return exact;
        return [.. entries.Where(e => e.Due < at).TakeLast(1), .. entries.Where(e => e.Due > at).Take(1)];
    }

    private static string ExplainScheduleNotDue(JobDefinition job, DateTimeOffset at)
    {
        if (job.StartsAt is { } starts && at < starts)
            return DescribeNotActiveYet(starts);
        if (job.ExpiresAt is { } expires && at >= expires)
            return DescribeExpiry(expires);
        return job.Schedule switch
        {
            AfterSchedule after =>
                $"The job has no schedule of its own: it runs {after.Text}. Use a due time of its upstream job.",
            ManualSchedule => "The job has no schedule: it only runs manually.",
            _ =>
                $"The schedule '{job.Schedule.Text}' ({job.Schedule.TimeZone ?? "UTC"}) is not due at {FormatTime(at)}.",
        };
    }

    private static string? ExplainNoDueTimes(JobView job) =>
        job switch
        {
            { Definition.Schedule: AfterSchedule after } => job
                .WaitingJoins.Select(w => w.Missing)
                .FirstOrDefault(m => !m.IsDefaultOrEmpty)
                is { IsDefaultOrEmpty: false } missing
                ? $"The job runs {after.Text} and is waiting for {string.Join(", ", missing)} to finish."
                : null,
            // Having no schedule does not block a job that runs on request.
            { Definition.Schedule: ManualSchedule }
            or { Definition: { IsLocal: true, Schedule: ClusterStartSchedule } } => null,
            { Pause: null, QuarantineReason: null, NextDueTimes.IsEmpty: true } =>
                $"The schedule '{job.Definition.Schedule.Text}' has no upcoming runs.",
            _ => null,
        };

    private static string DescribeMissingUpstream(JobView job, ImmutableArray<JobId> lost)
    {
        var names = string.Join(" and ", lost.Select(parent => $"'{parent}'"));
        var stops = MissingParentRules.IsBlockedByMissingParents(job.Definition, lost)
            ? "does not run"
            : "runs after its other upstream jobs only";
        var missing = lost.Length == 1 ? $"job {names} does" : $"jobs {names} do";
        return $"The upstream {missing} not exist, so this job {stops}. Create {(lost.Length == 1 ? "it" : "them")}, or change `after`.";
    }

    private static string? FindSlotWaitReason(ExecutionView open) =>
        open.Attempts.Where(a => a.Result is null).ToList()
            is [{ State: AttemptState.Queued, Reason: { Length: > 0 } reason }]
            ? reason
            : null;

    private static void AddExecutionReasons(
        ImmutableArray<string>.Builder sentences,
        JobView job,
        ExecutionView open,
        Func<ExecutionId, int?> placeOf
    )
    {
        foreach (var attempt in open.Attempts)
            if (attempt.NodeRestartDeadline is { } until)
                sentences.Add(DescribeRestartWait(job, attempt, until, isKilled: open.Reason.Length > 0));
        var waits = open
            .Attempts.Where(a => a is { Reason.Length: > 0, Result: null, NodeRestartDeadline: null })
            .Select(a => a.Reason)
            .Distinct()
            .ToList();
        var missingStart = ExecutionViews.DescribeMissingStart(open.Attempts.Any(ExecutionViews.IsStartInDoubt));
        var place = placeOf(open.Id) is { } number ? $"; position {number} in the queue" : "";
        if (
            waits.Count > 0
            && open.Attempts.Any(a => a.StartedAt is not null)
            && ExecutionSummaries.Summarize(open.Attempts) is { } summary
        )
            sentences.Add($"{open.Id} is in progress ({summary.FormatCounts()}): {NameList.Summarize(waits)}{place}.");
        else if (waits.Count > 0)
            sentences.Add($"{open.Id} {missingStart}: {string.Join("; ", waits)}{place}.");
        else if (job.Definition.Overlap == OverlapPolicy.Skip && open.Attempts.FirstOrDefault(IsRunning) is { } running)
            sentences.Add(
                $"{open.Id} has been running on {running.Id.Node} since {FormatTime(running.ActualOrPlannedStart)}. The overlap policy 'skip' skips runs until it finishes."
            );
    }

    private static bool IsRunning(AttemptView attempt) =>
        attempt is { State: AttemptState.Running, NodeRestartDeadline: null };

    private static string DescribeRestartWait(JobView job, AttemptView attempt, DateTimeOffset until, bool isKilled)
    {
        var kill = isKilled ? " Its kill takes effect when the node returns." : "";
        var meanwhile =
            attempt.State == AttemptState.Revoking ? " No further runs are planned until then."
            : job.Definition.Overlap == OverlapPolicy.Skip ? " The overlap policy 'skip' skips runs meanwhile."
            : "";
        return $"{attempt.Id.Execution} may still be running on {attempt.Id.Node}, which is offline. "
            + $"Unless the node returns by {FormatTime(until)}, the attempt is recorded as lost."
            + $"{kill}{meanwhile} Run 'dcron cluster down {attempt.Id.Node}' only if the machine is dead, because commands may still be running on it.";
    }

    private static void AddNodeReasons(
        ImmutableArray<string>.Builder sentences,
        JobView job,
        CandidateHistory candidateHistory,
        DateTimeOffset now
    )
    {
        var candidates = candidateHistory.GetCandidatesAt(Instants.Later(now, job.UpdatedAt));
        if (job.Definition.IsLocal && candidates is not { Others: [{ Reason: Candidates.DrainedReason }] })
        {
            var silence = UnreportedDueTimes.DescribeOverdueReport(job, now)
                ?? (candidates is { Count: 0 } ? UnreportedDueTimes.FormatReason(job.Definition) : null);
            if (silence is not null)
                sentences.Add(
                    $"Results are {silence}. While dcrond runs there, it starts this line without a scheduler, and reports when it reconnects."
                );
            return;
        }

        if (candidates is not { Count: 0 } none)
            return;
        var unmatchedTags = candidateHistory.FindUnmatchedTags(now);
        var why =
            unmatchedTags.Length > 0 ? $"no node has the tag {string.Join(" or ", unmatchedTags)}"
            : none.OtherCount == 0 ? "the cluster has no executor node"
            : string.Join("; ", none.Others.Select(o => $"{o.Node}: {o.Reason}"))
                + (none.OtherCount > none.Others.Length ? $"; and {none.OtherCount - none.Others.Length} more" : "");
        sentences.Add($"No node can run the job: {why}.");
    }

    private static string DescribeNotActiveYet(DateTimeOffset starts) =>
        $"The job is not active before {FormatTime(starts)} (startsAt).";

    private static string DescribeExpiry(DateTimeOffset expires) =>
        $"The job expired at {FormatTime(expires)} (expiresAt) and is no longer scheduled.";

    private static string DescribePause(JobView job, Pause pause)
    {
        var author = pause.By.Length > 0 ? $" by {pause.By}" : "";
        var reason = pause.Reason.Length > 0 ? $" ({StoredReason.ToDisplayText(pause.Reason)})" : "";
        var summary = $"The job was paused at {FormatTime(pause.At)}{author}{reason}.";
        if (pause.Until is { } until)
            return $"{summary} It resumes at {FormatTime(until)}.";
        if (pause.Rule is { } rule)
            return $"{summary} {DescribePauseRule(job.Definition, rule)}";

        return $"{summary} To resume it, run 'dcron job resume {job.Definition.Name}'.";
    }

    // The rule's ID is a hash of its label, so find the label by hashing each of the job's labels.
    private static string DescribePauseRule(JobDefinition job, string rule)
    {
        if (rule == PauseRule.AllJobsRuleId)
            return "All jobs are paused. To resume them, run 'dcron cluster resume'.";
        foreach (var label in job.Labels.Select(pair => new JobLabel(pair.Key, pair.Value)))
            if (PauseRule.GetId(label) == rule)
                return $"All jobs with label {label} are paused. To resume them, run 'dcron job resume --label {label}'.";
        return "It is held by a label pause. Run 'dcron cluster show' to list the pauses.";
    }

    // Returns the instant just before the last `count` due times. If there are fewer, the search stops at the job's
    // creation.
    private static DateTimeOffset FindStartOfLastDueTimes(JobView job, DateTimeOffset through, int count)
    {
        for (var step = TimeSpan.FromMinutes(1); ; step *= 4)
        {
            var after = through - step;
            var due = DueTimes.Between(job.Definition, after, through).ToList();
            if (due.Count >= count)
                return due[^count].AddTicks(-1);
            if (after <= job.CreatedAt || step > MaxSearchSpan)
                return after;
        }
    }

    private static long ToUnixSeconds(DateTimeOffset at) => at.ToUnixTimeSeconds();

    private static string FormatTime(DateTimeOffset at) => Instants.Format(at);
}
