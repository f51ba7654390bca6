using Dcron.Actors.Primitives;

namespace Dcron.Actors.Membership;

/// <summary>Reads a few journal entries once on a standby scheduler node, to speed up failover. The first use of a
/// store starts plugins, connects and compiles queries, which takes up to two seconds on PostgreSQL. It receives each
/// <see cref="MemberList"/>, and stops when done.</summary>
internal sealed class JournalWarmUp(TimeProvider clock) : UntypedActor
{
    /// <summary>Gives the node that formed the cluster time to create the schema, because concurrent creation would
    /// conflict.</summary>
    public static readonly TimeSpan DelayAfterClusterFormation = TimeSpan.FromSeconds(15);

    private readonly WakeTimer timer = new(clock, Context.Self);
    private bool isWarmUpScheduled;

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case MemberList m:
                ScheduleWarmUp(m);
                break;
            case Wake:
                Context.Watch(Context.ActorOf(Props.Create(() => new Reader())));
                break;
            case Terminated:
                Context.Stop(Self);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void ScheduleWarmUp(MemberList list)
    {
        if (isWarmUpScheduled)
            return;
        isWarmUpScheduled = true;
        var now = clock.Now();
        timer.WakeAt(
            list.LastFoundingChange is { } founding
                ? Instants.Earlier(founding.At, now) + DelayAfterClusterFormation
                : now
        );
    }

    /// <summary>Never writes, so it does not disturb the partition whose entries it reads.</summary>
    private sealed class Reader : UntypedPersistentActor
    {
        private const int MaxEntriesToReplay = 50;

        public override string PersistenceId => "partition-0";

        // Asks for a snapshot too old to exist, because a real one may hold 100,000 jobs.
        public override Recovery Recovery { get; } =
            new(new SnapshotSelectionCriteria(maxSequenceNr: 1), long.MaxValue, MaxEntriesToReplay);

        protected override void OnRecover(object message)
        {
            if (message is RecoveryCompleted)
                Context.Stop(Self);
        }

        protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
            Log.Info(
                "Could not preload the journal, so failover to this node will be slightly slower: {0}",
                reason.Message
            );

        protected override void OnCommand(object message) => Unhandled(message);
    }
}
