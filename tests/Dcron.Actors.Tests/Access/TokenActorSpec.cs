using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Access;
using Dcron.Actors.Protocol;
using Dcron.Actors.Tests.Scheduler;
using Dcron.Core.Access;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Access;

/// <summary>The token actor, with probes for the scheduler and an API node.</summary>
public sealed class TokenActorSpec(ITestOutputHelper output) : TestKit(Store.Settings, "tokens", output)
{
    private static readonly TokenCommand Adopt = new TokenCommand.Adopt("t1", "hash");
    private static readonly TokenCommand Revoke = new TokenCommand.Revoke(Caller.Anonymous, "t1");

    private readonly FakeTimeProvider clock = new(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));

    private TestProbe Api => field ??= CreateTestProbe("api");
    private TestProbe Scheduler => field ??= CreateTestProbe("scheduler");

    [Fact]
    public async Task Publishes_only_durable_changes_and_names_nodes_that_do_not_confirm()
    {
        var actor = Start(term: 1);
        await SendAndConfirmAsync(actor, Adopt);
        Store.For(Sys).Hold();
        actor.Tell(Revoke, TestActor);
        await Store.For(Sys).WaitForHeldWriteAsync();
        Assert.False(Api.HasMessages);
        Store.For(Sys).ReleaseWrites();

        await PollAsApiNodeAsync(actor, (await Api.ExpectMsgAsync<TokensUpdate>()).Version - 1);
        await PollAsApiNodeAsync(actor, long.MaxValue);
        await WaitForMailboxAsync(actor);
        clock.Advance(TokenActor.ConfirmationTimeout);

        Assert.Equal(["web-1"], (await ExpectMsgAsync<TokenAnswer>()).Unreached);
    }

    [Fact]
    public async Task Rejects_commands_from_a_revoked_token()
    {
        var actor = Start(term: 1);
        var asked = new OnBehalf(
            (await SendAndConfirmAsync(actor, Adopt)).Caller,
            new JobCommand.Resume(JobId.Parse("backup"))
        );
        actor.Tell(asked, TestActor);
        Assert.Equal(asked.Caller, (await Scheduler.ExpectMsgAsync<JobCommand.Resume>()).Caller);
        await SendAndConfirmAsync(actor, Revoke);

        actor.Tell(asked, TestActor);

        Assert.Contains("was revoked", (await ExpectMsgAsync<JobReply.Refused>()).Reason);
    }

    [Fact]
    public async Task A_new_term_recovers_revocations_and_last_use_times_and_supersedes_older_updates()
    {
        var actor = Start(term: 1);
        var first = clock.GetUtcNow();
        await SendAndConfirmAsync(actor, Adopt);
        await PollAsApiNodeAsync(actor, 0, "t1");
        await WaitForMailboxAsync(actor);
        clock.Advance(TimeSpan.FromMinutes(59));
        var old = await PollAsApiNodeAsync(actor, 0, "t1");
        Assert.Equal(clock.GetUtcNow(), (await SendAndConfirmAsync(actor, Revoke)).LastUsedAt);

        await WaitForMailboxAsync(Start(term: 2));
        var copy = new TokenReplica(clock);
        copy.TryApply(await PollAsApiNodeAsync(Start(term: 3), 0));

        Assert.False(copy.TryApply(old));
        Assert.Equal(
            (first, clock.GetUtcNow()),
            (copy.Tokens.Find("t1")!.LastUsedAt, copy.Tokens.Find("t1")!.RevokedAt)
        );
        clock.Advance(TokenReplica.MaxAge);
        Assert.True(copy.TryApply(old));
    }

    private IActorRef Start(long term)
    {
        var api = Api.Ref;
        var scheduler = Scheduler.Ref;
        Func<IReadOnlyList<ApiNode>> nodes = () => [new ApiNode("web-1", api.Path.Address, api)];
        return Sys.ActorOf(Props.Create(() => new TokenActor(term, scheduler, nodes, clock)));
    }

    private async Task<AccessToken> SendAndConfirmAsync(IActorRef actor, TokenCommand command)
    {
        actor.Tell(command, TestActor);
        await PollAsApiNodeAsync(actor, (await Api.ExpectMsgAsync<TokensUpdate>()).Version);
        var answer = await ExpectMsgAsync<TokenAnswer>();
        Assert.Empty(answer.Unreached);
        return answer.Tokens[0];
    }

    private async Task<TokensUpdate> PollAsApiNodeAsync(IActorRef actor, long version, params string[] used)
    {
        actor.Tell(new FollowTokens(version, [.. used]), Api);
        return await Api.ExpectMsgAsync<TokensUpdate>();
    }

    // The reply proves that the actor has processed all earlier messages.
    private static Task<TokenAnswer> WaitForMailboxAsync(IActorRef actor) =>
        actor.Ask<TokenAnswer>(new TokenCommand.List(Caller.Anonymous), TimeSpan.FromSeconds(60));
}
