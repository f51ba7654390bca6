using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

[Collection(UiCollection.Name)]
public sealed class NodesPageSpec(UiCluster ui)
{
    [Fact]
    public async Task Filters_nodes_by_group_and_name_and_keeps_filters_in_the_URL()
    {
        await using var page = await ui.OpenAsync("nodes?group=rack");
        await page.FindByRole(AriaRole.Link, "without this tag").ClickAsync();
        await page.WaitForTextAsync("no rack");
        await page.Page.GetByLabel("Find a node").PressSequentiallyAsync("n3");
        await page.WaitForTextAsync("1 of 3 nodes");
        await page.Page.WaitForFunctionAsync("() => location.search.includes('q=n3')");
        await page.ReloadAsync();
        await page.WaitForTextAsync("1 of 3 nodes");
    }

    [Fact]
    public async Task Hands_over_scheduling()
    {
        var old = await ui.Cluster.GetActiveSchedulerAsync();
        var other = ui.Cluster.Nodes.First(node => node != old);
        var logged = old.Log.Length;
        await using var page = await ui.OpenAsync("nodes?label=team%3Dops", node: other);

        await page.FindByRole(AriaRole.Button, "Hand over scheduling").ClickAsync();
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Hand over", Exact = true }).ClickAsync();

        await TrueAsync("the node has rejoined", () => old.Log[logged..].Contains("dcron is ready"), () => old.Log);
        await old.UntilReadyAsync();
        await ui.Cluster.UntilAllUpAsync();
        Assert.NotSame(old, await ui.Cluster.GetActiveSchedulerAsync());
    }

    [Fact]
    public async Task Drains_and_undrains_a_node()
    {
        await using var page = await ui.OpenAsync("nodes");
        var row = page.Page.Locator("tr", new PageLocatorOptions { HasText = "node=n3" });

        await row.GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = "Drain" }).ClickAsync();
        await page.Page.GetByLabel("Reason").FillAsync("new disk");
        await page.FindByRole(AriaRole.Button, "Drain node").ClickAsync();
        await Assertions.Expect(row).ToContainTextAsync("new disk");

        await row.GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = "Undrain" }).ClickAsync();
        await page
            .Page.GetByRole(AriaRole.Dialog)
            .GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = "Undrain node" })
            .ClickAsync();
        await Assertions.Expect(row).Not.ToContainTextAsync("new disk");
    }
}
