using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Access;

/// <summary>Stores API tokens and sessions and replicates them to every API node. A change is answered once the nodes
/// confirm it. The actor starts on its first message, so a cluster without tokens journals nothing for it. A crash
/// loses up to an hour of last-use times.</summary>
internal sealed class TokenActor(
    long term,
    IActorRef scheduler,
    Func<IReadOnlyList<ApiNode>> listApiNodes,
    TimeProvider clock
) : ClusterStateActor("access", term, clock)
{
    public static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(3);

    private const int EventsPerSnapshot = 200;
    private static readonly TimeSpan LastUseWriteInterval = TimeSpan.FromHours(1);

    private readonly ImmutableArray<byte> sharedKey = [.. RandomNumberGenerator.GetBytes(32)];
    private readonly Dictionary<string, DateTimeOffset> lastUsedAtByTokenId = [];
    private readonly List<PendingReply> pendingReplies = [];
    private TokenState tokens = TokenState.Empty;

    // Includes the store's epoch, because replicas ignore a lower version, and a rollback lowers the sequence number.
    private long version;

    public static SchedulerFeature Feature { get; } =
        new("tokens", CreateProps, message => message is TokenCommand or FollowTokens or OnBehalf)
        {
            StartsOnDemand = true,
        };

    private static Props CreateProps(SchedulerTerm term)
    {
        Func<IReadOnlyList<ApiNode>> apiNodes = () => ApiNode.ListAll(term.System);
        var props = Props.Create(() => new TokenActor(term.Number, term.Scheduler, apiNodes, term.Clock));
        return props.WithBackoffSupervisor();
    }

    protected override bool TryApplyStoredEntry(object entry)
    {
        if (entry is not TokenEntry recorded)
            return false;
        tokens = tokens.Apply(recorded);
        return true;
    }

    protected override void OnTermEntered()
    {
        version = StoreEpoch + LastSequenceNr;
        SaveStateSnapshot(tokens.Snapshot);
        PublishExpiries();
    }

    private void PublishExpiries()
    {
        var all = tokens.Snapshot.Kept;
        Context.System.EventStream.Publish(
            StatusPart.ForProblems(Feature.Name, () => Expiries.CheckTokens(all, Clock.Now()))
        );
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case TokenCommand m:
                HandleCommand(m, Sender);
                return true;
            case FollowTokens m:
                HandleSubscriberReport(m);
                return true;
            case OnBehalf m:
                AuthorizeAndForward(m);
                return true;
            case Wake:
                SendConfirmedOrTimedOutReplies();
                return true;
            default:
                return false;
        }
    }

    // Revalidates the caller: the sending node may have missed a revocation in a partition.
    private void AuthorizeAndForward(OnBehalf asked)
    {
        if (tokens.GetInvalidCallerReason(asked.Caller, Clock.Now()) is { } why)
            Sender.Tell(new JobReply.Refused(why));
        else
            scheduler.Forward(asked.Command with { Caller = asked.Caller });
    }

    private void HandleCommand(TokenCommand command, IActorRef asker)
    {
        var (answer, entry) = TokenRules.DecideCommand(tokens, command, Clock.Now());
        answer = answer with { Tokens = [.. answer.Tokens.Select(WithLastUse)] };
        if (command is TokenCommand.List || answer.Refusal is not null)
        {
            asker.Tell(answer);
        }
        else if (entry is null)
        {
            // Nothing changed, but broadcast anyway: the command may repeat a revocation that a node has not confirmed
            // yet.
            BroadcastThenReply(asker, answer);
        }
        else
        {
            Persist(entry, _ =>
            {
                Apply(entry);
                version = StoreEpoch + LastSequenceNr;
                foreach (var token in entry.Kept.Where(token => token.Use == TokenUse.Api))
                {
                    var holder = token.Holder;
                    var change = token.RevokedAt is null ? "created" : "revoked";
                    Log.Info("Token {0} ({1}, {2}) was {3}.", holder.Name, token.Id, holder.RoleDescription, change);
                }
                BroadcastThenReply(asker, answer);
            });
        }
    }

    private void HandleSubscriberReport(FollowTokens follow)
    {
        Sender.Tell(new TokensUpdate(version, follow.Version == version ? null : tokens.Snapshot, sharedKey));
        // A node that reports a higher version than this actor's got its replica before the journal was restored. That
        // node ignored the update, so its report is not a confirmation.
        foreach (
            var one in pendingReplies.Where(one => one.AwaitedVersion <= follow.Version && follow.Version <= version)
        )
            one.UnconfirmedNodes.RemoveAll(node => node.Address == Sender.Path.Address);
        SendConfirmedOrTimedOutReplies();

        var now = Clock.Now();
        var shown = follow.Used.Select(tokens.Find).OfType<AccessToken>().ToList();
        foreach (var token in shown)
            lastUsedAtByTokenId[token.Id] = now;
        var due = shown.FindAll(token => !(now - token.LastUsedAt < LastUseWriteInterval));
        if (due.Count > 0)
            Persist(new TokenEntry([.. due.Select(WithLastUse)], []), Apply);
    }

    private void Apply(TokenEntry entry)
    {
        tokens = tokens.Apply(entry);
        PublishExpiries();
        foreach (var id in entry.Forgotten)
            lastUsedAtByTokenId.Remove(id);
        if (LastSequenceNr % EventsPerSnapshot == 0)
            SaveStateSnapshot(tokens.Snapshot);
    }

    private AccessToken WithLastUse(AccessToken token) =>
        lastUsedAtByTokenId.TryGetValue(token.Id, out var at) ? token with { LastUsedAt = at } : token;

    // A node that misses this update polls for it within a second.
    private void BroadcastThenReply(IActorRef asker, TokenAnswer answer)
    {
        var nodes = listApiNodes();
        var update = new TokensUpdate(version, tokens.Snapshot, sharedKey);
        pendingReplies.Add(new PendingReply(version, [.. nodes], Clock.Now() + ConfirmationTimeout, asker, answer));
        foreach (var node in nodes)
            node.TokenSubscriberRef.Tell(update, Self);
        SendConfirmedOrTimedOutReplies();
    }

    private void SendConfirmedOrTimedOutReplies()
    {
        var now = Clock.Now();
        bool IsDue(PendingReply reply) =>
            reply.UnconfirmedNodes.Count == 0 || now.HasReachedDeadline(reply.Deadline, ConfirmationTimeout);
        foreach (var over in pendingReplies.FindAll(IsDue))
        {
            pendingReplies.Remove(over);
            var unreached = over.UnconfirmedNodes.Select(node => node.Name).Order(StringComparer.Ordinal);
            over.ReplyTo.Tell(over.Answer with { Unreached = [.. unreached] });
        }
        Timer.WakeAt(pendingReplies.FirstOrDefault()?.Deadline);
    }

    private sealed record PendingReply(
        long AwaitedVersion,
        List<ApiNode> UnconfirmedNodes,
        DateTimeOffset Deadline,
        IActorRef ReplyTo,
        TokenAnswer Answer
    );
}
