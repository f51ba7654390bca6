using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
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

    // Starts in every term, because a term missing from the journal counts as unrecorded changes.
    public static SchedulerFeature Feature { get; } =
        new(
            "changes",
            term =>
            {
                Action<IActorRef> subscribe = actor =>
                    Cluster
                        .Get(term.System)
                        .Subscribe(actor, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
                return Props.Create(() => new ChangeActor(term.Number, subscribe, term.Clock)).WithBackoffSupervisor();
            },
            message => message is ChangeQuestion
        );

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
            case FindChange m:
                Sender.Tell(history.Find(m, Clock.Now()));
                return true;
            case ListChanges m:
                Sender.Tell(TruncateToMessageSize(history.List(m, Clock.Now())));
                return true;
            case ClusterEvent.IMemberEvent m:
                return TryHandleMessage(
                    new MemberSeen(m.Member.UniqueAddress, m.Member.Roles, m is ClusterEvent.MemberRemoved)
                );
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
        if (
            member.IsRemoved
                ? membersWithoutChangeLog.Remove(member.Address)
                : membersWithoutChangeLog.Add(member.Address)
        )
            PersistChanges(new RecordChanges([], HasGap: true), ActorRefs.Nobody);
    }

    private void PersistChanges(RecordChanges asked, IActorRef asker) =>
        Persist(
            new ChangeEntry(Term, Clock.Now(), asked.Updates, asked.HasGap || membersWithoutChangeLog.Count > 0),
            entry =>
            {
                Apply(entry);
                asker.Tell(new ChangeAnswer([]));
                // A snapshot can be megabytes, so wait until the journal that it replaces is at least as large.
                if (
                    journalBytesSinceSnapshot < MinJournalBytesForSnapshot
                    || journalBytesSinceSnapshot < history.TotalBytes
                )
                    return;
                journalBytesSinceSnapshot = 0;
                SaveStateSnapshot(history.CreateSnapshot());
            }
        );

    private void Apply(ChangeEntry entry)
    {
        history.Apply(entry);
        journalBytesSinceSnapshot += EntryOverheadBytes + entry.Updates.Sum(update => update.EstimatedBytes);
    }

    internal sealed record MemberSeen(UniqueAddress Address, IReadOnlySet<string> Roles, bool IsRemoved)
        : INoSerializationVerificationNeeded;
}
