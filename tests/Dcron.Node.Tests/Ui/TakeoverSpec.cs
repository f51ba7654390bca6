using Microsoft.Playwright;

namespace Dcron.Node.Tests.Ui;

/// <summary>A page outlives the scheduler, and even its own node.</summary>
[Collection(UiCollection.Name)]
public sealed class TakeoverSpec(UiCluster ui)
{
    [Fact]
    public async Task An_open_page_tells_who_schedules_after_a_takeover_and_comes_back_with_its_node()
    {
        var old = await ui.Cluster.SchedulerAsync();
        var other = ui.Cluster.Nodes.First(n => n != old);
        await using var onOther = await ui.OpenAsync("nodes", node: other);
        await using var onOld = await ui.OpenAsync("nodes", node: old);
        onOld.MayComplain = true;
        var badge = onOther.Page.Locator("header a[href=cluster]");
        await Assertions.Expect(badge).ToContainTextAsync(old.Name);

        await old.KillAsync();
        await Assertions.Expect(badge).Not.ToContainTextAsync(old.Name, new LocatorAssertionsToContainTextOptions { Timeout = 30_000 });
        await Assertions.Expect(onOld.Page.GetByText("Reconnecting…")).ToBeVisibleAsync(new LocatorAssertionsToBeVisibleOptions { Timeout = 30_000 });

        old.Restart();
        await old.UntilReadyAsync();
        await Assertions.Expect(onOld.Page.GetByText("Reconnecting…")).ToBeHiddenAsync(new LocatorAssertionsToBeHiddenOptions { Timeout = 60_000 });
        await onOld.UntilLiveAsync();
        await Assertions.Expect(onOld.Named(AriaRole.Heading, "Nodes")).ToBeVisibleAsync();
        await ui.Cluster.UntilAllUpAsync();
    }
}
