namespace Dcron.Api.Views;

internal static class JobResponses
{
    /// <param name="accepted">The reply to the command that changed the job, or null for a read.</param>
    public static JobResponse ToResponse(
        this JobView job,
        IReadOnlyList<string> warnings,
        JobReply.Accepted? accepted = null
    ) =>
        new(
            job.Revision,
            job.CreatedAt,
            job.UpdatedAt,
            job.State,
            job.QuarantineReason,
            job.Pause?.ToResponse(),
            job.NextDueTimes,
            [.. job.NextExcludedDueTimes.Select(excluded => new ExcludedResponse(excluded.Due, excluded.Reason))],
            [.. job.OpenExecutions.Select(ExecutionResponses.ToOpenExecutionResponse)],
            [.. job.LastOutcomes.Select(last => last.ToResponse())],
            [.. job.RecentOutcomes.Select(outcome => outcome.ToString())],
            job.Dependents.ToNameArray(),
            [.. job.WaitingJoins.Select(ToResponse)],
            job.Backfill?.ToResponse(),
            warnings,
            accepted?.Change.ToApiName(),
            accepted?.Unreached ?? []
        )
        {
            WriteDocument = json => JobDocument.Write(json, job.Definition),
        };

    public static EarlierDefinitionResponse ToResponse(this EarlierDefinition earlier) =>
        new(earlier.Revision, earlier.Until, JsonElement.Parse(earlier.Document.AsSpan()));

    public static DeletedJobResponse ToResponse(this DeletedJob job) =>
        new(
            job.Name.Value,
            job.DeletedAt,
            job.PurgeAt,
            job.Definitions[0].Revision,
            job.Pause?.ToResponse(),
            job.Definitions[0].ToResponse().Definition
        );

    public static DueTimeResponse ToDueTimeResponse(this JobDefinition job, DateTimeOffset due) =>
        new(due, job.GetPlannedStart(due), job.WhyExcluded(due));

    public static DueTimeResponse ToDueTimeResponse(this JobView job, DateTimeOffset due) =>
        job.Definition.ToDueTimeResponse(due) is var time && time.Excluded is null && due < job.CooldownUntil
            ? time with
            {
                Excluded = $"cooldown until {Instants.Format(job.CooldownUntil.Value)}",
            }
            : time;

    /// <param name="plan">The plan from when the backfill was requested, or null for a read.</param>
    public static BackfillResponse ToResponse(this Backfill backfill, BackfillPlan? plan = null) =>
        new(
            backfill.Id,
            GetBackfillState(backfill),
            backfill.From,
            backfill.To,
            backfill.MaxParallel,
            backfill.Total,
            backfill.Left.Length,
            backfill.Running,
            backfill.Succeeded,
            backfill.Failed,
            backfill.Cancelled,
            backfill.At,
            backfill.EndedAt,
            plan?.ExecutedCount,
            plan?.UnknownCount,
            plan?.PendingCount
        );

    public static BackfillPlanResponse ToResponse(this BackfillPlan plan) =>
        new(DryRun: true, plan.MissingDueTimes, plan.ExecutedCount, plan.UnknownCount, plan.PendingCount);

    public static PauseResponse ToResponse(this PauseRule rule) =>
        new(rule.Id, rule.Label?.ToString(), rule.At, rule.Reason, rule.By, rule.Until, Change: null, Unreached: []);

    public static string ToApiName(this JobChange change) => change.ToString().ToLowerInvariant();

    public static string[] ToNameArray(this IEnumerable<JobId> jobs) => [.. jobs.Select(job => job.Value)];

    private static PausedResponse ToResponse(this Pause pause) =>
        new(pause.At, pause.Reason, pause.By, pause.Until, pause.Rule);

    private static JoinResponse ToResponse(WaitingJoin join) =>
        new(
            join.Due,
            join.Suffix,
            join.Ends.ToDictionary(end => end.Parent.Value, end => end.Outcome.ToString()),
            join.Missing.ToNameArray()
        );

    private static string GetBackfillState(Backfill backfill)
    {
        var isCancelled = backfill.Cancelled > 0;
        if (backfill.EndedAt is null)
            return isCancelled ? "ending" : "running";
        return isCancelled ? "cancelled" : "done";
    }
}
