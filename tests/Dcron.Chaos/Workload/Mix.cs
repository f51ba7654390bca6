namespace Dcron.Chaos.Workload;

/// <summary>Generates the jobs of a run. Each job type has a weight and derives its parameters from the seed. Add new
/// job types here, and their rules in the Checker directory.</summary>
internal static class Mix
{
    public const int Teams = 6;

    private static readonly string[] Misfires = ["skip", "latest", "all"];

    // The shares are relative weights. 300 jobs produce about 25 launches per second.
    private static readonly (int Share, Func<Random, IReadOnlyList<ChaosJob>> Make)[] Kinds =
    [
        (2, SingleJob(EverySecond)),
        (8, SingleJob(EveryFewSeconds)),
        (32, SingleJob(Minutely)),
        (10, SingleJob(SkippingOverlap)),
        (5, SingleJob(Retrying)),
        (5, SingleJob(Rerunning)),
        (5, SingleJob(OnTwoNodes)),
        (3, SingleJob(OnAllNodes)),
        (2, SingleJob(OnIndependentNodes)),
        (1, SingleJob(Rolling)),
        (4, SingleJob(InOneZone)),
        (3, SingleJob(TimingOut)),
        (6, SingleJob(LongRunning)),
        (5, SingleJob(Manual)),
        (5, SingleJob(Queueing)),
        (5, SingleJob(Replacing)),
        (5, SingleJob(Excluded)),
        (5, SingleJob(Jittered)),
        (5, SingleJob(Limited)),
        (5, SingleJob(WithPlacementStrategy)),
        (3, SingleJob(Pinned)),
        (4, SingleJob(RetryingElsewhere)),
        (2, Families.Chain),
        (2, Families.JoinAll),
        (2, Families.JoinAny),
        (2, Families.ByOutcome),
        (3, Families.LongRunning),
    ];

    public static IReadOnlyList<ChaosJob> Generate(int count, int seed)
    {
        var random = new Random(seed);
        var sum = Kinds.Sum(k => k.Share);
        var jobs = new List<ChaosJob>(count);
        for (var i = 0; jobs.Count < count; i++)
        {
            // Job types are picked with a low-discrepancy (golden ratio) sequence instead of at random, so that even a
            // small workload is varied.
            var place = (int)((i + 0.5) * sum * 0.618034 % sum);
            var kind = 0;
            while (place >= Kinds[kind].Share)
                place -= Kinds[kind++].Share;
            foreach (var job in Kinds[kind].Make(random))
                jobs.Add(WithNumber(job, i) with { Misfire = Misfires[random.Next(Misfires.Length)] });
        }

        // A workflow that does not fit loses its last jobs, which have no dependents.
        return jobs.GetRange(0, count);
    }

    /// <summary>Creates a schedule with one of the periods and a random offset.</summary>
    internal static PeriodicSchedule CreateRandomSchedule(Random random, params int[] periods)
    {
        var period = periods[random.Next(periods.Length)];
        return new PeriodicSchedule(period, random.Next(period));
    }

    private static Func<Random, IReadOnlyList<ChaosJob>> SingleJob(Func<Random, ChaosJob> make) =>
        random => [make(random)];

    private static ChaosJob WithNumber(ChaosJob job, int number) =>
        job with
        {
            Name = $"{job.Name}-{number}",
            Team = $"t{number % Teams}",
            After = job.After is { } after
                ? after with
                {
                    First = $"{after.First}-{number}",
                    Second = after.Second is null ? null : $"{after.Second}-{number}",
                }
                : null,
        };

    private static ChaosJob EverySecond(Random random) =>
        new()
        {
            Name = "second",
            Schedule = new PeriodicSchedule(1, 0),
            WorkDuration = RandomShortDuration(random),
        };

    private static ChaosJob EveryFewSeconds(Random random) =>
        new()
        {
            Name = "often",
            Schedule = CreateRandomSchedule(random, 5, 10, 15),
            WorkDuration = RandomShortDuration(random),
        };

    // A third are due at the start of the minute, to create a burst.
    private static ChaosJob Minutely(Random random) =>
        new()
        {
            Name = "minutely",
            Schedule = random.Next(3) == 0 ? new PeriodicSchedule(60, 0) : CreateRandomSchedule(random, 20, 30, 60),
            WorkDuration = RandomShortDuration(random),
        };

    private static ChaosJob SkippingOverlap(Random random) =>
        new()
        {
            Name = "skipping",
            Schedule = CreateRandomSchedule(random, 2, 5, 10),
            Overlap = "skip",
            WorkDuration = TimeSpan.FromSeconds(random.Next(1, 13)),
        };

    private static ChaosJob Retrying(Random random) =>
        new()
        {
            Name = "retrying",
            Schedule = CreateRandomSchedule(random, 10, 20, 30),
            Attempts = random.Next(2, 4),
            ExitBehavior = random.Next(3) == 0 ? ExitBehavior.Fails : ExitBehavior.FailsFirst,
        };

    private static ChaosJob Rerunning(Random random) =>
        new()
        {
            Name = "rerunning",
            Schedule = CreateRandomSchedule(random, 5, 10, 20),
            RerunsWhenLost = true,
            WorkDuration = TimeSpan.FromSeconds(random.Next(0, 8)),
        };

    private static ChaosJob OnTwoNodes(Random random) =>
        new()
        {
            Name = "two",
            Schedule = CreateRandomSchedule(random, 10, 20),
            Nodes = 2,
            WorkDuration = RandomShortDuration(random),
        };

    private static ChaosJob OnAllNodes(Random random) =>
        new()
        {
            Name = "all",
            Schedule = CreateRandomSchedule(random, 20, 30, 60),
            Nodes = null,
            Attempts = random.Next(1, 3),
            ExitBehavior = random.Next(2) == 0 ? ExitBehavior.FailsFirst : ExitBehavior.Succeeds,
        };

    private static ChaosJob OnIndependentNodes(Random random) =>
        OnAllNodes(random) with
        {
            Name = "independent",
            HasIndependentNodes = true,
            Overlap = random.Next(2) == 0 ? "skip" : "queue",
            WorkDuration = RandomShortDuration(random),
        };

    private static ChaosJob Rolling(Random random) =>
        OnAllNodes(random) with
        {
            Name = "rolling",
            Pool = Pool.Narrow,
            Priority = 2,
            Overlap = "skip",
        };

    private static ChaosJob InOneZone(Random random) =>
        new()
        {
            Name = "zone",
            Schedule = CreateRandomSchedule(random, 5, 10),
            Zone = random.Next(2) == 0 ? "a" : "b",
            WorkDuration = RandomShortDuration(random),
        };

    private static ChaosJob TimingOut(Random random) =>
        new()
        {
            Name = "slow",
            Schedule = CreateRandomSchedule(random, 20, 30),
            Timeout = TimeSpan.FromSeconds(random.Next(1, 4)),
            WorkDuration = TimeSpan.FromSeconds(15),
            Attempts = random.Next(1, 3),
        };

    private static ChaosJob LongRunning(Random random) =>
        new()
        {
            Name = "long",
            Schedule = CreateRandomSchedule(random, 30, 60),
            WorkDuration = TimeSpan.FromSeconds(random.Next(5, 21)),
        };

    private static ChaosJob Manual(Random random) =>
        new() { Name = "hand", WorkDuration = TimeSpan.FromSeconds(random.Next(0, 5)) };

    // Creates a job with the queue overlap policy. Its runs usually finish before the next due time, so the backlog
    // from an outage drains.
    private static ChaosJob Queueing(Random random)
    {
        var beat = CreateRandomSchedule(random, 5, 10);
        return new()
        {
            Name = "queueing",
            Schedule = beat,
            Overlap = "queue",
            WorkDuration = TimeSpan.FromSeconds(random.Next(1, beat.Period * 7 / 10 + 1)),
        };
    }

    private static ChaosJob Replacing(Random random) =>
        new()
        {
            Name = "replacing",
            Schedule = CreateRandomSchedule(random, 5, 10),
            Overlap = "replace",
            WorkDuration = TimeSpan.FromSeconds(random.Next(1, 13)),
        };

    private static ChaosJob Excluded(Random random) =>
        new()
        {
            Name = "excluded",
            Schedule = CreateRandomSchedule(random, 5, 10, 15),
            Exclusion = Exclusion.All[random.Next(Exclusion.All.Length)],
            WorkDuration = RandomShortDuration(random),
        };

    private static ChaosJob Jittered(Random random) =>
        new()
        {
            Name = "jittered",
            Schedule = CreateRandomSchedule(random, 10, 20, 30),
            Jitter = TimeSpan.FromSeconds(random.Next(2, 16)),
            WorkDuration = RandomShortDuration(random),
        };

    private static ChaosJob Limited(Random random) =>
        new()
        {
            Name = "limited",
            Schedule = CreateRandomSchedule(random, 10),
            Pool = Pool.Narrow,
            Priority = random.Next(-2, 3),
            Overlap = random.Next(4) == 0 ? "allow" : "skip",
            WorkDuration = TimeSpan.FromSeconds(random.Next(2, 5)),
        };

    private static ChaosJob WithPlacementStrategy(Random random) =>
        new()
        {
            Name = "placed",
            Schedule = CreateRandomSchedule(random, 5, 10),
            Placement = random.Next(2) == 0 ? "round-robin" : "least-running",
            Nodes = random.Next(1, 3),
            WorkDuration = RandomShortDuration(random),
        };

    private static ChaosJob Pinned(Random random) =>
        new()
        {
            Name = "pinned",
            Schedule = CreateRandomSchedule(random, 10, 20),
            Host = $"e{random.Next(1, 6)}",
            WaitForNode = TimeSpan.FromSeconds(random.Next(0, 31)),
            WorkDuration = RandomShortDuration(random),
        };

    private static ChaosJob RetryingElsewhere(Random random) =>
        new()
        {
            Name = "elsewhere",
            Schedule = CreateRandomSchedule(random, 10, 20),
            Attempts = 3,
            RetriesElsewhere = true,
            Overlap = random.Next(2) == 0 ? "allow" : "skip",
            ExitBehavior = random.Next(2) == 0 ? ExitBehavior.FailsOften : ExitBehavior.FailsFirst,
        };

    private static TimeSpan RandomShortDuration(Random random) =>
        TimeSpan.FromMilliseconds(
            random.Next(3) switch
            {
                0 => 0,
                1 => 200,
                _ => random.Next(500, 3000),
            }
        );
}
