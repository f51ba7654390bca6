using Akka.Actor;
using Dcron.Actors.Primitives;
using Dcron.Actors.Settings;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Executor;

// Reloaded tags travel with the ledger. No scheduler plans on a node before it has the ledger, so none plans with the tags from the node's start.
internal sealed partial class ExecutorActor
{
    private readonly Reloadable<NodeProfile?> profile = ReloadedSettings.Of(Context.System).Profile;
    private (long Term, long Number, NodeProfile? Profile) session;

    // A repeated hello gets the ledger again, but the scheduler may keep the first answer.
    private void NoteSession(Hello hello)
    {
        if ((hello.Term, hello.Session) != (session.Term, session.Number)) session = (hello.Term, hello.Session, profile.Value);
    }

    private void AskForHelloIfRetagged()
    {
        if (!ReferenceEquals(profile.Value?.Tags, session.Profile?.Tags)) scheduler.Tell(new OrdersTaken(ledger.Term, self, lastOrders) { WantsHello = true });
    }
}
