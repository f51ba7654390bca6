using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

[Collection(UiCollection.Name)]
public sealed class WatchedCrontabPagesSpec(UiCluster ui) : IDisposable
{
    private readonly string file = Path.Combine(ui.Crontabs, "sessions");

    [Fact]
    public async Task Groups_a_line_of_three_nodes_runs_and_pauses_it_and_shows_a_broken_line()
    {
        var cancel = TestContext.Current.CancellationToken;
        await File.WriteAllTextAsync(file, $"MAILTO=\"\"\n#Ansible: sweep sessions\n0 3 29 2 * {Environment.UserName} echo swept; false\n", cancel);
        await using var page = await ui.OpenAsync("jobs?q=sweep-sessions");
        var group = page.Page.Locator("tr.group");
        await Assertions.Expect(group).ToContainTextAsync("3 nodes");
        await File.AppendAllTextAsync(file, $"<b> * * * * {Environment.UserName} true\n", cancel);

        await group.GetByRole(AriaRole.Button).ClickAsync();
        await page.Page.Locator("tr.member").GetByRole(AriaRole.Link, new LocatorGetByRoleOptions { Name = "n2", Exact = true }).ClickAsync();
        await page.UntilSaysAsync($"Defined by {file}:3 on n2");
        await Assertions.Expect(page.Page.Locator("a[href$='/edit']")).ToHaveCountAsync(0);
        var job = page.Page.Url;
        await page.Named(AriaRole.Button, "Run now").ClickAsync();
        await ConfirmAsync(page, "Run");
        await Assertions.Expect(page.Page.GetByRole(AriaRole.Log)).ToContainTextAsync("swept");
        await page.MoveAsync("jobs?q=sweep-sessions", "1 failed");
        await page.MoveAsync($"{job}/edit", "cannot be edited");
        await page.MoveAsync(job, "Run now");
        await page.Named(AriaRole.Button, "Pause").ClickAsync();
        await ConfirmAsync(page, "Pause");
        await ConfirmAsync(page, "Done");
        await page.UntilSaysAsync("Scheduled runs are paused");

        await page.MoveAsync("jobs?q=sweep-sessions", "1 paused");
        await group.GetByRole(AriaRole.Button).ClickAsync();
        await Assertions.Expect(page.Page.Locator("tr.member")).ToHaveCountAsync(3);
        await page.AssertEveryLookAsync("watched-jobs");

        await page.MoveAsync("nodes", $"On n1, n2, n3: {file}:4");
        await page.MoveAsync("", "Next runs");
        await page.UntilSaysAsync($"{file}:4");
    }

    public void Dispose() => File.Delete(file);

    private static Task ConfirmAsync(UiPage page, string button) =>
        page.Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = button }).Last.ClickAsync();
}
