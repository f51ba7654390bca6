using System.Net.Http.Json;
using Dcron.SystemTests.EndToEnd;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

/// <summary>Imports jobs from a running Dkron in the web UI. A Dcron node simulates Dkron through its <c>/v1</c>
/// API.</summary>
[Collection(UiCollection.Name)]
public sealed class DkronImportSpec(UiCluster ui)
{
    [Fact]
    public async Task Previews_Dkron_jobs_and_imports_them_paused()
    {
        await using var old = await OneNode.StartInProcessAsync();
        foreach (
            var (name, schedule) in (ValueTuple<string, string>[])
                [("old-nightly", "0 0 3 * * *"), ("old-hourly", "@hourly")]
        )
        {
            using var answer = await old.Process.Http.PostAsJsonAsync(
                "/v1/jobs",
                new
                {
                    name,
                    schedule,
                    executor = "shell",
                    executor_config = new { command = "echo from the old one" },
                }
            );
            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        }

        await using var page = await ui.OpenAsync("import?label=team%3Dops");
        await page.Page.GetByLabel("Dkron URL").FillAsync("http://127.0.0.1:1");
        await page.FindByRole(AriaRole.Button, "Preview jobs").ClickAsync();
        await Assertions.Expect(page.Page.Locator("[aria-invalid=true]").First).ToBeVisibleAsync();
        await page.Page.GetByLabel("Dkron URL").FillAsync(old.Process.Http.BaseAddress!.ToString());
        await page.FindByRole(AriaRole.Button, "Preview jobs").ClickAsync();
        await Assertions
            .Expect(page.Page.GetByRole(AriaRole.Cell, new PageGetByRoleOptions { Name = "old-nightly" }))
            .ToBeVisibleAsync();
        await page.TakeScreenshotAsync("import-dkron-1440-light");
        await page.AssertAccessibleAsync();

        await page.FindByRole(AriaRole.Button, "Copy 2 jobs").ClickAsync();
        await page.FindByRole(AriaRole.Button, "Go to jobs").ClickAsync();
        await Assertions
            .Expect(page.Page)
            .ToHaveURLAsync(new Uri(ui.Cluster.Nodes[0].Http.BaseAddress!, "jobs").ToString());

        var copied = await ui.Cluster.Nodes[0].GetAsync("/api/jobs/old-nightly");
        Assert.Equal(
            ("0 0 3 * * *", "paused"),
            (copied.GetProperty("schedule").GetString(), copied.GetProperty("state").GetString())
        );
    }
}
