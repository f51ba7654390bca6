using System.Collections.Immutable;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Access;

/// <summary>Stores API tokens and sessions and replicates them to every API node. A change is answered once the nodes confirm it. The actor starts on its first message, so a cluster without tokens journals nothing for it. A crash loses up to an hour of last-use times.</summary>
internal sealed class TokenActor(long term, IActorRef scheduler, Func<IReadOnlyList<ApiNode>> apiNodes, TimeProvider clock)
    : ClusterStateActor("access", term, clock)
{
    public static readonly TimeSpan ConfirmWithin = TimeSpan.FromSeconds(3);

    private const int SnapshotEvery = 200;
    private static readonly TimeSpan WriteUseAfter = TimeSpan.FromHours(1);

    private readonly ImmutableArray<byte> sharedKey = [.. RandomNumberGenerator.GetBytes(32)];
    private readonly Dictionary<string, DateTimeOffset> used = [];
    private readonly List<Waiting> waiting = [];
    private TokenState book = TokenState.Empty;
    private long version;

    public static SchedulerFeature Feature { get; } = new(
        "tokens",
        term =>
        {
            Func<IReadOnlyList<ApiNode>> apiNodes = () => ApiNode.AllOf(term.System);
            return Props.Create(() => new TokenActor(term.Number, term.Scheduler, apiNodes, term.Clock)).Supervised();
        },
        message => message is TokenCommand or FollowTokens or OnBehalf) { StartsOnDemand = true };

    protected override bool Recover(object entry)
    {
        if (entry is not TokenEntry recorded) return false;
        book = book.Apply(recorded);
        return true;
    }

    protected override void Enter()
    {
        version = LastSequenceNr;
        SaveState(book.Whole);
    }

    protected override bool Take(object message)
    {
        switch (message)
        {
            case TokenCommand m: Decide(m, Sender); return true;
            case FollowTokens m: Follow(m); return true;
            case OnBehalf m: Pass(m); return true;
            case Wake: AnswerConfirmed(); return true;
            default: return false;
        }
    }

    // Validate the caller again: the sending node may have been partitioned when the token was revoked.
    private void Pass(OnBehalf asked)
    {
        if (book.WhyNot(asked.Caller, Clock.Now()) is { } why) Sender.Tell(new JobReply.Refused(why));
        else scheduler.Forward(asked.Command with { Caller = asked.Caller });
    }

    private void Decide(TokenCommand command, IActorRef asker)
    {
        var (answer, entry) = TokenRules.Decide(book, command, Clock.Now());
        answer = answer with { Tokens = [.. answer.Tokens.Select(WithLastUse)] };
        if (command is TokenCommand.List || answer.Refusal is not null)
        {
            asker.Tell(answer);
        }
        else if (entry is null)
        {
            // The command may repeat a revocation that a node has not confirmed.
            TellAll(asker, answer);
        }
        else
        {
            Persist(entry, _ =>
            {
                Apply(entry);
                version = LastSequenceNr;
                foreach (var token in entry.Kept.Where(token => token.Use == TokenUse.Api))
                    Log.Info(
                        "Token {0} ({1}, {2}) was {3}.", token.Holder.Name, token.Id, token.Holder.Standing, token.RevokedAt is null ? "created" : "revoked");
                TellAll(asker, answer);
            });
        }
    }

    private void Follow(FollowTokens follow)
    {
        Sender.Tell(new TokensUpdate(version, follow.Version == version ? null : book.Whole, sharedKey));
        // A higher version predates a journal restore. That copy ignored the update, so it confirms nothing.
        foreach (var one in waiting.Where(one => one.Version <= follow.Version && follow.Version <= version))
            one.Missing.RemoveAll(node => node.Address == Sender.Path.Address);
        AnswerConfirmed();

        var now = Clock.Now();
        var shown = follow.Used.Select(book.Find).OfType<AccessToken>().ToList();
        foreach (var token in shown) used[token.Id] = now;
        ImmutableArray<AccessToken> due = [.. shown.Where(token => !(now - token.LastUsedAt < WriteUseAfter)).Select(WithLastUse)];
        if (!due.IsEmpty) Persist(new TokenEntry(due, []), Apply);
    }

    private void Apply(TokenEntry entry)
    {
        book = book.Apply(entry);
        foreach (var id in entry.Forgotten) used.Remove(id);
        if (LastSequenceNr % SnapshotEvery == 0) SaveState(book.Whole);
    }

    private AccessToken WithLastUse(AccessToken token) => used.TryGetValue(token.Id, out var at) ? token with { LastUsedAt = at } : token;

    // A node that misses this update polls for it within a second.
    private void TellAll(IActorRef asker, TokenAnswer answer)
    {
        var (nodes, told) = (apiNodes(), new TokensUpdate(version, book.Whole, sharedKey));
        waiting.Add(new Waiting(version, [.. nodes], Clock.Now() + ConfirmWithin, asker, answer));
        foreach (var node in nodes) node.Follower.Tell(told, Self);
        AnswerConfirmed();
    }

    private void AnswerConfirmed()
    {
        var now = Clock.Now();
        foreach (var over in waiting.FindAll(one => one.Missing.Count == 0 || now.Reaches(one.Until, ConfirmWithin)))
        {
            waiting.Remove(over);
            over.Asker.Tell(over.Answer with { Unreached = [.. over.Missing.Select(node => node.Name).Order(StringComparer.Ordinal)] });
        }
        Timer.At(waiting.FirstOrDefault()?.Until);
    }

    private sealed record Waiting(long Version, List<ApiNode> Missing, DateTimeOffset Until, IActorRef Asker, TokenAnswer Answer);
}
