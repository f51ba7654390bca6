using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence.Journal;

namespace Akka.Persistence.Etcd.Tests.Query;

/// <summary>Persists and deletes string events under one persistence id.</summary>
internal sealed class EventWriter : UntypedPersistentActor
{
    private IActorRef? deleter;

    public EventWriter(string id) => PersistenceId = id;

    public override string PersistenceId { get; }

    protected override void OnCommand(object message)
    {
        var replyTo = Sender;
        switch (message)
        {
            case Write write:
                PersistSequentially(write.Events, replyTo);
                break;
            case WriteAtomically write:
                var remaining = write.Events.Length;
                PersistAll(write.Events, _ =>
                {
                    if (--remaining == 0)
                        replyTo.Tell(LastSequenceNr);
                });
                break;
            case Delete delete:
                deleter = replyTo;
                DeleteMessages(delete.ToSequenceNr);
                break;
            case DeleteMessagesSuccess success:
                deleter.Tell(success.ToSequenceNr);
                break;
            case DeleteMessagesFailure failure:
                deleter.Tell(new Status.Failure(failure.Cause));
                break;
        }
    }

    private void PersistSequentially(ImmutableArray<string> events, IActorRef asker) => Persist(events[0], _ =>
        {
            if (events.Length == 1)
                asker.Tell(LastSequenceNr);
            else
                PersistSequentially(events[1..], asker);
        });

    protected override void OnRecover(object message)
    {
        // The writer has no state to recover.
    }

    internal sealed record Write(ImmutableArray<string> Events);

    internal sealed record WriteAtomically(ImmutableArray<string> Events);

    internal sealed record Delete(long ToSequenceNr);
}

/// <summary>Tags an event with its words that begin with <c>#</c>. On read, splits it into separate events at each
/// <c>+</c>.</summary>
public sealed class TextAdapter : IEventAdapter
{
    public string Manifest(object evt) => "";

    public object ToJournal(object evt)
    {
        var tags = ((string)evt).Split(' ').Where(w => w.StartsWith('#')).Select(w => w[1..]).ToImmutableHashSet();
        return tags.IsEmpty ? evt : new Tagged(evt, tags);
    }

    public IEventSequence FromJournal(object evt, string manifest) =>
        evt is string text && text.Contains('+', StringComparison.Ordinal)
            ? EventSequence.Create(text.Split('+').Cast<object>())
            : EventSequence.Single(evt);
}
