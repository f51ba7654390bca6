using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Changes;

/// <summary>Predicts how a change affects the next day's runs, by comparing each job before and after it.</summary>
public sealed class Forecast
{
    public static readonly TimeSpan Span = TimeSpan.FromDays(1);

    private readonly SortedDictionary<ImpactKind, List<(ImpactedJob Job, double Runs)>> found = [];
    private readonly Dictionary<(DateTimeOffset[], DateTimeOffset[]), (DateTimeOffset[] Gone, DateTimeOffset[] New)> differences = [];
    private readonly Dictionary<(HashSet<string>, HashSet<string>), int> lostNodes = [];
    private readonly DateTimeOffset now;
    private readonly ForecastWindow before;
    private readonly ForecastWindow after;

    private Forecast(ForecastInput present, ForecastInput wanted, DateTimeOffset now, int most) =>
        (this.now, before, after) = (now, new ForecastWindow(present, now, now + Span, most), new ForecastWindow(wanted, now, now + Span, most));

    /// <summary>Returns the impacts, most severe first. Empty if no runs change.</summary>
    /// <param name="most">The maximum number of due times to examine, applied separately before and after the change.</param>
    /// <exception cref="OperationCanceledException">The caller cancelled the forecast.</exception>
    public static ImmutableArray<Impact> Of(
        ForecastInput present, Proposal proposal, DateTimeOffset now, int most = DuePlan.MaxDueTimes, CancellationToken cancel = default)
    {
        var wanted = present.After(proposal.Steps);
        var forecast = new Forecast(present, wanted, now, most);
        var followers = wanted.Jobs
            .SelectMany(job => (job.Value.Definition.Schedule as AfterSchedule)?.Jobs ?? [], (job, parent) => (Parent: parent, Follower: job.Key))
            .ToLookup(link => link.Parent, link => link.Follower);
        var touched = present.Jobs.Keys.Union(wanted.Jobs.Keys).Where(forecast.IsTouched).ToHashSet();
        for (var open = new Queue<JobId>(touched); open.TryDequeue(out var job);)
        {
            cancel.ThrowIfCancellationRequested();
            forecast.Compare(job);
            foreach (var follower in followers[job].Where(touched.Add)) open.Enqueue(follower);
        }

        return
        [
            .. forecast.found.Select(kind => new Impact(
                kind.Key,
                kind.Value.Count,
                (long)Math.Ceiling(Math.Round(kind.Value.Sum(one => one.Runs), 3)),
                [.. kind.Value.Select(one => one.Job).OrderBy(job => job.Name).Take(Impact.MaxNamed)])),
        ];
    }

    private bool IsTouched(JobId job)
    {
        if (before.Of(job) is not { } current || after.Of(job) is not { } proposed) return true;
        if (current.From != proposed.From || current.Nodes.Count != proposed.Nodes.Count) return true;
        if (!current.Job.Applied.SequenceEqual(proposed.Job.Applied)) return true;

        return !ReferenceEquals(current.Job, proposed.Job) && !current.Job.Equals(proposed.Job);
    }

    private void Compare(JobId job)
    {
        var (was, will) = (before.Of(job), after.Of(job));
        var (old, runs) = (before.Runs(was), after.Runs(will));
        if (was?.Nodes.Count > 0 && will?.Nodes.Count == 0) Note(ImpactKind.LosesNode, old?.Length ?? 0, new(job, First(old), null));
        else if (was?.Nodes.Count == 0 && will?.Nodes.Count > 0) Note(ImpactKind.GainsNode, runs?.Length ?? 0, new(job, null, First(runs)));
        else if (old is null || runs is null) Note(ImpactKind.Uncounted, 0, new(job, null, null));
        else if (old.Length + runs.Length > 0) Compare(job, was, will, old, runs);
        else if (Next(was) != Next(will)) Note(ImpactKind.Later, 0, new(job, Next(was), Next(will)));
    }

    private void Compare(JobId job, ForecastWindow.ForecastEntry? was, ForecastWindow.ForecastEntry? will, DateTimeOffset[] old, DateTimeOffset[] runs)
    {
        if (!differences.TryGetValue((old, runs), out var times)) differences[(old, runs)] = times = ([.. old.Except(runs)], [.. runs.Except(old)]);
        var moved = Math.Min(times.Gone.Length, times.New.Length);
        if (times.Gone.Length > moved) Note(ImpactKind.Dropped, times.Gone.Length - moved, new(job, times.Gone[moved], null));
        if (times.New.Length > moved) Note(ImpactKind.Added, times.New.Length - moved, new(job, null, times.New[moved]));
        if (was is null || will is null) return;

        if (!was.Job.Schedule.Equals(will.Job.Schedule))
        {
            if (Echo(was.Job, will.Job, First(runs)) is { } last) Note(ImpactKind.Repeated, 1, new(job, last, runs[0]));
            if (Echo(will.Job, was.Job, First(old)) is not null) Note(ImpactKind.Missed, 1, new(job, old[0], Next(will)));
        }

        var staying = Math.Min(old.Length, runs.Length);
        if (staying == 0) return;
        var isJitterChanged = was.Job.Jitter != will.Job.Jitter || was.Job.HasNodeOffsets != will.Job.HasNodeOffsets;
        if (isJitterChanged) Note(ImpactKind.Moved, staying, new(job, was.Job.StartOf(old[0]), will.Job.StartOf(runs[0])));
        else if (moved > 0) Note(ImpactKind.Moved, moved, new(job, times.Gone[0], times.New[0]));
        if (!JobFields.AlteringRuns.AreEqual(was.Job, will.Job)) Note(ImpactKind.Altered, runs.Length, new(job, null, runs[0]));
        ComparePlaces(new ImpactedJob(job, null, null), was, will, staying);
    }

    private void ComparePlaces(ImpactedJob job, ForecastWindow.ForecastEntry was, ForecastWindow.ForecastEntry will, int runs)
    {
        if (!lostNodes.TryGetValue((was.Nodes, will.Nodes), out var lost)) lostNodes[(was.Nodes, will.Nodes)] = lost = was.Nodes.Except(will.Nodes).Count();
        var gained = will.Nodes.Count - was.Nodes.Count + lost;
        // Estimate the share of runs that move. Nodes are chosen shortly before the start, with equal probability.
        var share = Math.Min(1, Used(was) * Math.Max((double)lost / was.Nodes.Count, (double)gained / will.Nodes.Count));
        if (Used(will) != Used(was)) Note(Used(will) < Used(was) ? ImpactKind.FewerNodes : ImpactKind.MoreNodes, runs, job);
        else if (share > 0) Note(ImpactKind.OtherNode, runs * share, job);

        static int Used(ForecastWindow.ForecastEntry one) => Math.Min(one.Job.Target.Nodes ?? int.MaxValue, one.Nodes.Count);
    }

    // Returns one schedule's last due time if the other's next is close enough to be the same run, such as 02:00 and 02:30 at 02:10.
    private DateTimeOffset? Echo(JobDefinition one, JobDefinition other, DateTimeOffset? coming) =>
        coming is { } next && DueTimes.Latest(one, now - Span, now, 1) is [var last]
        && 2 * (next - last) < one.NextDue(last) - last && 2 * (next - last) < other.NextDue(next) - next
            ? last
            : null;

    private DateTimeOffset? Next(ForecastWindow.ForecastEntry? job) =>
        job is null || job.From == DateTimeOffset.MaxValue ? null : First(DueTimes.Coming(job.Job, Instants.Later(now, job.From.AddTicks(-1)), 1).Run);

    private void Note(ImpactKind kind, double runs, ImpactedJob job)
    {
        if (!found.TryGetValue(kind, out var jobs)) found[kind] = jobs = [];
        jobs.Add((job, runs));
    }

    private static DateTimeOffset? First(IReadOnlyList<DateTimeOffset>? times) => times is [var first, ..] ? first : null;
}
