using System.Runtime.CompilerServices;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;

namespace Dcron.Core.Changes;

/// <summary>Computes when and where jobs run in a period, assuming that every run succeeds. Equal schedules and targets share cached results.</summary>
/// <param name="most">The maximum total number of due times to examine.</param>
internal sealed class ForecastWindow(ForecastInput situation, DateTimeOffset after, DateTimeOffset through, int most)
{
    private readonly Dictionary<string, HashSet<string>> nodes = [];
    private readonly Dictionary<(Schedule, DateTimeOffset First, DateTimeOffset?, OnExcluded, string Calendars), DateTimeOffset[]?> timed = [];
    private readonly Dictionary<JobId, DateTimeOffset[]?> following = [];
    private int looked;

    /// <param name="Job">The definition, bound to its calendars.</param>
    /// <param name="From">The end of the job's pause or cooldown.</param>
    /// <param name="Nodes">The nodes that are eligible to run the job.</param>
    public sealed record ForecastEntry(JobDefinition Job, DateTimeOffset From, HashSet<string> Nodes);

    /// <summary>Null if the job does not exist.</summary>
    public ForecastEntry? Of(JobId name)
    {
        if (!situation.Jobs.TryGetValue(name, out var job)) return null;
        var from = job.Pause is null ? after : job.Pause.Until ?? DateTimeOffset.MaxValue;
        if (job.Definition.Cooldown > TimeSpan.Zero) from = Instants.Later(from, situation.Cooldowns.GetValueOrDefault(name));
        foreach (var rule in situation.Pauses.Rules)
            if (rule.Holds(job.Definition)) from = Instants.Later(from, rule.Until ?? DateTimeOffset.MaxValue);
        return new ForecastEntry(job.Definition.Bind(situation.Calendars), from, NodesFor(job.Definition.Demand));
    }

    /// <summary>The job's due times in order, or null if there are too many to count.</summary>
    public DateTimeOffset[]? Runs(ForecastEntry? job)
    {
        if (job is null || job.Nodes.Count == 0 || job.From > through) return [];
        return job.Job.Schedule is AfterSchedule parents ? Following(job, parents) : Timed(job.Job, Instants.Later(after, job.From.AddTicks(-1)));
    }

    private DateTimeOffset[]? Timed(JobDefinition job, DateTimeOffset since)
    {
        if (job.NextDue(since) is not { } first || first > through) return [];
        // The key includes the first due time because 'H' resolves differently for each job.
        var key = (job.Schedule, first, job.ExpiresAt, job.OnExcluded, string.Join(' ', job.Applied.Select(calendar => calendar.Name)));
        if (!timed.TryGetValue(key, out var runs)) timed[key] = runs = Counted(DueTimes.Looks(job, since, through));
        return runs;
    }

    private DateTimeOffset[]? Following(ForecastEntry job, AfterSchedule schedule)
    {
        // A draft may contain a dependency cycle, which is rejected only on save.
        if (!following.TryAdd(job.Job.Name, []) || schedule.On == AfterOn.Failure) return following[job.Job.Name];
        if (looked > most || !RuntimeHelpers.TryEnsureSufficientExecutionStack()) return following[job.Job.Name] = null;
        IEnumerable<DateTimeOffset>? joined = null;
        foreach (var parent in schedule.Jobs)
        {
            if (Runs(Of(parent)) is not { } runs) return following[job.Job.Name] = null;
            looked += runs.Length;
            joined = joined is null ? runs : schedule.Join == AfterJoin.All ? joined.Intersect(runs) : joined.Union(runs);
        }

        return following[job.Job.Name] = [.. joined!.Where(Counts).Order()];

        bool Counts(DateTimeOffset due) => due >= job.From && !(due < job.Job.StartsAt || due >= job.Job.ExpiresAt) && job.Job.WhyExcluded(due) is null;
    }

    private DateTimeOffset[]? Counted(IEnumerable<DateTimeOffset?> looks)
    {
        DateTimeOffset[] found = [.. looks.TakeWhile(_ => ++looked <= most).OfType<DateTimeOffset>()];
        return looked <= most ? found : null;
    }

    private HashSet<string> NodesFor(Target target)
    {
        var key = target.Among is { } holders ? "\0" + string.Join('\n', holders) : target.Tags.IsEmpty ? "" : string.Join('\n', target.Tags);
        if (nodes.TryGetValue(key, out var known)) return known;
        var working = situation.Nodes.Where(node => node is { Drain: null, Status: "up" or "joining" } && node.Roles.Contains(NodeRoles.Executor));
        return nodes[key] = [.. working.Where(node => Targeting.Matches(target, node.Name, node.Tags)).Select(node => node.Name)];
    }
}
