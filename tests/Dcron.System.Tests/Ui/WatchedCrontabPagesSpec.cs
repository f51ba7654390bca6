using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

[Collection(UiCollection.Name)]
public sealed class WatchedCrontabPagesSpec(UiCluster ui) : IDisposable
{
    private readonly string file = Path.Combine(ui.Crontabs, "sessions");

    [Fact]
    public async Task A_line_shared_by_three_nodes_is_grouped_can_be_run_and_paused_and_an_invalid_line_is_flagged()
    {
        var cancel = TestContext.Current.CancellationToken;
        await File.WriteAllTextAsync(
            file,
            $"MAILTO=\"\"\n#Ansible: sweep sessions\n0 3 29 2 * {Environment.UserName} echo swept; false\n",
            cancel
        );
        await using var page = await ui.OpenAsync("jobs?q=sweep-sessions");
        var group = page.Page.Locator("tr.group");
        await Assertions.Expect(group).ToContainTextAsync("3 nodes");
        await File.AppendAllTextAsync(file, $"<b> * * * * {Environment.UserName} true\n", cancel);

        await group.GetByRole(AriaRole.Button).ClickAsync();
        await page
            .Page.Locator("tr.member")
            .GetByRole(AriaRole.Link, new LocatorGetByRoleOptions { Name = "n2", Exact = true })
            .ClickAsync();
        await page.WaitForTextAsync($"Defined by {file}:3 on n2");
        await Assertions.Expect(page.Page.Locator("a[href$='/edit']")).ToHaveCountAsync(0);
        var job = page.Page.Url;
        await page.FindByRole(AriaRole.Button, "Run now").ClickAsync();
        await ConfirmAsync(page, "Run");
        await Assertions.Expect(page.Page.GetByRole(AriaRole.Log)).ToContainTextAsync("swept");
        await page.NavigateInAppAsync("jobs?q=sweep-sessions", "1 failed");
        await page.NavigateInAppAsync($"{job}/edit", "cannot be edited");
        await page.NavigateInAppAsync(job, "Run now");
        await page.FindByRole(AriaRole.Button, "Pause").ClickAsync();
        await ConfirmAsync(page, "Pause");
        await ConfirmAsync(page, "Done");
        await page.WaitForTextAsync("Scheduled runs are paused");

        await page.NavigateInAppAsync("jobs?q=sweep-sessions", "1 paused");
        await group.GetByRole(AriaRole.Button).ClickAsync();
        await Assertions.Expect(page.Page.Locator("tr.member")).ToHaveCountAsync(3);
        await page.AssertAllLayoutsAsync("watched-jobs");

        await page.NavigateInAppAsync("nodes", $"On n1, n2, n3: {file}:4");
        await page.NavigateInAppAsync("", "Next runs");
        await page.WaitForTextAsync($"{file}:4");
    }

    public void Dispose() => File.Delete(file);

    private static Task ConfirmAsync(UiPage page, string button) =>
        page
            .Page.GetByRole(AriaRole.Dialog)
            .GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = button })
            .Last.ClickAsync();
}
