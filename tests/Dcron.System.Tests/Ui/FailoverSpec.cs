using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

/// <summary>Checks that an open page survives a scheduler failover and a restart of its own node.</summary>
[Collection(UiCollection.Name)]
public sealed class FailoverSpec(UiCluster ui)
{
    [Fact]
    public async Task An_open_page_shows_the_new_scheduler_after_a_failover_and_reconnects_to_its_node()
    {
        var old = await ui.Cluster.GetActiveSchedulerAsync();
        var other = ui.Cluster.Nodes.First(n => n != old);
        await using var onOther = await ui.OpenAsync("nodes", node: other);
        await using var onOld = await ui.OpenAsync("nodes", node: old);
        onOld.AllowsConsoleErrors = true;
        var badge = onOther.Page.Locator("header a[title^='Active scheduler:']");
        var oldBadge = onOther.Page.Locator($"header a[title^='Active scheduler: {old.Name} ']");
        await Assertions.Expect(oldBadge).ToBeVisibleAsync();

        await old.TerminateAsync();
        try
        {
            await Assertions.Expect(oldBadge).ToBeHiddenAsync();
            await Assertions.Expect(badge).ToBeVisibleAsync();
            await Assertions.Expect(onOld.Page.GetByText("Last updated at")).ToBeVisibleAsync();
            await Assertions.Expect(onOld.Page.Locator("header .badge")).ToBeHiddenAsync();
            await onOld.TakeScreenshotAsync("disconnected");

            await onOther.WaitForTextAsync("2 of 3 up");
            await using (var ofOld = await ui.OpenAsync($"nodes/{old.Name}", node: other))
                await Assertions
                    .Expect(ofOld.Page.Locator("p.description:has-text('Since')"))
                    .ToContainTextAsync("it ");
            await onOther.FindByRole(AriaRole.Button, $"Retire {old.Name}").WaitForAsync();
            await onOther.TakeScreenshotAsync("absent-node");
            var size = onOther.Page.ViewportSize!;
            await onOther.Page.SetViewportSizeAsync(390, 2000);
            await Assertions
                .Expect(onOther.FindByRole(AriaRole.Button, $"Retire {old.Name}"))
                .ToBeInViewportAsync(new() { Ratio = 0.99f });
            await onOther.Page.SetViewportSizeAsync(size.Width, size.Height);
            await onOther.FindByRole(AriaRole.Button, $"Retire {old.Name}").ClickAsync();
            await onOther.FindByRole(AriaRole.Button, "Yes, retire").ClickAsync();
            await onOther.WaitForTextAsync("2 of 2 up");
        }
        finally
        {
            // The other specs of the collection need all three nodes.
            old.Restart();
            await old.UntilReadyAsync();
            await ui.Cluster.UntilAllUpAsync();
        }

        await Assertions.Expect(onOld.Page.GetByText("Reconnecting…")).ToBeHiddenAsync();
        await onOld.WaitUntilInteractiveAsync();
        await Assertions.Expect(onOld.FindByRole(AriaRole.Heading, "Nodes")).ToBeVisibleAsync();
    }
}
