using System.Collections.Concurrent;
using System.Collections.Immutable;
using CsCheck;
using Dcron.Actors.Tests.Simulation.Checkers;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>Tests the scheduler's guarantees under faults. Generated scenarios run through the real rules, partition
/// and ledger, and a failing one is shrunk to the shortest violation.</summary>
// Runs alone, because it uses all processors and would make actor specs time out.
[Collection(nameof(SchedulingSpec))]
[CollectionDefinition(nameof(SchedulingSpec), DisableParallelization = true)]
public sealed class SchedulingSpec
{
    private static readonly Gen<Step[]> Scenarios = Gen.Select(
        Gen.Int[0, 2500],
        Gen.Int[0, 30],
        Gen.Int[0, 6],
        Gen.Int[0, 47],
        (wait, what, deliveries, which) => new Step(wait, what, deliveries, which)
    ).Array[1, 50];

    private static readonly Gen<Step[]> AdoptionScenarios = Gen.Select(
        Gen.Int[0, 2500],
        Gen.Int[0, 58],
        Gen.Int[0, 6],
        Gen.Int[0, 47],
        (wait, what, deliveries, which) => new Step(wait, what, deliveries, which)
    ).Array[10, 50];

    // One return grace is longer than the scheduler's UnconfirmedAttemptGrace and one is shorter. The third node starts
    // without adoption.
    private static readonly TimeSpan[] ReturnGraces =
    [
        TimeSpan.FromSeconds(12),
        TimeSpan.FromSeconds(5),
        TimeSpan.Zero,
    ];

    private static readonly TimeSpan[] ClockErrors =
    [
        .. new[] { 0, 400, -400, 900, -900 }.Select(ms => TimeSpan.FromMilliseconds(ms)),
    ];

    private static readonly AfterSchedule ScheduleOfC = new([JobId.Parse("a")], AfterOn.Done, AfterJoin.All);
    private static readonly AfterSchedule ScheduleOfD = new(
        [JobId.Parse("a"), JobId.Parse("b"), JobId.Parse("c")],
        AfterOn.Success,
        AfterJoin.Any
    );

    private static readonly DependencyGraph Dependencies = CreateGraph(
        (JobId.Parse("c"), ScheduleOfC),
        (JobId.Parse("d"), ScheduleOfD)
    );

    /// <summary>Uses fixed seeds, so that a failure is caused by the change under test.</summary>
    [Fact]
    public void Keeps_the_guarantees_in_a_thousand_scenarios()
    {
        var found = new ConcurrentBag<bool>();
        RunMany(Scenarios, 1000, scenario => found.Add(Run(scenario, dependents: false).FoundDroppedStart));
        Assert.True(
            found.Count(one => one) >= TestDepth.Scale(600),
            $"Too few cases: {found.Count(one => one)} dropped starts were found."
        );
    }

    [Fact]
    public void Keeps_the_guarantees_with_dependent_jobs() =>
        RunMany(Scenarios, 40, scenario => Run(scenario, dependents: true));

    /// <summary>In these scenarios, commands keep running after their node's process has ended.</summary>
    [Fact]
    public void Keeps_the_guarantees_with_adoption()
    {
        var reached = new ConcurrentBag<AdoptionCoverage>();

        RunMany(AdoptionScenarios, 150, scenario => reached.Add(RunWithAdoption(scenario)));

        var survived = reached.Sum(r => r.Survived);
        var fenced = reached.Sum(r => r.Fenced);
        var cutOff = reached.Sum(r => r.CutOff);
        Assert.True(
            survived >= TestDepth.Scale(100) && Math.Min(fenced, cutOff) >= TestDepth.Scale(5),
            $"Too few cases: {survived} survived, {fenced} fenced, {cutOff} cut off."
        );
    }

    [Fact]
    public void A_run_that_was_killed_in_advance_does_not_delay_an_edit()
    {
        Step[] scenario =
        [
            new(2431, 4, 6, 26),
            new(1721, 11, 0, 0),
            new(149, 6, 5, 39),
            new(1625, 5, 0, 36),
            new(2327, 25, 0, 29),
            new(2251, 7, 5, 22),
            new(2212, 19, 4, 12),
            new(499, 5, 0, 46),
            new(1103, 2, 1, 41),
            new(100, 17, 0, 47),
            new(650, 21, 3, 42),
            new(1763, 28, 6, 16),
            new(21, 6, 6, 7),
            new(0, 13, 0, 11),
            new(1332, 9, 1, 40),
            new(561, 28, 2, 20),
            new(921, 19, 6, 24),
            new(1582, 17, 3, 15),
            new(1762, 0, 5, 11),
            new(364, 11, 4, 36),
            new(1039, 27, 0, 16),
        ];
        Run(scenario, dependents: false);
    }

    [Fact]
    public void A_run_on_a_stopping_named_node_gives_way_to_the_next_run()
    {
        Step[] scenario =
        [
            new(506, 6, 5, 18),
            new(756, 17, 3, 13),
            new(2271, 4, 6, 9),
            new(1518, 7, 2, 17),
            new(1315, 25, 4, 8),
            new(757, 9, 3, 11),
            new(1118, 15, 6, 22),
        ];
        Run(scenario, dependents: false);
    }

    [Fact]
    public void A_kill_in_a_deleted_job_does_not_stop_a_new_job_of_the_same_name()
    {
        Step[] scenario =
        [
            new(1632, 7, 1, 46),
            new(1456, 7, 6, 33),
            new(2063, 27, 2, 43),
            new(335, 21, 0, 37),
            new(1300, 3, 6, 20),
            new(2402, 16, 0, 25),
            new(147, 17, 1, 11),
            new(463, 17, 1, 21),
            new(2182, 28, 6, 6),
            new(811, 21, 0, 43),
            new(567, 16, 5, 31),
            new(551, 15, 4, 19),
            new(2130, 3, 4, 15),
            new(1338, 10, 0, 5),
            new(1994, 13, 4, 37),
        ];

        var events = Run(scenario, dependents: false).Journal.Events;

        var kill = events.SkipWhile(e => e is not JobEvent.Deleted).OfType<JobEvent.ExecutionKilled>().First();
        Assert.Contains(events, e =>
            e is JobEvent.ExecutionEnded { Outcome: Outcome.Succeeded } ended && ended.Execution == kill.Execution
        );
    }

    [Fact]
    public void A_retry_stops_waiting_for_a_node_that_has_been_leaving_for_too_long()
    {
        Step[] scenario =
        [
            new(34, 53, 2, 4),
            new(23, 40, 3, 10),
            new(1074, 22, 1, 28),
            new(2436, 16, 2, 20),
            new(2231, 8, 6, 11),
            new(1828, 8, 5, 4),
            new(886, 30, 3, 7),
            new(1951, 38, 2, 18),
            new(1125, 50, 4, 1),
            new(2420, 21, 6, 22),
            new(263, 38, 4, 46),
            new(785, 3, 0, 12),
            new(155, 50, 0, 43),
            new(1975, 18, 0, 1),
            new(899, 25, 0, 24),
            new(1346, 25, 6, 11),
            new(1930, 57, 6, 38),
            new(966, 9, 2, 45),
            new(476, 53, 4, 21),
            new(2102, 18, 0, 14),
            new(200, 35, 0, 45),
            new(1126, 38, 1, 3),
            new(1656, 26, 4, 5),
            new(673, 23, 0, 16),
            new(1699, 3, 1, 5),
            new(2233, 49, 2, 30),
            new(113, 4, 1, 17),
            new(2283, 56, 4, 30),
            new(2464, 6, 4, 9),
        ];

        var events = Run(scenario, dependents: false, ReturnGraces).Journal.Events;

        Assert.Contains(events, e =>
            e
                is JobEvent.AttemptFinished
                {
                    Attempt: { Node: "n1", Number: 2 },
                    Result: { Outcome: Outcome.Skipped } result
                }
            && result.Reason.StartsWith("no eligible node", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_rerun_leaves_a_node_to_its_waiting_attempt_after_an_edit_ends_the_group()
    {
        Step[] scenario =
        [
            new(357, 11, 2, 17),
            new(1847, 3, 6, 19),
            new(2400, 7, 4, 42),
            new(2195, 21, 5, 25),
            new(2301, 7, 1, 26),
            new(2480, 30, 0, 45),
            new(1582, 25, 1, 46),
            new(1858, 24, 1, 35),
            new(880, 2, 0, 46),
            new(2406, 8, 3, 10),
            new(366, 30, 1, 38),
            new(2461, 9, 5, 39),
            new(1273, 19, 4, 10),
            new(1963, 5, 0, 7),
            new(289, 3, 0, 7),
            new(1828, 1, 5, 0),
            new(482, 4, 2, 20),
            new(257, 6, 4, 19),
        ];
        Run(scenario, dependents: false);
    }

    [Fact]
    public void Follows_a_calendar_that_changes_while_a_drained_node_is_lost() =>
        RunWithAdoption([
            new(172, 53, 4, 18),
            new(209, 52, 5, 13),
            new(2035, 30, 4, 3),
            new(2328, 2, 1, 11),
            new(2106, 30, 5, 2),
            new(1562, 45, 3, 28),
            new(2179, 8, 2, 47),
            new(2118, 8, 1, 33),
            new(2203, 22, 1, 28),
            new(1423, 21, 2, 33),
        ]);

    /// <summary>With per-node jitter, a job starts at a different time on each node.</summary>
    [Fact]
    public void Keeps_the_guarantees_with_jitter_per_node() =>
        RunMany(Scenarios, 60, scenario =>
            Run(scenario, dependents: false, (name, variant) => Definition(name, variant) with { Target =
                        Target.AnyOneNode with
                        {
                            Nodes = (variant % 3) switch
                            {
                                0 => null,
                                1 => 2,
                                _ => 1,
                            },
                        }, Jitter = TimeSpan.FromSeconds(3), JitterPerNode = variant % 7 != 3 })
        );

    /// <summary>In these scenarios, job edits change the wait, the limits and whether the nodes are
    /// independent.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Keeps_the_guarantees_on_each_node_of_a_group(bool adopts)
    {
        var absences = new ConcurrentBag<int>();
        RunMany(adopts ? AdoptionScenarios : Scenarios, 100, scenario =>
            absences.Add(
                Run(scenario, dependents: false, OnAllNodes, adopts ? ReturnGraces : [])
                    .Groups.CheckEveryNodeHasResult()
            )
        );
        Assert.True(absences.Sum() >= TestDepth.Scale(100), $"Too few cases: {absences.Sum()} absences.");

        static JobDefinition OnAllNodes(string name, int variant) =>
            Definition(name, variant) with
            {
                Target = Target.AnyOneNode with
                {
                    Nodes = null,
                    Independent = variant % 7 > 2,
                    Wait = variant % 11 > 7 ? TimeSpan.FromSeconds(15) : null,
                },
                Labels = Labels(name, variant % 13 == 5 ? 8 : variant),
                PauseAfterFailures = variant % 13 > 10 ? 2 : 0,
                JitterPerNode = variant == 10,
            };
    }

    /// <summary>In these scenarios, a fixed number of nodes take turns under a concurrency limit, and retry.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Keeps_the_guarantees_on_nodes_that_take_turns(bool adopts)
    {
        RunMany(adopts ? AdoptionScenarios : Scenarios, 400, scenario =>
            Run(scenario, dependents: false, TakingTurns, adopts ? ReturnGraces : [])
        );

        static JobDefinition TakingTurns(string name, int variant) =>
            Definition(name, variant) with
            {
                Target = Target.AnyOneNode with { Nodes = SimulatedScheduler.Slots + 1 },
                Labels = Labels(name, variant: name == "a" ? 8 : 0),
                Retry = RetryPolicy.None with { Attempts = 2, OtherNode = variant % 3 > 0 },
                OnLost = variant % 7 > 3 ? OnLost.Rerun : OnLost.Mark,
            };
    }

    /// <summary>In these scenarios, job edits add, change and remove cooldowns.</summary>
    [Fact]
    public void Keeps_the_guarantees_with_cooldowns()
    {
        var reached = new ConcurrentBag<(int Runs, int Skips)>();

        RunMany(Scenarios, 150, scenario =>
        {
            var journal = Run(scenario, dependents: scenario.Length % 10 == 0, JobWithCooldown).Journal;
            reached.Add(new CooldownChecker(journal).CheckCooldowns());
        });

        var runs = reached.Sum(r => r.Runs);
        var skips = reached.Sum(r => r.Skips);
        Assert.True(Math.Min(runs, skips) >= TestDepth.Scale(1000), $"Too few cases: {runs} runs, {skips} skips.");

        static JobDefinition JobWithCooldown(string name, int variant) =>
            variant % 7 == 3
                ? Definition(name, variant)
                : Definition(name, variant) with
                {
                    Overlap = OverlapPolicy.Skip,
                    Cooldown = TimeSpan.FromSeconds(2 + variant % 5),
                };
    }

    /// <summary>In these scenarios, job edits add, change and remove the pauseAfterFailures limit.</summary>
    [Fact]
    public void Keeps_the_guarantees_with_pause_after_failures()
    {
        var pauses = new ConcurrentBag<int>();
        RunMany(Scenarios, 200, scenario =>
        {
            var journal = Run(scenario, dependents: scenario.Length % 10 == 0, JobWithFailureGuard).Journal;
            pauses.Add(new FailureGuardChecker(journal).CheckFailureGuard());
        });

        Assert.True(pauses.Sum() >= TestDepth.Scale(100), $"Too few cases: {pauses.Sum()} pauses.");

        static JobDefinition JobWithFailureGuard(string name, int variant) =>
            Definition(name, variant) with
            {
                PauseAfterFailures = variant % 7 == 3 ? 0 : 1 + variant / 5 % 3,
            };
    }

    private static void RunMany(Gen<Step[]> scenarios, int count, Action<Step[]> run) =>
        Parallel.For(1, TestDepth.Scale(count) + 1, number =>
        {
            var scenario = scenarios.Generate(new PCG((uint)number, (ulong)number), null, out _);
            try
            {
                run(scenario);
            }
            catch (GuaranteeViolationException e)
            {
                throw new GuaranteeViolationException($"Scenario {number}: {e.Message}\n{Describe(scenario)}");
            }
        });

    /// <summary>Runs new scenarios for CsCheck_Time seconds and shrinks any failure. Run by <c>build.sh
    /// explore</c>.</summary>
    [Fact(Explicit = true)]
    public void Keeps_the_guarantees_with_new_seeds()
    {
        Scenarios
            .Seeded()
            .Sample(
                scenario =>
                {
                    Run(scenario, dependents: scenario.Length % 4 == 0);
                },
                iter: 1000,
                print: Describe
            );
        AdoptionScenarios
            .Seeded()
            .Sample(
                scenario =>
                {
                    RunWithAdoption(scenario);
                },
                iter: 1000,
                print: Describe
            );
    }

    private static AdoptionCoverage RunWithAdoption(Step[] scenario) =>
        Run(scenario, dependents: scenario.Length % 20 == 0, ReturnGraces).Adoption.Coverage;

    private static string Describe(Step[] scenario) => string.Join('\n', scenario.Select(step => step.ToString()));

    private static GuaranteeChecker Run(Step[] scenario, bool dependents, params TimeSpan[] returnGraces) =>
        Run(scenario, dependents, Definition, returnGraces);

    private static GuaranteeChecker Run(
        Step[] scenario,
        bool dependents,
        Func<string, int, JobDefinition> define,
        params TimeSpan[] returnGraces
    )
    {
        var world = new World(ClockErrors, dependents ? Dependencies : new DependencyGraph(), returnGraces);
        world.SendCommand(new JobCommand.Put(define("a", 0)));
        world.SendCommand(new JobCommand.Put(define("b", scenario.Length)));
        if (dependents)
        {
            world.SendCommand(new JobCommand.Put(Definition("c", 0) with { Schedule = ScheduleOfC }));
            world.SendCommand(new JobCommand.Put(Definition("d", 2) with { Schedule = ScheduleOfD }));
        }

        foreach (var step in scenario)
        {
            world.Advance(TimeSpan.FromMilliseconds(step.WaitMillis), step.Deliveries);
            ApplyStep(world, step, define);
        }

        world.Settle();
        world.CheckSettled();
        world.Guarantees.FoundDroppedStart = new DroppedStartChecker(world).DropOrderAndCheckDetection(
            scenario[^1].Selector % 5
        );
        return world.Guarantees;
    }

    private static DependencyGraph CreateGraph(params (JobId Job, AfterSchedule After)[] jobs)
    {
        var graph = new DependencyGraph();
        foreach (var (job, after) in jobs)
            graph.CommitDependencies(job, 0, after.Jobs);
        return graph;
    }

    private static void ApplyStep(World world, Step step, Func<string, int, JobDefinition> define)
    {
        var job = JobId.Parse(step.Selector % 2 == 0 ? "a" : "b");
        switch (step.Kind)
        {
            case 0:
                world.CrashScheduler(written: step.Selector % 2 == 0);
                break;
            case 1:
                world.CrashExecutor(step.Selector);
                break;
            case 2:
                world.IsolateExecutor(step.Selector);
                break;
            case 3:
                world.Heal();
                break;
            case 4:
                world.RestartIfRemoved($"n{step.Selector % 3}", hasStartLedger: step.Selector % 4 != 0);
                break;
            case 5:
                world.BreakLink(step.Selector);
                break;
            case 6:
                world.LoseReports(step.Selector);
                break;
            case 7:
                world.ResendUnacknowledged();
                break;
            case 8 when step.Selector % 2 == 0:
                world.AnnounceLeaving(step.Selector);
                break;
            case 8:
                world.DrainOrUndrain(step.Selector);
                break;
            case 9 or 10 or 11:
                world.SendCommand(new JobCommand.Put(define(job.Value, step.Selector)));
                break;
            case 12 or 13:
                world.SendCommand(new JobCommand.Pause(job, ""));
                break;
            case 14 or 15:
                world.SendCommand(new JobCommand.Resume(job));
                break;
            case 16:
                world.SendCommand(new JobCommand.Delete(job));
                break;
            case 17 when step.Selector % 5 == 4:
                world.RerunExecution(job, step.Selector);
                break;
            case 17:
                world.RunManually(
                    job,
                    force: step.Selector % 6 == 0,
                    step.Deliveries % 3 == 0 ? [$"n{step.Selector / 6 % 3}"] : []
                );
                break;
            case 18 or 19 or 20:
                world.DecideRound();
                break;
            case 21:
                world.KillExecution(job, step.Selector);
                break;
            case 22 or 23:
                world.ChangeCalendars(step.Selector);
                break;
            case 24:
                world.ChangePauses(step.Selector);
                break;
            case 25:
                world.StopExecutor(step.Selector);
                break;
            case 31 or 32 or 33 or 34:
                world.CrashExecutor(step.Selector);
                break;
            case >= 35 and <= 41:
                world.RestartIfDead($"n{step.Selector % 3}", hasStartLedger: step.Selector % 8 != 0);
                break;
            case 42 or 43:
                world.StopForRestart(step.Selector);
                break;
            case 44:
                world.LoseMachine(step.Selector);
                break;
            case 45:
                world.DownNode($"n{step.Selector % 3}");
                break;
            case 46:
                world.SetReturnGrace($"n{step.Selector % 3}", ReturnGraces[step.Selector / 3 % 3]);
                break;
            case 47 or 48:
                world.CrashScheduler(written: step.Selector % 2 == 0);
                break;
            case 49 or 50 or 51 or 52:
                world.RunFor(TimeSpan.FromSeconds(step.Selector % 6 == 0 ? 16 : 2));
                break;
            case >= 53 and <= 58:
                world.CrashBusyNode(
                    TimeSpan.FromSeconds(step.Selector % 8 == 0 ? 18 : step.Selector % 5),
                    failsOver: step.Kind == 58
                );
                break;
            default:
                world.PersistRound();
                break;
        }
    }

    private static JobDefinition Definition(string name, int variant) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse(
                new[] { "@every 1s", "@every 3s", "*/7 * * * * *", "@every 2s" }[variant % 4],
                null,
                JobId.Parse(name)
            ),
            Work = new ShellWork { Command = $"{variant / 4 % 2}" },
            Labels = Labels(name, variant),
            Target = Target.AnyOneNode with
            {
                Nodes = (variant % 6) switch
                {
                    4 => 2,
                    5 => null,
                    _ => 1,
                },
                Place = (PlacementPolicy)(variant / 6 % 3),
            },
            Overlap = (OverlapPolicy)(variant % 5 % 4),
            Retry = RetryPolicy.None with
            {
                Attempts = 1 + variant % 3,
                Delay = TimeSpan.FromSeconds(variant % 3),
                OtherNode = variant % 7 == 6,
            },
            OnLost = variant % 8 == 7 ? OnLost.Rerun : OnLost.Mark,
            Misfire = new MisfirePolicy((CatchUp)(variant % 3), TimeSpan.FromMinutes(5)),
            IgnoreBlackouts = variant % 7 == 6,
            Jitter = variant % 11 == 10 ? TimeSpan.FromSeconds(4) : TimeSpan.Zero,
        };

    private static ImmutableSortedDictionary<string, string> Labels(string name, int variant)
    {
        var labels = ImmutableSortedDictionary
            .Create<string, string>(StringComparer.Ordinal)
            .Add(World.Team.Name, name);
        return variant % 9 == 8 ? labels.Add(SimulatedScheduler.Pool.Name, SimulatedScheduler.Pool.Value) : labels;
    }

    private sealed record Step(int WaitMillis, int Kind, int Deliveries, int Selector);
}
