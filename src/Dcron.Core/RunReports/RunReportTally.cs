using Dcron.Core.Definitions;
using Dcron.Core.History;

namespace Dcron.Core.RunReports;

/// <summary>Counts the due times in a window, and collects those that the report describes individually.</summary>
public sealed class RunReportTally
{
    private const int MaxSteps = 64;

    // An execution that is running or waiting is described individually only after this long.
    private static readonly TimeSpan LongOpenThreshold = TimeSpan.FromMinutes(15);
    private static readonly int[] StepMinutes = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440];

    private readonly RunReportQuestion question;
    private readonly DateTimeOffset now;
    private readonly long stepTicks;

    public RunReportTally(RunReportQuestion question, DateTimeOffset now)
    {
        this.question = question;
        this.now = now;
        var from = question.Window.From;
        var length = question.Window.To - question.Window.From;
        stepTicks =
            TimeSpan.TicksPerMinute
            * StepMinutes.FirstOrDefault(minutes => length.TotalMinutes <= minutes * MaxSteps, 7 * 1440);
        // Buckets are aligned to round times in the report's time zone.
        var first = from.AddTicks(-(TimeZoneInfo.ConvertTime(from, question.Window.Zone).Ticks % stepTicks));
        var count = 1 + (int)(Math.Max(0, (question.Window.Through - first).Ticks) / stepTicks);
        Steps =
        [
            .. Enumerable
                .Range(0, count)
                .Select(i => new RunReportStep(first.AddTicks(i * stepTicks), new RunReportCounts())),
        ];
    }

    public RunReportCounts Counts { get; } = new();

    public ImmutableArray<RunReportStep> Steps { get; }

    /// <summary>Includes jobs outside the query, because they may have blocked a job within it.</summary>
    public List<DueFate> Notable { get; } = [];

    public SortedSet<JobId> Trimmed { get; } = [];

    public SortedSet<JobId> UnreadJobs { get; } = [];

    /// <param name="dueTimes">In Unix seconds, ascending.</param>
    internal void AddSuccesses(JobDefinition job, ReadOnlySpan<long> dueTimes)
    {
        if (question.Covers(job))
            Count(dueTimes, Fate.Ran);
    }

    /// <inheritdoc cref="AddSuccesses"/>
    internal void AddTrimmed(JobDefinition job, ReadOnlySpan<long> dueTimes)
    {
        if (dueTimes.IsEmpty || !question.Covers(job))
            return;
        Count(dueTimes, Fate.Unknown);
        Trimmed.Add(job.Name);
    }

    public void Add(JobDefinition job, IEnumerable<DueFate> dueTimes)
    {
        var covered = question.Covers(job);
        foreach (var due in dueTimes.Where(due => due.Due >= question.Window.From && due.Due < question.Window.To))
        {
            if (covered)
                Count(due.Due, due.Fate);
            if (covered && due.Entry.Outcome == DueTimeOutcome.Trimmed)
                Trimmed.Add(job.Name);
            if (IsNotable(job, due))
                Notable.Add(due);
        }
    }

    // With per-node offsets, the last node may start up to the jitter later than the first.
    private static TimeSpan GetLongOpenThreshold(JobDefinition job) =>
        job.HasNodeOffsets ? LongOpenThreshold + job.Jitter : LongOpenThreshold;

    internal bool IsNotable(JobDefinition job, DueFate due) =>
        due.Fate switch
        {
            Fate.Ran => due.IsRerun,
            Fate.Open => due.IsRerun
                || now - (due.Entry.StartedAt ?? Instants.Latest(due.Entry.DecidedAt, job.GetPlannedStart(due.Due)))
                    > GetLongOpenThreshold(job),
            Fate.LeftOut => !StoredReason.IsDependency(due.Entry.Reason) && !StoredReason.IsCooldown(due.Entry.Reason),
            _ => due.Entry.Outcome != DueTimeOutcome.Trimmed,
        };

    private void Count(ReadOnlySpan<long> dueTimes, Fate fate)
    {
        Counts.Add(fate, dueTimes.Length);
        var first = Steps[0].From.ToUnixTimeSeconds();
        var seconds = stepTicks / TimeSpan.TicksPerSecond;
        for (int from = 0, to = 0; from < dueTimes.Length; from = to)
        {
            var number = (dueTimes[from] - first) / seconds;
            while (to < dueTimes.Length && dueTimes[to] < first + ((number + 1) * seconds))
                to++;
            Steps[(int)number].Counts.Add(fate, to - from);
        }
    }

    private void Count(DateTimeOffset due, Fate fate)
    {
        Counts.Add(fate);
        Steps[(int)((due - Steps[0].From).Ticks / stepTicks)].Counts.Add(fate);
    }
}
