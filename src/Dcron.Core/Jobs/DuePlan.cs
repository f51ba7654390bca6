using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Jobs;

/// <summary>How many due times are to come in each step of a time, by the schedules as they are now.</summary>
/// <param name="Counts">One for each step.</param>
/// <param name="JobsLeftOut">So many jobs are not in it at all, since with them there would have been more than <see cref="MaxDueTimes"/> to look at.</param>
public sealed record DuePlan(ImmutableArray<int> Counts, int JobsLeftOut)
{
    /// <summary>Jobs that are due together all the time are looked at once.</summary>
    public const int MaxDueTimes = 1_000_000;

    // Of a job that calendars exclude day after day, in search of its first due time.
    private const int MaxStretches = 1000;

    /// <summary>Due times that a calendar excludes do not count, nor do those of jobs that are paused meanwhile.</summary>
    /// <param name="jobs">Under the calendars that apply to them; see <see cref="JobDefinition.Bind"/>.</param>
    /// <param name="from">Where the first step begins.</param>
    /// <param name="now">What was due by then is no plan any more.</param>
    /// <exception cref="OperationCanceledException">Nobody wants it any more.</exception>
    public static DuePlan Of(
        IEnumerable<(JobDefinition Job, Pause? Pause)> jobs, DateTimeOffset from, TimeSpan step, int steps, DateTimeOffset now, int most = MaxDueTimes, CancellationToken cancel = default)
    {
        var end = from + (step * steps);
        var together = new Dictionary<(Schedule, DateTimeOffset?, DateTimeOffset First), (JobDefinition Job, int Count)>();
        var firsts = new Dictionary<JobDefinition, DateTimeOffset?>(new SharedDueTimes.SameTimes());
        var counts = new int[steps];
        var ofOne = new List<int>();
        var (looked, leftOut) = (0, 0);
        foreach (var (job, pause) in jobs)
        {
            cancel.ThrowIfCancellationRequested();
            if (pause is { Until: null }) continue;
            var after = Instants.Later(Instants.Later(now, from.AddTicks(-1)), pause?.Until?.AddTicks(-1) ?? now);
            if (after >= end) continue;
            var isPlain = pause is null && job.Applied.IsEmpty;
            if (!isPlain || !firsts.TryGetValue(job, out var found))
            {
                found = DueTimes.Looks(job, after, end.AddTicks(-1)).Take(MaxStretches).FirstOrDefault(due => due is not null);
                if (isPlain) firsts[job] = found;
            }

            if (found is not { } first) continue;
            if (!job.Applied.IsEmpty)
            {
                Count(job, first, 1);
                continue;
            }

            // The same text in the same zone: they part only where 'H' means another time for each, and then already here.
            var key = (job.Schedule, job.ExpiresAt, first);
            together[key] = (job, together.TryGetValue(key, out var others) ? others.Count + 1 : 1);
        }

        foreach (var (key, (job, count)) in together) Count(job, key.First, count);
        return new DuePlan([.. counts], leftOut);

        void Count(JobDefinition job, DateTimeOffset first, int jobsAlike)
        {
            // A job is in it with all of its due times or with none: a part would look like the end of its schedule.
            ofOne.Clear();
            foreach (var look in DueTimes.Looks(job, first.AddTicks(-1), end.AddTicks(-1)))
            {
                cancel.ThrowIfCancellationRequested();
                if (looked++ >= most)
                {
                    leftOut += jobsAlike;
                    return;
                }

                if (look is { } due) ofOne.Add((int)((due - from).Ticks / step.Ticks));
            }

            foreach (var index in ofOne) counts[index] += jobsAlike;
        }
    }

    /// <summary>Which jobs are due after now, from one instant and before another: each once, the earliest first.</summary>
    public static ImmutableArray<JobDue> JobsDue(
        IEnumerable<(JobDefinition Job, Pause? Pause)> jobs, DateTimeOffset from, DateTimeOffset to, DateTimeOffset now, int most, CancellationToken cancel = default)
    {
        var found = new List<JobDue>();
        foreach (var (job, pause) in jobs)
        {
            cancel.ThrowIfCancellationRequested();
            if (pause is { Until: null }) continue;
            var after = Instants.Later(Instants.Later(now, from.AddTicks(-1)), pause?.Until?.AddTicks(-1) ?? now);
            var due = DueTimes.Looks(job, after, to.AddTicks(-1)).Take(MaxStretches).OfType<DateTimeOffset>().Take(JobDue.MaxTimes).ToList();
            if (due.Count > 0) found.Add(new JobDue(job.Name, due[0], due.Count));
        }

        return [.. found.OrderBy(d => d.First).ThenBy(d => d.Job).Take(most)];
    }
}

/// <summary>A job that is due within some time.</summary>
/// <param name="Times">How often, counted up to <see cref="MaxTimes"/>.</param>
public sealed record JobDue(JobId Job, DateTimeOffset First, int Times)
{
    public const int MaxTimes = 100;
}
