using Akka.Actor;
using Akka.TestKit.Xunit;
using Dcron.Actors.Membership;
using Dcron.Core.Membership;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Membership;

public sealed class JournalWarmUpSpec(ITestOutputHelper output)
    : TestKit(
        LongTimeouts.Settings + "akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem",
        output
    )
{
    [Fact]
    public async Task Opens_the_journal_a_fixed_delay_after_cluster_creation_despite_clock_skew()
    {
        var clock = new FakeTimeProvider();
        var warmUp = await WatchAsync(Sys.ActorOf(Props.Create(() => new JournalWarmUp(clock))));
        warmUp.Tell(
            MemberList.CreateInitial(
                "c",
                "payroll",
                new ListChange("first", ListChangeKind.Founded, "a", "", clock.GetUtcNow().AddDays(1), [])
            )
        );
        await warmUp.Ask<ActorIdentity>(new Identify(null));
        Assert.Null(await FindJournalAsync());

        clock.Advance(JournalWarmUp.DelayAfterClusterFormation);

        await ExpectTerminatedAsync(warmUp);
        Assert.NotNull(await FindJournalAsync());
    }

    private async Task<IActorRef?> FindJournalAsync() =>
        (
            await Sys.ActorSelection("/system/akka.persistence.journal.inmem").Ask<ActorIdentity>(new Identify(null))
        ).Subject;
}
