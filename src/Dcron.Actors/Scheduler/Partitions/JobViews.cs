using Dcron.Actors.Wire;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Builds the client views of jobs and open executions.</summary>
internal static class JobViews
{
    private const int MaxWaitingJoins = 10;

    // Larger overrides are omitted from job views, because a thousand open runs with large overrides would not fit in a
    // message. A query for the execution itself includes them.
    private const int MaxOverrideBytes = 1000;

    public static JobView CreateJobView(JobState job, Partition partition, DateTimeOffset now)
    {
        var fault = partition.Quarantine.GetQuarantineReason(job.Name);
        // Start from the clock rather than the cursor: to a user, an armed due time is still upcoming.
        var after = job.CooldownUntil is { } until && until > now ? until.AddTicks(-1) : now;
        var (next, excluded) =
            job.Pause is null && fault is null ? partition.UpcomingDueTimes.Get(job.Definition, after) : ([], []);
        if (job.Definition.Cooldown > TimeSpan.Zero)
            next = [.. SpaceByCooldown(job, next, now).Take(UpcomingDueTimes.Count)];
        return new JobView(
            job.Definition,
            job.Revision,
            job.CreatedAt,
            job.UpdatedAt,
            job.Pause,
            job.Cursor,
            next,
            CreateOpenExecutionViews(job, partition, now),
            job.Last
        )
        {
            Counters = job.Counters,
            RecentOutcomes = job.Recent,
            ConsecutiveFailures = job.ConsecutiveFailures,
            Problem = partition.OutcomeMonitor.GetCurrentProblem(job, now),
            Alerts = partition.Alerts.GetAlertsForJob(job),
            HasClosedAlert = partition.Alerts.HasClosedAlert(job.Name),
            AreFailedNodesSettled = partition.OutcomeMonitor.AreFailedNodesSettled(job),
            AreMissedNodesRetired = partition.OutcomeMonitor.AreMissedNodesRetired(job),
            NextExcludedDueTimes = excluded,
            CooldownUntil = job.CooldownUntil,
            QuarantineReason = fault,
            Dependents = partition.DependentsByParent.GetValueOrDefault(job.Name, []),
            WaitingJoins = job.DependentInbox.Joins.IsEmpty ? [] : GetWaitingJoins(job),
            Backfill = job.Backfill,
        };
    }

    public static ImmutableArray<ExecutionView> CreateOpenExecutionViews(
        JobState job,
        Partition partition,
        DateTimeOffset now
    ) =>
        ImmutableArray.CreateRange(
            job.Open,
            static (open, of) => OmitLargeOverrides(CreateOpenExecutionView(of.job, open, of.partition, of.now)),
            (job, partition, now)
        );

    /// <summary>Every attempt of the execution must have a result.</summary>
    public static ExecutionView CreateEndedExecutionView(OpenExecution ended)
    {
        var attempts = ended.Attempts.Select(a => new AttemptView(
            a.Id,
            AttemptState.Ended,
            a.StartAt,
            a.Result!.StartedAt,
            a.Result
        )
        {
            PlannedAt = a.PlannedAt,
        });
        var view = CreateExecutionView(ended, [.. attempts]);
        return OmitLargeOverrides(view with { Request = RunRequests.FromExecution(ended) ?? RunRequest.None });
    }

    public static ExecutionView CreateOpenExecutionView(
        JobState job,
        OpenExecution open,
        Partition partition,
        DateTimeOffset now
    ) =>
        CreateExecutionView(
            open,
            open.Attempts.ConvertAll(
                static (attempt, of) => CreateAttemptView(of.job, of.open, attempt, of.partition, of.now),
                (job, open, partition, now)
            )
        );

    private static ExecutionView CreateExecutionView(OpenExecution open, ImmutableArray<AttemptView> attempts) =>
        new(open.Id, open.Trigger, open.Revision, attempts)
        {
            Reason = open.KillReason ?? "",
            // InPlaceOf is shown only after the execution has ended.
            Request = RunRequests.FromExecution(open) is { } asked ? asked with { InPlaceOf = null } : RunRequest.None,
        };

    private static ImmutableArray<WaitingJoin> GetWaitingJoins(JobState job) =>
        [
            .. job
                .DependentInbox.Joins.Where(j => !j.Settled)
                .TakeLast(MaxWaitingJoins)
                .Select(j => new WaitingJoin(j.Due, j.Suffix, j.Ends, Joins.GetMissingParents(job, j))),
        ];

    private static ExecutionView OmitLargeOverrides(ExecutionView open)
    {
        if (
            open.Request.Overrides.IsEmpty
            || MessageSize.Of(open.Request.Overrides with { Nodes = [] }) <= MaxOverrideBytes
        )
            return open;
        return open with { Request = open.Request with { Overrides = RunOverrides.TooLargePlaceholder } };
    }

    private const string NodeDisconnectedReason = "its node is not connected, and reports the result when it returns";

    private const string StartInDoubtReason =
        "its node is down and the attempt may or may not have started: waiting for the node to return and report";

    public static AttemptView CreateAttemptView(
        JobState job,
        OpenExecution open,
        OpenAttempt attempt,
        Partition partition,
        DateTimeOffset now
    )
    {
        DateTimeOffset? started = partition.AttemptStartTimes.TryGetValue(attempt.Id, out var at)
            ? at
            : attempt.Result?.StartedAt;
        // An independent node that is absent waits for its return, rather than for its own earlier attempts.
        var isAwaited =
            attempt.Phase == AttemptPhase.Unplaced
            && job.Definition.Target.Independent
            && NodeGroups.IsBoundToNode(job, open, attempt.Id)
            && Targeting.FindNode(partition.Nodes.EligibleNodes, attempt.Id.Node) is null;
        var waits = started is null && !isAwaited ? OverlapRules.WhyWaiting(job, open, attempt, now) : null;
        var state = attempt.Phase switch
        {
            AttemptPhase.Armed when started is not null => AttemptState.Running,
            AttemptPhase.Armed or AttemptPhase.Unplaced when waits is not null => AttemptState.Waiting,
            AttemptPhase.Armed => AttemptState.Armed,
            AttemptPhase.Revoking => AttemptState.Revoking,
            AttemptPhase.Unplaced => AttemptState.Unplaced,
            AttemptPhase.Disarmed or AttemptPhase.Ended => AttemptState.Ended,
            _ => throw new InvalidOperationException($"Unknown attempt phase {attempt.Phase}."),
        };
        var awaited = attempt.Phase is AttemptPhase.Armed or AttemptPhase.Revoking
            ? partition.Adoption.GetAdoptionDeadline(attempt.On)
            : null;
        var startAt = started is null ? attempt.StartAt : partition.AttemptTurns.GetExpectedStart(job, attempt);
        return new AttemptView(attempt.Id, state, startAt, started, attempt.Result)
        {
            Reason = GetReason(),
            PlannedAt = attempt.PlannedAt,
            NodeRestartDeadline = awaited,
        };

        string GetReason()
        {
            if (awaited is { } until)
            {
                var isReplaced = Targeting.FindNode(partition.Nodes.EligibleNodes, attempt.Id.Node) is not null;
                var absent = $"{(isReplaced ? "an earlier process of " : "")}node {attempt.Id.Node}";
                return $"{absent} is offline; waiting for it to return until {Instants.Format(until)}";
            }

            if (waits is not null)
                return waits;
            if (attempt.Phase == AttemptPhase.Unplaced)
                return PendingPlacement.WhyUnplaced(job, partition.CreatePlanningContext(now), open, attempt);
            var isArmedButNotStarted = attempt.Phase == AttemptPhase.Armed && started is null;
            if (isArmedButNotStarted && partition.Adoption.IsAwaitingReturn(attempt.On))
                return StartInDoubtReason;
            if (job.Definition.IsLocal && !attempt.IsFinished && !partition.Crontabs.HasDeclaredLines(attempt.Id.Node))
                return NodeDisconnectedReason;
            return "";
        }
    }

    // Assumes that each run ends at once, so these are the earliest possible times.
    private static IEnumerable<DateTimeOffset> SpaceByCooldown(
        JobState job,
        ImmutableArray<DateTimeOffset> dueTimes,
        DateTimeOffset now
    )
    {
        var definition = job.Definition;
        if (!dueTimes.IsEmpty && job.Open.Any(open => open.Due <= now))
            dueTimes = DueTimes.GetUpcoming(definition, now + definition.Cooldown, 1).Run;
        for (
            ;
            dueTimes is [var due, ..];
            dueTimes = DueTimes.GetUpcoming(definition, dueTimes[0] + definition.Cooldown, 1).Run
        )
            yield return due;
    }
}
