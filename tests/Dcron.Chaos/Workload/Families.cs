namespace Dcron.Chaos.Workload;

/// <summary>Generates workflows: groups of jobs with dependencies. Upstream jobs come first.</summary>
internal static class Families
{
    /// <summary>Three jobs in sequence.</summary>
    public static IReadOnlyList<ChaosJob> Chain(Random random) =>
    [
        Parent(random, "chain-a", Mix.NewBeat(random, 15, 20), Ending.Succeeds),
        Follower(random, "chain-b", new After("chain-a")) with { HasFollowers = true },
        Follower(random, "chain-c", new After("chain-b")),
    ];

    /// <summary>A job that runs after both of two upstream jobs.</summary>
    public static IReadOnlyList<ChaosJob> Joined(Random random)
    {
        var beat = Mix.NewBeat(random, 20, 30);
        return
        [
            Parent(random, "join-a", beat, Ending.Succeeds),
            Parent(random, "join-b", beat, Ending.FailsOften) with { Attempts = random.Next(1, 3) },
            Follower(random, "join-c", new After("join-a", "join-b", random.Next(2) == 0 ? "success" : "done")),
        ];
    }

    /// <summary>A job that runs after the first of two upstream jobs succeeds.</summary>
    public static IReadOnlyList<ChaosJob> Either(Random random)
    {
        var beat = Mix.NewBeat(random, 20, 30);
        return
        [
            Parent(random, "any-a", beat, Ending.FailsOften),
            Parent(random, "any-b", beat, Ending.FailsOften),
            Follower(random, "any-c", new After("any-a", "any-b", All: false)),
        ];
    }

    /// <summary>One dependent job for each upstream condition: success, failure and done.</summary>
    public static IReadOnlyList<ChaosJob> ByOutcome(Random random) =>
    [
        Parent(random, "end-a", Mix.NewBeat(random, 15, 20), Ending.FailsOften),
        Follower(random, "end-success", new After("end-a")),
        Follower(random, "end-failure", new After("end-a", On: "failure")),
        Follower(random, "end-done", new After("end-a", On: "done")) with { Overlap = random.Next(2) == 0 ? "skip" : "queue" },
    ];

    /// <summary>Commands that outlast a restart of their node: an upstream job with retries and no overlap, and dependent jobs for success and failure.</summary>
    public static IReadOnlyList<ChaosJob> Spanning(Random random) =>
    [
        Parent(random, "span-a", Mix.NewBeat(random, 20, 30), Ending.FailsOften) with { Overlap = "skip", Attempts = 2, Work = Seconds(random, 12, 18) },
        Follower(random, "span-success", new After("span-a")) with { Work = Seconds(random, 8, 12) },
        Follower(random, "span-failure", new After("span-a", On: "failure")) with { Work = Seconds(random, 8, 12) },
    ];

    private static TimeSpan Seconds(Random random, int least, int most) => TimeSpan.FromSeconds(random.Next(least, most + 1));

    private static ChaosJob Parent(Random random, string name, Beat beat, Ending ending) =>
        new() { Name = name, Beat = beat, HasFollowers = true, Ending = ending, Work = TimeSpan.FromMilliseconds(random.Next(0, 5000)) };

    private static ChaosJob Follower(Random random, string name, After after) =>
        new() { Name = name, After = after, Work = TimeSpan.FromMilliseconds(random.Next(0, 3000)) };
}
