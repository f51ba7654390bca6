using System.Runtime.CompilerServices;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;

namespace Dcron.Core.Changes;

/// <summary>
/// Computes when and where jobs run in a period, assuming that every run succeeds. Equal schedules and targets share
/// cached results.
/// </summary>
/// <param name="maxDueTimes">The maximum total number of due times to examine.</param>
internal sealed class ForecastWindow(
    ForecastInput input,
    DateTimeOffset startExclusive,
    DateTimeOffset endInclusive,
    int maxDueTimes
)
{
    private readonly Dictionary<string, HashSet<string>> nodesByTarget = [];
    private readonly Dictionary<
        (Schedule, DateTimeOffset First, DateTimeOffset?, OnExcluded, string Calendars),
        DateTimeOffset[]?
    > dueTimesBySchedule = [];
    private readonly Dictionary<JobId, DateTimeOffset[]?> dueTimesByDependentJob = [];
    private int examinedDueTimeCount;

    /// <param name="Job">The definition, bound to its calendars.</param>
    /// <param name="RunnableFrom">The end of the job's pause or cooldown.</param>
    public sealed record ForecastEntry(JobDefinition Job, DateTimeOffset RunnableFrom, HashSet<string> EligibleNodes);

    /// <summary>Null if the job does not exist.</summary>
    public ForecastEntry? FindEntry(JobId name)
    {
        if (!input.Jobs.TryGetValue(name, out var job))
            return null;
        var from = job.Pause is null ? startExclusive : job.Pause.Until ?? DateTimeOffset.MaxValue;
        if (job.Definition.Cooldown > TimeSpan.Zero)
            from = Instants.Later(from, input.CooldownEndsByJob.GetValueOrDefault(name));
        foreach (var rule in input.PauseRules.Rules)
            if (rule.AppliesTo(job.Definition))
                from = Instants.Later(from, rule.Until ?? DateTimeOffset.MaxValue);
        var bound = job.Definition.BindCalendars(input.Calendars);
        return new ForecastEntry(bound, from, GetEligibleNodes(job.Definition.EffectiveTarget));
    }

    /// <summary>The job's due times in order, or null if there are too many to count.</summary>
    public DateTimeOffset[]? GetDueTimes(ForecastEntry? job)
    {
        if (job is null || job.EligibleNodes.Count == 0 || job.RunnableFrom > endInclusive)
            return [];
        return job.Job.Schedule is AfterSchedule parents
            ? GetDependentDueTimes(job, parents)
            : GetScheduledDueTimes(job.Job, Instants.Later(startExclusive, job.RunnableFrom.AddTicks(-1)));
    }

    private DateTimeOffset[]? GetScheduledDueTimes(JobDefinition job, DateTimeOffset since)
    {
        if (job.NextDue(since) is not { } first || first > endInclusive)
            return [];
        var calendars = string.Join(' ', job.AppliedCalendars.Select(calendar => calendar.Name));
        // The key includes the first due time because 'H' resolves differently for each job.
        var key = (job.Schedule, first, job.ExpiresAt, job.OnExcluded, calendars);
        if (!dueTimesBySchedule.TryGetValue(key, out var runs))
            dueTimesBySchedule[key] = runs = CollectDueTimesWithinLimit(
                DueTimes.EnumerateWithExclusionGaps(job, since, endInclusive)
            );
        return runs;
    }

    private DateTimeOffset[]? GetDependentDueTimes(ForecastEntry job, AfterSchedule schedule)
    {
        // The empty entry ends the recursion in a dependency cycle. A draft may contain a cycle, which is rejected only
        // when it is saved.
        if (!dueTimesByDependentJob.TryAdd(job.Job.Name, []) || schedule.On == AfterOn.Failure)
            return dueTimesByDependentJob[job.Job.Name];
        if (examinedDueTimeCount > maxDueTimes || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            return dueTimesByDependentJob[job.Job.Name] = null;
        IEnumerable<DateTimeOffset>? joined = null;
        foreach (var parent in schedule.Jobs)
        {
            if (GetDueTimes(FindEntry(parent)) is not { } runs)
                return dueTimesByDependentJob[job.Job.Name] = null;
            examinedDueTimeCount += runs.Length;
            joined =
                joined is null ? runs
                : schedule.Join == AfterJoin.All ? joined.Intersect(runs)
                : joined.Union(runs);
        }

        return dueTimesByDependentJob[job.Job.Name] = [.. joined!.Where(IsAllowed).Order()];

        bool IsAllowed(DateTimeOffset due) =>
            due >= job.RunnableFrom
            && !(due < job.Job.StartsAt || due >= job.Job.ExpiresAt)
            && job.Job.WhyExcluded(due) is null;
    }

    private DateTimeOffset[]? CollectDueTimesWithinLimit(IEnumerable<DateTimeOffset?> looks)
    {
        var found = looks.TakeWhile(_ => ++examinedDueTimeCount <= maxDueTimes).OfType<DateTimeOffset>().ToArray();
        return examinedDueTimeCount <= maxDueTimes ? found : null;
    }

    private HashSet<string> GetEligibleNodes(Target target)
    {
        var key =
            target.AllowedNodes is { } holders ? "\0" + string.Join('\n', holders)
            : target.Tags.IsEmpty ? ""
            : string.Join('\n', target.Tags);
        if (nodesByTarget.TryGetValue(key, out var known))
            return known;
        var working = input.Nodes.Where(node =>
            node is { Drain: null, Status: NodeStatus.Up or NodeStatus.Joining }
            && node.Roles.Contains(NodeRoles.Executor)
        );
        var eligible = working.Where(node => Targeting.Matches(target, node.Name, node.Tags));
        return nodesByTarget[key] = [.. eligible.Select(node => node.Name)];
    }
}
