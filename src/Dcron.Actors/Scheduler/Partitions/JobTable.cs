using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>The jobs of one partition, by name and in order of name.</summary>
internal sealed class JobTable
{
    private readonly Dictionary<JobId, JobState> jobs = [];

    // Of these, what stands among the jobs has no executions and is out of date.
    private readonly Dictionary<JobId, SteadyJob> steady = [];
    private JobId[]? ordered;

    public int Count => jobs.Count;

    /// <summary>Under these are all jobs that are set from here on.</summary>
    public CalendarCatalogue Calendars { get; set; } = CalendarCatalogue.Empty;

    /// <summary>Makes the state of each steady job: where thousands are, <see cref="Unsteady"/> or <see cref="On"/> cost far less.</summary>
    public IEnumerable<JobState> All => jobs.Values.Select(Present);

    /// <summary>Among them are all that are paused, deleted or revoking.</summary>
    public IEnumerable<JobState> Unsteady => jobs.Values.Where(job => !steady.ContainsKey(job.Name));

    public IReadOnlyCollection<JobId> Steady => steady.Keys;

    /// <summary>Those with an attempt on this process that is not over.</summary>
    public IEnumerable<JobState> On(Incarnation on) => jobs.Values.Where(job => FindSteady(job.Name)?.IsOn(on) ?? IsOn(job, on)).Select(Present);

    /// <summary>Jobs with open executions, except steady ones that had nothing due by this instant: making their state costs too much.</summary>
    public IEnumerable<JobState> OpenSince(DateTimeOffset instant) =>
        jobs.Values.Where(job => !job.Open.IsEmpty).Concat(steady.Values.Where(job => job.WasDueBy(instant)).Select(job => job.State));

    /// <summary>All jobs, except the steady ones that are armed in this time and in no other: making their state costs too much.</summary>
    public IEnumerable<JobState> NotOnTime(DateTimeOffset from, DateTimeOffset through) =>
        Unsteady.Concat(steady.Values.Where(job => !job.IsArmedWithin(from, through) || job.Before.Definition.Crontab is not null).Select(job => job.State));

    /// <summary>The process of each attempt that is open.</summary>
    public IEnumerable<(JobId Job, Incarnation On)> Placements =>
        jobs.Values.Where(job => !job.Open.IsEmpty).SelectMany(job => job.Open.SelectMany(open => open.Attempts), (job, attempt) => (job.Name, attempt.On))
            .Concat(steady.SelectMany(job => job.Value.Processes, (job, on) => (job.Key, on)));

    public JobState? Find(JobId id) => FindSteady(id)?.State ?? jobs.GetValueOrDefault(id);

    public SteadyJob? FindSteady(JobId id) => steady.TryGetValue(id, out var job) ? job : null;

    /// <summary>The job as a steady one, which it stays until the rules change it; null: it cannot be.</summary>
    public SteadyJob? MakeSteady(JobId id, PlanningContext context)
    {
        if (FindSteady(id) is { } known) return known;
        if (!jobs.TryGetValue(id, out var job) || SteadyJob.Of(job, context) is not { } made) return null;
        jobs[id] = made.Before;
        return steady[id] = made;
    }

    /// <summary>For a change of the context that a steady job would not notice.</summary>
    public void LeaveFastPath(JobId id)
    {
        if (steady.Remove(id, out var job)) jobs[id] = job.State;
    }

    public void Set(JobId id, JobState? state)
    {
        state = state?.Bind(Calendars);
        if (FindSteady(id)?.Is(state) == true) return;
        steady.Remove(id);
        if (state is null)
        {
            if (jobs.Remove(id)) ordered = null;
            return;
        }

        if (!jobs.ContainsKey(id)) ordered = null;
        jobs[id] = state;
    }

    /// <summary>For recovery, where nothing is decided.</summary>
    public void BindAll()
    {
        foreach (var job in jobs.Values.ToList()) jobs[job.Name] = job.Bind(Calendars);
    }

    /// <summary>For recovery, where events are applied one by one.</summary>
    public void Apply(JobEvent e) => Set(e.Job, JobState.Apply(Find(e.Job), e));

    /// <summary>Jobs in order of name after <paramref name="after"/>, at most one more than <paramref name="limit"/>, so that the caller sees whether there are more.</summary>
    public IEnumerable<JobState> After(JobId? after, int limit)
    {
        ordered ??= [.. jobs.Keys.Order()];
        var start = 0;
        if (after is { } id)
        {
            start = Array.BinarySearch(ordered, id);
            start = start < 0 ? ~start : start + 1;
        }

        return ordered.Skip(start).Select(name => Find(name)!).Where(j => !j.Deleted).Take(limit + 1);
    }

    public ImmutableArray<JobState> Snapshot() => [.. All];

    public int CountOpen() => jobs.Values.Sum(job => job.Open.Length) + steady.Values.Sum(job => job.Armed);

    private JobState Present(JobState job) => FindSteady(job.Name)?.State ?? job;

    public static bool IsOn(JobState job, Incarnation on)
    {
        foreach (var open in job.Open)
            foreach (var attempt in open.Attempts)
                if (attempt.On == on && !attempt.IsOver) return true;
        return false;
    }
}
