namespace Dcron.Chaos.Workload;

/// <summary>Generates workflows: groups of jobs with dependencies. Upstream jobs come first.</summary>
internal static class Families
{
    /// <summary>Three jobs in sequence.</summary>
    public static IReadOnlyList<ChaosJob> Chain(Random random) =>
        [
            CreateUpstreamJob(random, "chain-a", Mix.CreateRandomSchedule(random, 15, 20), ExitBehavior.Succeeds),
            CreateDependentJob(random, "chain-b", new After("chain-a")) with
            {
                HasDependents = true,
            },
            CreateDependentJob(random, "chain-c", new After("chain-b")),
        ];

    /// <summary>A job that runs after both of two upstream jobs.</summary>
    public static IReadOnlyList<ChaosJob> JoinAll(Random random)
    {
        var beat = Mix.CreateRandomSchedule(random, 20, 30);
        return
        [
            CreateUpstreamJob(random, "join-a", beat, ExitBehavior.Succeeds),
            CreateUpstreamJob(random, "join-b", beat, ExitBehavior.FailsOften) with
            {
                Attempts = random.Next(1, 3),
            },
            CreateDependentJob(
                random,
                "join-c",
                new After("join-a", "join-b", random.Next(2) == 0 ? "success" : "done")
            ),
        ];
    }

    /// <summary>A job that runs after the first of two upstream jobs succeeds.</summary>
    public static IReadOnlyList<ChaosJob> JoinAny(Random random)
    {
        var beat = Mix.CreateRandomSchedule(random, 20, 30);
        return
        [
            CreateUpstreamJob(random, "any-a", beat, ExitBehavior.FailsOften),
            CreateUpstreamJob(random, "any-b", beat, ExitBehavior.FailsOften),
            CreateDependentJob(random, "any-c", new After("any-a", "any-b", All: false)),
        ];
    }

    /// <summary>One dependent job for each upstream condition: success, failure and done.</summary>
    public static IReadOnlyList<ChaosJob> ByOutcome(Random random) =>
        [
            CreateUpstreamJob(random, "end-a", Mix.CreateRandomSchedule(random, 15, 20), ExitBehavior.FailsOften),
            CreateDependentJob(random, "end-success", new After("end-a")),
            CreateDependentJob(random, "end-failure", new After("end-a", On: "failure")),
            CreateDependentJob(random, "end-done", new After("end-a", On: "done")) with
            {
                Overlap = random.Next(2) == 0 ? "skip" : "queue",
            },
        ];

    /// <summary>Commands that outlast a restart of their node: an upstream job with retries and no overlap, and
    /// dependent jobs for success and failure.</summary>
    public static IReadOnlyList<ChaosJob> LongRunning(Random random) =>
        [
            CreateUpstreamJob(random, "span-a", Mix.CreateRandomSchedule(random, 20, 30), ExitBehavior.FailsOften) with
            {
                Overlap = "skip",
                Attempts = 2,
                WorkDuration = RandomSeconds(random, 12, 18),
            },
            CreateDependentJob(random, "span-success", new After("span-a")) with
            {
                WorkDuration = RandomSeconds(random, 8, 12),
            },
            CreateDependentJob(random, "span-failure", new After("span-a", On: "failure")) with
            {
                WorkDuration = RandomSeconds(random, 8, 12),
            },
        ];

    private static TimeSpan RandomSeconds(Random random, int least, int most) =>
        TimeSpan.FromSeconds(random.Next(least, most + 1));

    private static ChaosJob CreateUpstreamJob(Random random, string name, PeriodicSchedule beat, ExitBehavior ending) =>
        new()
        {
            Name = name,
            Schedule = beat,
            HasDependents = true,
            ExitBehavior = ending,
            WorkDuration = TimeSpan.FromMilliseconds(random.Next(0, 5000)),
        };

    private static ChaosJob CreateDependentJob(Random random, string name, After after) =>
        new()
        {
            Name = name,
            After = after,
            WorkDuration = TimeSpan.FromMilliseconds(random.Next(0, 3000)),
        };
}
