using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Primitives;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Executor;

// Reloaded tags are sent with the ledger. A scheduler plans on a node only after it has the ledger, so it never uses
// stale startup tags.
internal sealed partial class ExecutorActor
{
    private readonly Reloadable<NodeProfile?> profile = ReloadedSettings.For(Context.System).Profile;
    private (long Term, long Number, NodeProfile? Profile) session;
    private ImmutableSortedDictionary<string, string>? ignoredTags;

    // A repeated hello gets the ledger again, but the scheduler may keep the first answer.
    private void TrackSession(Hello hello)
    {
        if ((hello.Term, hello.Session) != (session.Term, session.Number))
            session = (hello.Term, hello.Session, profile.Value);
    }

    private void AskForHelloIfRetagged()
    {
        var tags = profile.Value?.Tags;
        // Releases that do not await a node's restart do not support reloads either.
        if (!schedulerAwaitsRestart)
            WarnOfIgnoredTags(tags);
        else if (!ReferenceEquals(tags, session.Profile?.Tags))
            scheduler.Tell(new OrdersTaken(ledger.Term, self, lastBatchNumber) { WantsHello = true });
    }

    private void WarnOfIgnoredTags(ImmutableSortedDictionary<string, string>? tags)
    {
        if (ReferenceEquals(tags, ignoredTags))
            return;
        ignoredTags = tags;
        log.Warning(
            "The active scheduler runs an earlier release, which ignores reloaded tags. If you have changed this node's tags, restart the node."
        );
    }
}
