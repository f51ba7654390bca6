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
    private static readonly TokenCommand Revoke = new TokenCommand.Revoke(Caller.Anybody, "t1");

    private readonly FakeTimeProvider clock = new(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));

    private TestProbe Api => field ??= CreateTestProbe("api");
    private TestProbe Scheduler => field ??= CreateTestProbe("scheduler");

    [Fact]
    public async Task Publishes_only_durable_changes_and_names_nodes_that_do_not_confirm()
    {
        var keeper = Start(term: 1);
        await ConfirmedAsync(keeper, Adopt);
        Store.Of(Sys).Hold();
        keeper.Tell(Revoke, TestActor);
        await Store.Of(Sys).HeldAsync();
        Assert.False(Api.HasMessages);
        Store.Of(Sys).LetGo();

        await FollowAsync(keeper, (await Api.ExpectMsgAsync<TokensUpdate>()).Version - 1);
        await FollowAsync(keeper, long.MaxValue);
        await ListedAsync(keeper);
        clock.Advance(TokenActor.ConfirmWithin);

        Assert.Equal(["web-1"], (await ExpectMsgAsync<TokenAnswer>()).Unreached);
    }

    [Fact]
    public async Task Rejects_commands_from_a_revoked_token()
    {
        var keeper = Start(term: 1);
        var asked = new OnBehalf((await ConfirmedAsync(keeper, Adopt)).Caller, new JobCommand.Resume(JobId.Of("backup")));
        keeper.Tell(asked, TestActor);
        Assert.Equal(asked.Caller, (await Scheduler.ExpectMsgAsync<JobCommand.Resume>()).Caller);
        await ConfirmedAsync(keeper, Revoke);

        keeper.Tell(asked, TestActor);

        Assert.Contains("was revoked", (await ExpectMsgAsync<JobReply.Refused>()).Reason);
    }

    [Fact]
    public async Task Later_terms_recover_revocations_and_hourly_usage_and_supersede_old_updates()
    {
        var (keeper, first) = (Start(term: 1), clock.GetUtcNow());
        await ConfirmedAsync(keeper, Adopt);
        await FollowAsync(keeper, 0, "t1");
        await ListedAsync(keeper);
        clock.Advance(TimeSpan.FromMinutes(59));
        var old = await FollowAsync(keeper, 0, "t1");
        Assert.Equal(clock.GetUtcNow(), (await ConfirmedAsync(keeper, Revoke)).LastUsedAt);

        await ListedAsync(Start(term: 2));
        var copy = new TokenCopy(clock);
        copy.Take(await FollowAsync(Start(term: 3), 0));

        Assert.False(copy.Take(old));
        Assert.Equal((first, clock.GetUtcNow()), (copy.Book.Find("t1")!.LastUsedAt, copy.Book.Find("t1")!.RevokedAt));
        clock.Advance(TokenCopy.GoodFor);
        Assert.True(copy.Take(old));
    }

    private IActorRef Start(long term)
    {
        var (api, scheduler) = (Api.Ref, Scheduler.Ref);
        Func<IReadOnlyList<ApiNode>> nodes = () => [new ApiNode("web-1", api.Path.Address, api)];
        return Sys.ActorOf(Props.Create(() => new TokenActor(term, scheduler, nodes, clock)));
    }

    private async Task<AccessToken> ConfirmedAsync(IActorRef keeper, TokenCommand command)
    {
        keeper.Tell(command, TestActor);
        await FollowAsync(keeper, (await Api.ExpectMsgAsync<TokensUpdate>()).Version);
        var answer = await ExpectMsgAsync<TokenAnswer>();
        Assert.Empty(answer.Unreached);
        return answer.Tokens[0];
    }

    private async Task<TokensUpdate> FollowAsync(IActorRef keeper, long version, params string[] used)
    {
        keeper.Tell(new FollowTokens(version, [.. used]), Api);
        return await Api.ExpectMsgAsync<TokensUpdate>();
    }

    // The reply proves that the actor has processed all earlier messages.
    private static Task<TokenAnswer> ListedAsync(IActorRef keeper) => keeper.Ask<TokenAnswer>(new TokenCommand.List(Caller.Anybody), TimeSpan.FromSeconds(60));
}
