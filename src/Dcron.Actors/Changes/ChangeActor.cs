using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Changes;

/// <summary>Stores the <see cref="ChangeHistory"/>; a child of the scheduler. Release 0.2.0 never reads this journal,
/// so no storage format upgrade is needed. While the actor is down, changes still succeed and the API nodes queue their
/// records.</summary>
internal sealed class ChangeActor(long term, Action<IActorRef> subscribeToMemberEvents, TimeProvider clock)
    : ClusterStateActor("changes", term, clock)
{
    private const int EntryOverheadBytes = 2048,
        MinJournalBytesForSnapshot = 1024 * 1024;

    private readonly HashSet<UniqueAddress> membersWithoutChangeLog = [];
    private ChangeHistory history = new();
    private long journalBytesSinceSnapshot;

    // The actor starts in every term, not on demand, because a term that is missing from its journal is treated as a
    // period whose changes were not recorded.
    public static SchedulerFeature Feature { get; } =
        new("changes", CreateProps, message => message is ChangeQuestion or RedactJob { InChangeLog: true });

    private static Props CreateProps(SchedulerTerm term)
    {
        var memberEvent = typeof(ClusterEvent.IMemberEvent);
        Action<IActorRef> subscribe = actor =>
            Cluster.Get(term.System).Subscribe(actor, ClusterEvent.InitialStateAsEvents, memberEvent);
        return Props.Create(() => new ChangeActor(term.Number, subscribe, term.Clock)).WithBackoffSupervisor();
    }

    protected override bool TryApplyStoredEntry(object entry)
    {
        if (entry is ChangeSnapshot snapshot)
            history = new ChangeHistory(snapshot);
        else if (entry is ChangeEntry recorded)
            Apply(recorded);
        return entry is ChangeSnapshot or ChangeEntry;
    }

    protected override void OnTermEntered()
    {
        PersistChanges(new RecordChanges([], HasGap: history.Term != Term - 1), ActorRefs.Nobody);
        subscribeToMemberEvents(Self);
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case RecordChanges m:
                PersistChanges(m, Sender);
                return true;
            case RedactJob m:
                history.Redact(m.Job);
                PurgeAndReply(
                    () => SaveStateSnapshot(history.CreateSnapshot()),
                    Sender,
                    new JobReply.Accepted(JobChange.Updated, 0, [])
                );
                return true;
            case FindChange m:
                Sender.Tell(history.Find(m, Clock.Now()));
                return true;
            case ListChanges m:
                Sender.Tell(TruncateToMessageSize(history.List(m, Clock.Now())));
                return true;
            case ClusterEvent.IMemberEvent m:
                var seen = new MemberSeen(m.Member.UniqueAddress, m.Member.Roles, m is ClusterEvent.MemberRemoved);
                return TryHandleMessage(seen);
            case MemberSeen m:
                TrackMemberWithoutChangeLog(m);
                return true;
            default:
                return false;
        }
    }

    private static ChangeAnswer TruncateToMessageSize(ChangeAnswer list) =>
        new(
            MessageBudget.TakeWhileFits(
                list.Changes,
                change => MessageSize.OfMessage(new ChangeAnswer([change])),
                MessageSize.MaxBytes
            )
        );

    private void TrackMemberWithoutChangeLog(MemberSeen member)
    {
        if (!member.Roles.Contains(NodeRoles.Api) || NodeRoles.SupportsChangeLog(member.Roles))
            return;
        var address = member.Address;
        if (member.IsRemoved ? membersWithoutChangeLog.Remove(address) : membersWithoutChangeLog.Add(address))
            PersistChanges(new RecordChanges([], HasGap: true), ActorRefs.Nobody);
    }

    private void PersistChanges(RecordChanges asked, IActorRef asker)
    {
        var hasGap = asked.HasGap || membersWithoutChangeLog.Count > 0;
        Persist(new ChangeEntry(Term, Clock.Now(), asked.Updates, hasGap), entry =>
        {
            Apply(entry);
            asker.Tell(new ChangeAnswer([]));
            // A snapshot can be megabytes, so wait until the journal that it replaces is at least as large.
            var bytes = journalBytesSinceSnapshot;
            if (bytes < MinJournalBytesForSnapshot || bytes < history.TotalBytes)
                return;
            journalBytesSinceSnapshot = 0;
            SaveStateSnapshot(history.CreateSnapshot());
        });
    }

    private void Apply(ChangeEntry entry)
    {
        history.Apply(entry);
        journalBytesSinceSnapshot += EntryOverheadBytes + entry.Updates.Sum(update => update.EstimatedBytes);
    }

    internal sealed record MemberSeen(UniqueAddress Address, IReadOnlySet<string> Roles, bool IsRemoved)
        : INoSerializationVerificationNeeded;
}
