using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

[Collection(UiCollection.Name)]
public sealed class CrontabImportSpec(UiCluster ui)
{
    [Fact]
    public async Task Importing_a_line_updates_the_job_that_an_earlier_release_named_after_the_shell()
    {
        const string Line = "0 3 29 2 * /bin/bash -l -c 'rake db:clean'";
        var node = ui.Cluster.Nodes[0];
        var former = Dcron.Core.Crontabs.CrontabReader.Read(Line, new()).Jobs[0].LegacyName!.Value.Value;
        await node.PutJobAsync(
            former,
            new { schedule = "0 3 29 2 *", work = new { kind = "shell", command = "date" } }
        );
        await using var page = await ui.OpenAsync($"jobs/{former}");
        await page.WaitForTextAsync("0 3 29 2 *");
        await page.LoadAsync("import");

        await page.FindByRole(AriaRole.Textbox, "Crontab (output of crontab -l)").FillAsync(Line);

        await page.WaitForTextAsync("Updates the existing job");
        await page.Page.GetByLabel("Run as").FillAsync("deploy");
        await page.WaitForTextAsync($"Already imported without a user, as {former}");
        (await node.Http.DeleteAsync($"/api/jobs/{former}")).EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task Import_does_not_apply_the_browser_time_zone_to_an_existing_job()
    {
        var node = ui.Cluster.Nodes[0];
        await node.PutJobAsync(
            "zone-kept",
            new { schedule = "0 3 29 2 *", work = new { kind = "shell", command = "date" } }
        );
        await using var page = await ui.OpenAsync("jobs/zone-kept");
        await page.WaitForTextAsync("0 3 29 2 *");
        await page.LoadAsync("import");
        var crontab = page.FindByRole(AriaRole.Textbox, "Crontab (output of crontab -l)");
        var updates = page.Page.GetByText("Updates the existing job");

        await crontab.FillAsync("# dcron: name=zone-kept\n0 3 29 2 * uptime");
        await Assertions.Expect(updates).ToBeVisibleAsync();
        await crontab.FillAsync("# dcron: name=zone-kept\n0 3 29 2 * date");
        await Assertions.Expect(page.Page.Locator(".preview code")).ToHaveTextAsync("date");
        await Assertions.Expect(updates).ToBeHiddenAsync();

        await page.FillAndSubmitAsync("Time zone of the source host", "Asia/Tokyo");
        await Assertions.Expect(updates).ToBeVisibleAsync();
        (await node.Http.DeleteAsync("/api/jobs/zone-kept")).EnsureSuccessStatusCode();
    }
}
