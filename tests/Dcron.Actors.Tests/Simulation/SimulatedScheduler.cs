using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Upgrades;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>Simulates one partition for one term. It runs the real partition logic on state recovered from an in-memory
/// journal.</summary>
internal sealed class SimulatedScheduler
{
    private static readonly TimeSpan RepeatRevocationAfter = TimeSpan.FromSeconds(2);
    private static readonly FailOnErrorLogger Log = new();

    private readonly List<PartitionEvents> journal;
    private readonly List<CalendarEntry> calendars;
    private readonly List<PauseRules> pauses;
    private readonly SlotQueue queue = new(Settings.ConcurrencyLimits, 1);
    private readonly List<object> inbox = [];
    private readonly IActorRef self;
    private PartitionRound? inFlight;
    private DateTimeOffset? repeatRevocationsAt;

    /// <param name="calendars">The journal's calendar entries. They are replayed separately, because no journaled event
    /// depends on them.</param>
    public SimulatedScheduler(
        long term,
        List<PartitionEvents> journal,
        List<CalendarEntry> calendars,
        List<PauseRules> pauses,
        DependencyGraph dependencies,
        DateTimeOffset now,
        FormatGate? formats = null,
        StoreRollback? rollback = null,
        DcronSettings? settings = null
    )
    {
        Partition = new(settings ?? Settings, Log, options: new PartitionOptions(formats, Rollback: rollback));
        Term = term;
        this.journal = journal;
        this.calendars = calendars;
        this.pauses = pauses;
        self = new CallbackActorRef("partition", _ => { });
        foreach (var entry in journal)
            Partition.Recover(entry);
        foreach (var entry in calendars)
            Partition.Recover(entry);
        Partition.PauseRules = pauses.LastOrDefault(PauseRules.None);
        Partition.DependentsByParent = dependencies.DependentsByJob;
        Partition.BeginTerm(now);
        queue.ResetPartition(0);
        var context = Partition.CreatePlanningContext(now);
        UpdateSlotQueue(
            0,
            Partition.Jobs.AllJobs.Select(j => Partition.SlotState.UpdateUsage(j.Name, j, context)).OfType<JobSlots>(),
            now
        );
    }

    /// <summary>The concurrency limit of the jobs with the <see cref="Pool"/> label.</summary>
    public const int Slots = 2;

    public static JobLabel Pool { get; } = new("pool", "narrow");

    public long Term { get; }

    public Partition Partition { get; }

    /// <summary>The nodes for which the partition has requested a record.</summary>
    public List<string> ImportedNodes { get; } = [];

    /// <summary>Injected fault: the timer for due jobs never fires.</summary>
    public bool IsTimerStuck { get; set; }

    public void Tell(object message) => inbox.Add(message);

    /// <summary>Processes the inbox in a new <see cref="PartitionRound"/>, without persisting it. Returns false if the
    /// previous round is not persisted yet.</summary>
    public bool Decide(DateTimeOffset now)
    {
        if (inFlight is not null)
            return false;
        inFlight = new PartitionRound(Partition, now);
        inFlight.HandleMessages(inbox, message => Assert.Fail($"A partition does not take {message}."));
        inbox.Clear();
        inFlight.ReviewCrontabs();
        inFlight.ProcessNodeWaits();
        if (!IsTimerStuck)
            inFlight.PlanDueJobs(Partition.DueQueue.TakeDueJobs(now));
        if (repeatRevocationsAt is { } at && now >= at)
            repeatRevocationsAt = inFlight.ResendRevocations() ? now + RepeatRevocationAfter : null;
        return true;
    }

    /// <summary>Writes the pending <see cref="PartitionRound"/> to the journal. If <paramref name="conclude"/> is
    /// false, the scheduler crashes before it sends the round's orders and replies.</summary>
    public void Persist(DateTimeOffset now, bool conclude = true)
    {
        if (inFlight is not { } round)
            return;
        inFlight = null;
        if (round.Events.Count > 0 || Partition.ReturnGraces.NeedsImmediateSave)
            journal.Add(Partition.CreateJournalEntry([.. round.Events]));
        if (round.CalendarChanges is { } changed)
            calendars.Add(changed);
        if (round.NewPauseRules is { } rules)
            pauses.Add(rules);
        if (!conclude)
            return;
        round.SendOrdersAndReplies(self);
        ImportedNodes.AddRange(
            round.MessagesToScheduler.OfType<ImportNodes>().SelectMany(m => m.Nodes, (_, node) => node.Name)
        );
        if (round.SlotReport is { } slots)
            UpdateSlotQueue(slots.LastAppliedGrantNumber, slots.JobSlotUsage, now);
        // The real scheduler routes dependency messages between partitions. The simulation has only one partition, so
        // it sends them all back to that partition.
        var outgoing = round
            .MessagesToScheduler.Concat(Partition.UndeliveredParentResults.TakeMessagesToSend(Partition.Jobs, now))
            .Concat(Partition.UpstreamProbes.TakeDueProbes(Partition.Jobs, now));
        foreach (var message in outgoing.Where(m => m is ParentResults or ParentResultsAcknowledged or UpstreamProbe))
            Tell(message);
        if (round.HasSentRevocation)
            repeatRevocationsAt ??= now + RepeatRevocationAfter;
    }

    private void UpdateSlotQueue(long lastGrantSeen, IEnumerable<JobSlots> jobs, DateTimeOffset now)
    {
        queue.ApplyReport(0, lastGrantSeen, jobs);
        if (queue.GrantFreeSlots(now) is { IsEmpty: false } grants)
            Tell(new SlotsGranted(0, grants[^1].Number, [.. grants.Select(g => g.Entry)]));
    }

    /// <summary>The state of all jobs as text, for comparison with another partition.</summary>
    public static string Describe(Partition partition) =>
        string.Join('\n', partition.Jobs.AllJobs.OrderBy(j => j.Name).Select(Describe));

    private static string Describe(JobState job) =>
        $"{job.Name} r{job.Revision} {job.Definition.Schedule} {job.CreatedAt:O} {job.UpdatedAt:O} paused {job.Pause} deleted {job.Deleted} cursor {job.Cursor:O} {job.StartedThrough:O} "
        + $"{job.LastRunEnd:O} "
        + string.Join(' ', job.EndedAhead.Select(d => d.ToString("O")))
        + "\n  "
        + string.Join(
            "\n  ",
            job.Open.Select(o => $"{o.Id} {o.Trigger} r{o.Revision} {o.Withdrawn} " + string.Join(", ", o.Attempts))
        )
        + "\n  "
        + string.Join("\n  ", job.Last.Select(l => l.ToString()))
        + "\n  "
        + string.Join(
            "\n  ",
            job.DependentInbox.Joins.Select(j => $"{j.Due:O} {j.Suffix} {j.Settled} " + string.Join(", ", j.Ends))
        )
        + "\n  "
        + string.Join("\n  ", job.DependentInbox.UpstreamOffsets.Select(h => h.ToString()))
        + $" {string.Join(", ", job.DependentInbox.Missed.Select(j => $"{j.Due:O} {j.Suffix} {string.Join(", ", j.Ends)}"))} {job.DependentInbox.Floor:O} {job.DependentInbox.PlannedThrough:O}\n  "
        + string.Join(
            "\n  ",
            job.ParentOutbox.Undelivered.Select(u =>
                $"{u.Number} {u.Due:O} {u.Suffix} {u.Outcome} " + string.Join(", ", u.Dependents)
            )
        );

    public static DcronSettings Settings { get; } =
        new()
        {
            NodeName = "s",
            DrainTimeout = TimeSpan.FromSeconds(30),
            PartitionCount = 1,
            ArmAhead = TimeSpan.FromSeconds(15),
            NoEligibleNodeGrace = TimeSpan.FromSeconds(10),
            RevocationTimeout = TimeSpan.FromSeconds(5),
            SnapshotAfterEvents = 1000,
            LeaseDuration = World.Lease,
            MaxRunningAttempts = 1000,
            OutputLimitBytes = 1000,
            HistoryMaxAge = TimeSpan.FromDays(90),
            ClientTimeout = TimeSpan.FromSeconds(5),
            FastCrashDetection = true,
            UnconfirmedAttemptGrace = TimeSpan.FromSeconds(6),
            OrphanedCommandPolicy = OrphanPolicy.Kill,
            ConcurrencyLimits = new SlotLimits(0, [(Pool, Slots)]),
        };
}
