using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Settings;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Executor;

/// <summary>An executor whose tags are reloaded.</summary>
public sealed class ExecutorTagsSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Warns_once_that_an_older_scheduler_ignores_reloaded_tags_and_sends_them_to_the_next_one()
    {
        var log = CreateTestProbe();
        Sys.EventStream.Subscribe(log, typeof(Warning));
        var executor = Start();
        await SendHelloAsync(executor, 1, awaitsReturn: false);
        await GrantLeaseAsync(executor);
        await AdvanceAsync(executor, Second);
        await AssertNoMessageAsync(log);

        var profile = Reload();
        await AdvanceAsync(executor, Second);
        await AdvanceAsync(executor, Second);

        Assert.Contains(
            "ignores reloaded tags",
            $"{(await log.ExpectMsgAsync<Warning>()).Message}",
            StringComparison.Ordinal
        );
        await AssertNoMessageAsync(log);
        Assert.Equal(profile, (await SendHelloAsync(executor, 2, awaitsReturn: true)).Profile);
    }

    [Fact]
    public async Task Requests_a_new_handshake_after_a_tag_reload_if_the_scheduler_supports_it()
    {
        var executor = Start();
        await SendHelloAsync(executor, 1, awaitsReturn: true);

        Reload();
        await AdvanceAsync(executor, Second);

        Assert.True((await Scheduler.ExpectMsgAsync<OrdersTaken>()).WantsHello);
    }

    private NodeProfile Reload()
    {
        var none = ImmutableSortedDictionary<string, string>.Empty;
        var profile = new NodeProfile(1, none.Add("dc", "us"), none);
        ReloadedSettings.For(Sys).Profile.Set(profile);
        return profile;
    }
}
