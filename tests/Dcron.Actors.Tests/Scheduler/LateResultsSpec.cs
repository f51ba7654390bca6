using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Tests.Simulation;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Late results, and those from a non-owning process, are logged but not acted on.</summary>
public sealed class LateResultsSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset Due = Noon.AddSeconds(10);
    private static readonly JobId Job = JobId.Parse("payroll");
    private static readonly Incarnation Old = new(0xa1);
    private static readonly Incarnation Newer = new(0xb2);

    private readonly RecordingLog log = new();
    private readonly Partition partition;

    public LateResultsSpec()
    {
        partition = new Partition(DcronSettings.FromConfig(DcronSettings.ReferenceConfig), log);
        partition.BeginTerm(Noon);
        ReportNodeReady(Old);
        RunRound(Noon, r => r.TryHandleMessage(
                new RoutedCommand(
                    new JobCommand.Put(
                        new JobDefinition
                        {
                            Name = Job,
                            Schedule = ScheduleParser.Parse("@at 2026-11-24T12:00:10Z", null, Job),
                            Work = new NoopWork(),
                        }
                    ),
                    new CallbackActorRef("client", _ => { })
                )
            ));
    }

    private AttemptId Attempt => new(ExecutionId.Scheduled(Job, Due), "n1", 1);

    [Fact]
    public void Logs_both_outcomes_when_a_lost_attempt_reports_a_result()
    {
        RunRound(Due.AddSeconds(1), r => r.TryHandleMessage(Started(Old)));
        RunRound(Due.AddSeconds(2), r => r.TryHandleMessage(new NodeGone(Old)));
        Assert.Equal(Outcome.Lost, Assert.Single(partition.Jobs.Find(Job)!.Last).Outcome);

        var events = RunRound(Due.AddSeconds(9), r => r.TryHandleMessage(Finished(Old)));

        Assert.Empty(events);
        Assert.Equal(Outcome.Lost, Assert.Single(partition.Jobs.Find(Job)!.Last).Outcome);
        var line = Assert.Single(log.Lines, l => l.Level == LogLevel.WarningLevel).Text;
        Assert.StartsWith($"Late result for attempt {Attempt}: node n1 reported Succeeded", line);
        Assert.Contains("it was already recorded as Lost (node n1 left the cluster while it ran)", line);
        Assert.EndsWith("The history shows the late result. Retries and dependent jobs are not re-evaluated.", line);
    }

    [Fact]
    public void Recognizes_a_late_result_after_a_failover()
    {
        RunRound(Due.AddSeconds(1), r => r.TryHandleMessage(Started(Old)));
        RunRound(Due.AddSeconds(2), r => r.TryHandleMessage(new NodeGone(Old)));
        var next = new Partition(DcronSettings.FromConfig(DcronSettings.ReferenceConfig), log);
        next.Recover(new PartitionSnapshot(partition.Jobs.Snapshot(), [], []));
        next.BeginTerm(Due.AddSeconds(3));

        var round = new PartitionRound(next, Due.AddSeconds(9));
        round.TryHandleMessage(Finished(Old));

        Assert.Empty(round.Events);
        Assert.Contains(
            "it was already recorded as Lost",
            Assert.Single(log.Lines, l => l.Level == LogLevel.WarningLevel).Text
        );
    }

    [Fact]
    public void Logs_a_duplicate_result_only_at_debug_level()
    {
        RunRound(Due.AddSeconds(1), r => r.TryHandleMessage(Finished(Old)));

        Assert.Empty(RunRound(Due.AddSeconds(2), r => r.TryHandleMessage(Finished(Old))));

        Assert.DoesNotContain(log.Lines, l => l.Level >= LogLevel.WarningLevel);
        Assert.Contains(log.Lines, l =>
            l.Level == LogLevel.DebugLevel
            && l.Text.StartsWith(
                $"Ignoring a duplicate or unexpected result for attempt {Attempt}: node n1 (incarnation a1)",
                StringComparison.Ordinal
            )
        );
    }

    [Fact]
    public void Ignores_a_result_from_an_earlier_incarnation_of_the_owning_node()
    {
        // The old process shuts down gracefully, and the attempt moves to the node's new process.
        RunRound(Noon.AddSeconds(1), r => r.TryHandleMessage(new NodeGone(Old, Noon)));
        ReportNodeReady(Newer);
        RunRound(Noon.AddSeconds(2), r => r.PlanDueJobs([Job]));
        Assert.Equal(Newer, Assert.Single(Assert.Single(partition.Jobs.Find(Job)!.Open).Attempts).On);

        Assert.Empty(RunRound(Due, r => r.TryHandleMessage(Started(Old))));
        Assert.Empty(RunRound(Due.AddSeconds(1), r => r.TryHandleMessage(Finished(Old))));
        Assert.Empty(RunRound(Due.AddSeconds(2), r => r.TryHandleMessage(Finished(Old))));

        Assert.False(partition.IsAttemptStarted(Attempt));
        var line = Assert.Single(log.Lines, l => l.Level == LogLevel.WarningLevel).Text;
        Assert.Equal(
            $"Ignoring a result for attempt {Attempt} from a process of node n1 that does not own it (incarnation a1; "
                + "the owner is b2), which reported Succeeded.",
            line
        );
        Assert.Contains(RunRound(Due.AddSeconds(3), r => r.TryHandleMessage(Finished(Newer))), e =>
            e is JobEvent.ExecutionEnded { Outcome: Outcome.Succeeded }
        );
    }

    [Fact]
    public void Accepts_a_result_from_the_process_that_adopted_the_attempt()
    {
        RunRound(Due.AddSeconds(1), r =>
            r.TryHandleMessage(
                new NodeReady(
                    Node(Newer),
                    ActorRefs.Nobody,
                    [new LedgerEntry(Attempt, LedgerPhase.Finished, Due)],
                    0,
                    1,
                    [Old]
                )
            )
        );

        Assert.Contains(RunRound(Due.AddSeconds(2), r => r.TryHandleMessage(Finished(Newer))), e =>
            e is JobEvent.ExecutionEnded { Outcome: Outcome.Succeeded }
        );
        Assert.DoesNotContain(log.Lines, l => l.Level >= LogLevel.WarningLevel);
    }

    // After a failover the scheduler does not know that the attempt has started, so an edit revokes it. The node then
    // returns with the attempt still running.
    [Fact]
    public void Cancels_a_revocation_if_the_adopting_process_reports_the_attempt_as_running()
    {
        RunRound(Due.AddSeconds(1), r => r.TryHandleMessage(new NodeGone(Old)));
        var edited = partition.Jobs.Find(Job)!.Definition with { Timeout = TimeSpan.FromHours(1) };
        RunRound(Due.AddSeconds(2), r =>
            r.TryHandleMessage(new RoutedCommand(new JobCommand.Put(edited), new CallbackActorRef("client", _ => { })))
        );
        Assert.True(partition.Jobs.Find(Job)!.IsRevoking);

        RunRound(Due.AddSeconds(3), r =>
            r.TryHandleMessage(
                new NodeReady(
                    Node(Newer),
                    ActorRefs.Nobody,
                    [new LedgerEntry(Attempt, LedgerPhase.Running, Due)],
                    0,
                    1,
                    [Old]
                )
            )
        );

        Assert.False(partition.Jobs.Find(Job)!.IsRevoking);
        Assert.True(partition.IsAttemptStarted(Attempt));
    }

    [Fact]
    public void Routes_orders_for_a_dead_process_to_its_successor()
    {
        RunRound(Due.AddSeconds(1), r =>
            r.TryHandleMessage(
                new NodeReady(
                    Node(Newer),
                    ActorRefs.Nobody,
                    [new LedgerEntry(Attempt, LedgerPhase.Running, Due)],
                    0,
                    1,
                    [Old]
                )
            )
        );

        Assert.Equal(
            (Newer, Newer),
            (partition.Nodes.GetSuccessorOrSelf(Old), partition.Nodes.GetSuccessorOrSelf(Newer))
        );
    }

    private void ReportNodeReady(Incarnation on) =>
        RunRound(Noon, r => r.TryHandleMessage(new NodeReady(Node(on), ActorRefs.Nobody, [], 0, 1, [])));

    private IReadOnlyList<JobEvent> RunRound(DateTimeOffset at, Action<PartitionRound> action)
    {
        var round = new PartitionRound(partition, at);
        action(round);
        round.SendOrdersAndReplies(ActorRefs.Nobody);
        return round.Events;
    }

    private NodeReports Started(Incarnation on) => new(on, [new Report.Started(Attempt, Due)]);

    private NodeReports Finished(Incarnation on) =>
        new(on, [new Report.Finished(Attempt, new AttemptResult(Outcome.Succeeded, 0, "", Due, Due.AddSeconds(1)))]);

    private static NodeInfo Node(Incarnation on) => new("n1", on, ImmutableSortedDictionary<string, string>.Empty);
}
