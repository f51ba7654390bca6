using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.TestKit.Xunit;
using Dcron.Actors.Changes;
using Dcron.Actors.Tests.Scheduler;
using Dcron.Core.Changes;
using Dcron.Core.Identity;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Changes;

public sealed class ChangeActorSpec(ITestOutputHelper output) : TestKit(Store.Settings, "changes", output)
{
    private readonly FakeTimeProvider clock = new(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task Answers_only_when_the_update_is_durable()
    {
        var actor = Start(term: 1);
        await RecordAsync(actor, "a");
        Store.For(Sys).Hold();

        var answer = RecordAsync(actor, "b");
        await Store.For(Sys).WaitForHeldWriteAsync();
        Assert.False(answer.IsCompleted);
        Store.For(Sys).ReleaseWrites();

        await answer;
        Assert.Equal("b", (await GetLatestChangeAsync(actor)).Header.Id);
    }

    [Theory]
    [InlineData(2, 10, false)]
    [InlineData(2, 2 * 1024 * 1024, false)]
    [InlineData(3, 10, true)]
    [InlineData(3, 2 * 1024 * 1024, true)]
    [InlineData(1, 10, true)]
    public async Task A_restarted_actor_recovers_changes_and_detects_a_gap_in_the_change_log(
        long nextTerm,
        int bytes,
        bool hasGap
    )
    {
        var first = Start(term: 1);
        await RecordAsync(first, "a", bytes);
        await first.GracefulStop(Patience);

        var latest = await GetLatestChangeAsync(Start(nextTerm));

        Assert.Equal(("a", 1, hasGap), (latest.Header.Id, latest.PendingItems, latest.PrecedesGap));
    }

    [Theory]
    [InlineData(true, "api")]
    [InlineData(false, "api", "setting:changes=on")]
    [InlineData(false, "executor")]
    public async Task Marks_the_change_log_as_incomplete_while_an_API_node_does_not_record_changes(
        bool hasGap,
        params string[] roles
    )
    {
        var actor = Start(term: 1);
        var address = new UniqueAddress(new Address("akka.tcp", "dcron", "old", 4053), 1);
        var member = new ChangeActor.MemberSeen(address, roles.ToImmutableHashSet(), IsRemoved: false);
        await RecordAsync(actor, "before");

        actor.Tell(member);
        Assert.Equal(hasGap, (await GetLatestChangeAsync(actor)).PrecedesGap);
        await RecordAsync(actor, "during");
        Assert.Equal(hasGap, (await GetLatestChangeAsync(actor)).PrecedesGap);

        actor.Tell(member with { IsRemoved = true });
        await RecordAsync(actor, "after");
        Assert.False((await GetLatestChangeAsync(actor)).PrecedesGap);
    }

    private static async Task<ChangeSummary> GetLatestChangeAsync(IActorRef actor) =>
        (
            await actor.Ask<ChangeAnswer>(new FindChange(Caller.Anonymous, FindChange.LatestChangeId), Patience)
        ).Changes.Single();

    private IActorRef Start(long term)
    {
        Action<IActorRef> subscribe = _ => { };
        return Sys.ActorOf(Props.Create(() => new ChangeActor(term, subscribe, clock)));
    }

    private Task<ChangeAnswer> RecordAsync(IActorRef actor, string id, int bytes = 10)
    {
        var step = new RecordedStep(StepTarget.Job, "backup", StepAction.Deleted, new string('x', bytes));
        var update = new ChangeUpdate(new ChangeHeader(id, Caller.Anonymous, "", clock.GetUtcNow())) { Steps = [step] };
        return actor.Ask<ChangeAnswer>(new RecordChanges([update], HasGap: false), Patience);
    }
}
