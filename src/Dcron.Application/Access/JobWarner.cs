using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Application.Access;

/// <summary>Finds what <see cref="JobWarnings"/> say of jobs, by the nodes and jobs that this node knows. One for all faces of a node.</summary>
/// <param name="all">An administrator may have given the caller's job a parent that the caller does not see.</param>
public sealed class JobWarner(IDcronClient client, IJobProjection jobs, [FromKeyedServices(Unguarded.Key)] IJobProjection all, TimeProvider clock)
{
    // Lists are read far more often than nodes come and go.
    private static readonly TimeSpan KeepNodes = TimeSpan.FromSeconds(2);

    // While another scheduler takes over nobody may answer, and lists are there all the same.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private volatile Known nodes = new([], DateTimeOffset.MinValue);

    /// <summary>Of one job, which may have been saved a moment ago: a parent that this node has not heard of yet is asked for.</summary>
    public async Task<ImmutableArray<string>> WarnAsync(JobDefinition job, CancellationToken cancel)
    {
        if (job.Crontab is not null) return jobs.Current.Find(job.Name) is { } watched ? (await ReadStoredAsync(cancel))(watched) : [];
        var parents = job.Schedule is AfterSchedule after ? await Task.WhenAll(after.Jobs.Select(parent => client.FindJobAsync(parent, cancel))) : [];
        var known = await NodesAsync(cancel);
        var warnings = JobWarnings.Of(job.Demand, job.Schedule, known, Exists).AddRange(JobWarnings.OfOldExecutors(job, known));
        return [.. warnings, .. WarnIfPassed(job.Name, job.Schedule), .. SecretReferences.Warnings(job.Work), .. HealthOf(jobs.Current.Find(job.Name))];

        // Only the stored job's parents count, so that a preview cannot probe for the names of hidden jobs.
        bool Exists(JobId name) => parents.Any(parent => parent?.Definition.Name == name)
            || (jobs.Current.Find(job.Name)?.Definition.Schedule is AfterSchedule stored && stored.Jobs.Contains(name) && IsHidden(name));

        bool IsHidden(JobId name) => jobs.Current.Find(name) is null && all.Current.Find(name) is not null;
    }

    /// <summary>Of many stored or accepted jobs, by the latest picture; to be asked once for all of them.</summary>
    /// <param name="exists">What the caller knows better of which jobs there are; null, or for one job null: nothing.</param>
    public async Task<Func<Target, Schedule, ImmutableArray<string>>> ReadAsync(CancellationToken cancel, Func<JobId, bool?>? exists = null)
    {
        var (known, picture) = (await NodesAsync(cancel), all.Current);
        return (target, schedule) => JobWarnings.Of(target, schedule, known, parent => exists?.Invoke(parent) ?? picture.Find(parent) is not null);
    }

    /// <summary>All warnings of stored jobs; to be asked once for a whole list.</summary>
    public async Task<Func<JobView, ImmutableArray<string>>> ReadStoredAsync(CancellationToken cancel)
    {
        var (warn, known) = (await ReadAsync(cancel), await NodesAsync(cancel));
        var availability = new NodeAvailability(known, clock.GetUtcNow());
        return view =>
        {
            var job = view.Definition;
            var warnings = job.Crontab is null ? warn(job.Demand, job.Schedule) : JobWarnings.OfWatched(view, availability);
            warnings = warnings.AddRange(JobWarnings.OfOldExecutors(job, known)).AddRange(WarnIfPassed(job.Name, job.Schedule));
            return [.. warnings, .. SecretReferences.Warnings(job.Work), .. HealthOf(view)];
        };
    }

    /// <summary>To be asked once for a whole list.</summary>
    public async Task<JobBlockers> ReadBlockersAsync(CancellationToken cancel) => BlockersOf(await NodesAsync(cancel));

    /// <summary>For a caller that cannot wait: it uses the nodes that were read last, and reads them again for the next call.</summary>
    public JobBlockers LatestBlockers()
    {
        _ = NodesAsync(CancellationToken.None);
        return BlockersOf(nodes.All);
    }

    public JobBlockers BlockersOf(ImmutableArray<NodeView> known)
    {
        var picture = all.Current;
        return new JobBlockers(known, parent => picture.Find(parent) is not null, clock.GetUtcNow());
    }

    /// <summary>Of a one-off job whose time had passed when it was saved.</summary>
    public ImmutableArray<string> WarnIfPassed(JobId job, Schedule schedule) =>
        schedule is OnceSchedule ? OneOffs.Warnings(schedule, jobs.Current.Find(job), clock.GetUtcNow()) : [];

    // A list shows a failed run as the last outcome, and a pause or quarantine as the state.
    private static IEnumerable<string> HealthOf(JobView? job) =>
        job is { Pause: null, Fault: null } && JobFindings.Of(job, null) is { Finding: { Code: not ("failed" or "lost" or "no-node") } finding }
            ? [$"health: {finding.Cause}"]
            : [];

    private async Task<ImmutableArray<NodeView>> NodesAsync(CancellationToken cancel)
    {
        var (before, now) = (nodes, clock.GetUtcNow());
        if (now - before.At < KeepNodes && now >= before.At) return before.All;
        try
        {
            nodes = new Known(await client.ListNodesAsync(cancel).WaitAsync(Patience, clock, cancel), now);
        }
        catch (Exception e) when (e is SchedulerUnavailableException or TimeoutException)
        {
            nodes = before with { At = now };
        }

        return nodes.All;
    }

    private sealed record Known(ImmutableArray<NodeView> All, DateTimeOffset At);
}
