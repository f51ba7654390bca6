using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Dcron.Actors.Primitives;
using Dcron.Core.Membership;

namespace Dcron.Actors.Membership;

/// <summary>
/// Reads a little of the journal, once, on a node that may have to take over. The first use of a store starts its plugins, connects and compiles
/// queries: up to two seconds on PostgreSQL, better spent while another node schedules. It is told each <see cref="MemberList"/>, and ends when done.
/// </summary>
internal sealed class JournalWarmUp : UntypedActor
{
    /// <summary>For so long a new store is left to its founder: two that make the same tables at once get in each other's way.</summary>
    public static readonly TimeSpan AfterFounding = TimeSpan.FromSeconds(15);

    private readonly TimeProvider clock;
    private readonly WakeTimer timer;
    private bool isPlanned;

    public JournalWarmUp(TimeProvider clock) => (this.clock, timer) = (clock, new WakeTimer(clock, Self));

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case MemberList m: Plan(m); break;
            case Wake: Context.Watch(Context.ActorOf(Props.Create(() => new Reader()))); break;
            case Terminated: Context.Stop(Self); break;
            default: Unhandled(message); break;
        }
    }

    private void Plan(MemberList list)
    {
        if (isPlanned) return;
        isPlanned = true;
        var now = clock.Now();
        timer.At(list.Founding is { } founding ? Instants.Earlier(founding.At, now) + AfterFounding : now);
    }

    /// <summary>It never writes, so the partition whose entries it reads is not disturbed.</summary>
    private sealed class Reader : UntypedPersistentActor
    {
        private const int Entries = 50;

        public override string PersistenceId => "partition-0";

        // Asks for a snapshot older than any: a real one may hold a hundred thousand jobs.
        public override Recovery Recovery { get; } = new(new SnapshotSelectionCriteria(maxSequenceNr: 1), long.MaxValue, Entries);

        protected override void OnRecover(object message)
        {
            if (message is RecoveryCompleted) Context.Stop(Self);
        }

        protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
            Log.Info("Could not preload the journal, so failover to this node will be slightly slower: {0}", reason.Message);

        protected override void OnCommand(object message) => Unhandled(message);
    }
}
