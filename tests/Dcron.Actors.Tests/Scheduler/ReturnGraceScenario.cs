using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Tests.Simulation;
using Dcron.Actors.Wire;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Drives one partition with default settings, round by round. The job's first attempt is armed on process
/// <see cref="A"/> of node n1 and due at second 0. Node n2 is idle. Later processes of n1 are <see cref="B"/> and
/// <see cref="C"/>.</summary>
internal sealed class ReturnGraceScenario
{
    public static readonly DateTimeOffset Due = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    public static readonly JobId Job = JobId.Parse("backup");
    public static readonly Incarnation A = new(0xa),
        B = new(0xb),
        C = new(0xc),
        Idle = new(0xd);
    public static readonly AttemptId Attempt = new(ExecutionId.Scheduled(Job, Due), "n1", 1);
    public static readonly LedgerEntry Adopted = new(Attempt, LedgerPhase.Running, Due) { Adopted = true };

    private readonly List<PartitionEvents> journal = [];
    private readonly ILoggingAdapter log;
    private readonly PartitionOptions? options;

    public ReturnGraceScenario(
        int grace = 60,
        string schedule = "0 0 12 * * *",
        Func<JobDefinition, JobDefinition>? change = null,
        ILoggingAdapter? log = null,
        PartitionOptions? options = null
    )
    {
        this.log = log ?? new FailOnErrorLogger();
        this.options = options;
        Partition = NewPartition();
        Partition.BeginTerm(Now);
        RunRound(new NodesAwaited([]));
        ConnectProcess(A, grace);
        Definition = new JobDefinition
        {
            Name = Job,
            Schedule = ScheduleParser.Parse(schedule, null, Job),
            Work = new ShellWork { Command = "true" },
        };
        Definition = change?.Invoke(Definition) ?? Definition;
        SendCommand(new JobCommand.Put(Definition));
        ConnectProcess(Idle, grace: 0);
        AdvanceTo(0);
    }

    public Partition Partition { get; private set; }

    public JobDefinition Definition { get; }

    public DateTimeOffset Now { get; private set; } = Due.AddSeconds(-5);

    public List<(Incarnation To, Order Order)> Orders { get; } = [];

    public IEnumerable<JobEvent> Events => journal.SelectMany(entry => entry.Events);

    /// <summary>Outcome of the first attempt, or null while it is open.</summary>
    public Outcome? Outcome =>
        Events.OfType<JobEvent.AttemptFinished>().SingleOrDefault(e => e.Attempt == Attempt)?.Result.Outcome;

    public AttemptView View =>
        JobViews
            .CreateOpenExecutionViews(Partition.Jobs.Find(Job)!, Partition, Now)
            .SelectMany(open => open.Attempts)
            .Single(a => a.Id == Attempt);

    public void ReportStarted() => RunRound(new NodeReports(A, [new Report.Started(Attempt, Due)]));

    public void ReportFinished(Incarnation on, Outcome outcome) =>
        RunRound(new NodeReports(on, [new Report.Finished(Attempt, new AttemptResult(outcome, 3, "", Due, Now))]));

    public void RemoveProcess(Incarnation on) => RunRound(new NodeGone(on));

    public void SendCommand(JobCommand command) => RunRound(new RoutedCommand(command, ActorRefs.Nobody));

    public void ConnectProcess(
        Incarnation on,
        int grace,
        ImmutableArray<Incarnation> predecessors = default,
        params LedgerEntry[] ledger
    )
    {
        var node = new NodeInfo(on == Idle ? "n2" : "n1", on, ImmutableSortedDictionary<string, string>.Empty);
        var link = new CallbackActorRef("link", message =>
            Orders.AddRange(((SendOrders)message).Orders.Select(order => (on, order)))
        );
        RunRound(
            new NodeReady(node, link, [.. ledger], 0, 1, predecessors.IsDefault ? [] : predecessors)
            {
                ReturnGrace = TimeSpan.FromSeconds(grace),
            }
        );
    }

    /// <summary>A new scheduler recovers from the stored bytes, and learns which processes are members.</summary>
    public void FailOver(bool fromSnapshot, params Incarnation[] members)
    {
        var next = NewPartition();
        if (fromSnapshot)
            next.Recover(RoundTrip(Partition.Snapshot(1, Now)));
        else
            foreach (var entry in journal)
                next.Recover(RoundTrip(entry));
        Partition = next;
        next.BeginTerm(Now);
        ConnectProcess(Idle, grace: 0);
        RunRound(new NodesKnown([Idle, .. members]));
    }

    /// <summary>Runs one round per second, up to the given number of seconds after the due time.</summary>
    public void AdvanceTo(int second)
    {
        while (Now < Due.AddSeconds(second))
        {
            Now = Now.AddSeconds(1);
            RunRound(null);
        }
    }

    public void RunRound(object? message)
    {
        var round = new PartitionRound(Partition, Now);
        if (message is not null)
            Assert.True(round.TryHandleMessage(message));
        round.ProcessNodeWaits();
        round.PlanDueJobs(Partition.DueQueue.TakeDueJobs(Now));
        if (round.Events.Count > 0 || Partition.ReturnGraces.NeedsImmediateSave)
            journal.Add(Partition.CreateJournalEntry([.. round.Events]));
        round.SendOrdersAndReplies(ActorRefs.Nobody);
    }

    private Partition NewPartition() =>
        new(DcronSettings.FromConfig(DcronSettings.ReferenceConfig), log, options: options);

    private static T RoundTrip<T>(T value)
        where T : notnull
    {
        var row = WireTable.ByType[typeof(T)];
        return (T)row.Deserialize(row.Serialize(value));
    }
}
