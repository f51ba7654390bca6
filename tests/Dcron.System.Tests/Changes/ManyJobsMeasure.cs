using System.Diagnostics;
using System.Net.Http.Json;
using Dcron.SystemTests.Ui;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Changes;

/// <summary>Times bulk changes of 20,000 jobs on three nodes. Runs only on request, because it is slow and leaves its
/// jobs in the cluster. After a Release build, run <c>tests/Dcron.System.Tests/bin/Release/net11.0/Dcron.System.Tests
/// -class '*ManyJobsMeasure' -explicit only -showLiveOutput</c>.</summary>
[Collection(UiCollection.Name)]
public sealed class ManyJobsMeasure(UiCluster ui, ITestOutputHelper output)
{
    private const int Count = 20_000;

    [Fact(Explicit = true)]
    public async Task Lists_edits_deletes_and_undoes_twenty_thousand_jobs()
    {
        var node = ui.Cluster.Nodes[0];
        var hour = (TimeProvider.System.GetUtcNow().Hour + 6) % 24;
        var jobs = Enumerable
            .Range(0, Count)
            .Select(i => new
            {
                name = $"mass-{i:00000}",
                schedule = $"0 {hour} * * *",
                work = new { kind = "noop" },
                labels = new { team = $"t{i % 50}" },
            });
        foreach (var some in jobs.Chunk(500))
            (await node.Http.PostAsJsonAsync("/api/jobs:apply", some)).EnsureSuccessStatusCode();
        await using var page = await ui.OpenAsync("jobs");

        for (var i = 0; i < 5; i++)
        {
            await TimeAsync(
                "the list, until its rows are there",
                () => page.Page.GotoAsync(page.UrlOf("jobs"), new() { WaitUntil = WaitUntilState.Commit }),
                "mass-00000"
            );
            await TimeAsync("from then until it answers to clicks", page.WaitUntilInteractiveAsync, "mass-00000");
            await TimeAsync(
                "a search",
                () => page.Page.GetByLabel("Search by name").FillAsync("mass-1777"),
                "mass-17779"
            );
            await TimeAsync(
                "an empty page, until it answers to clicks",
                () => page.LoadAsync("not-found"),
                "There is no page at this URL"
            );
            await TimeAsync(
                "the list, from another page",
                () => page.Page.EvaluateAsync("Blazor.navigateTo('jobs')"),
                "mass-00000"
            );
        }

        await TimeAsync(
            "the plan of a spread",
            () => page.Page.EvaluateAsync("Blazor.navigateTo('spread')"),
            "Spread this hour"
        );
        foreach (var (order, found, after) in new[] { ("Edit", "label=new%3D1", Count), ("Delete", "q=mass-", 0) })
        {
            await page.LoadAsync("jobs?q=mass-");
            await ClickAsync("Select all matches");
            await ClickAsync(order);
            if (order == "Edit")
            {
                await page.FindByRole(AriaRole.Combobox, "Labels").FillAsync("new=1");
                await TimeAsync(
                    "the forecast",
                    () => page.FindByRole(AriaRole.Combobox, "Minute").FillAsync("7"),
                    "20,000 runs of 20,000 jobs move"
                );
            }

            await TimeAsync(order, () => ClickAsync($"{order} 20,000 jobs"), "20,000 jobs done", pace: 250);
            Assert.Equal(after, await TotalAsync(found));
            await TimeAsync("its undo", () => ClickAsync("Undo"), "20,000 jobs reverted", pace: 250);
            Assert.Equal(Count - after, await TotalAsync(found));
        }

        Task ClickAsync(string button) => page.FindByRole(AriaRole.Button, button).ClickAsync();

        async Task<int> TotalAsync(string query) =>
            (await node.GetAsync("/api/jobs?limit=1&" + query)).GetProperty("total").GetInt32();

        async Task TimeAsync(string what, Func<Task> act, string shows, int pace = 20)
        {
            var watch = Stopwatch.StartNew();
            await act();
            var waitOptions = new PageWaitForFunctionOptions { PollingInterval = pace, Timeout = 300_000 };
            await page.Page.WaitForFunctionAsync(
                "text => document.body?.textContent.includes(text)",
                shows,
                waitOptions
            );
            output.WriteLine($"{watch.Elapsed.TotalSeconds, 7:0.00} s  {what}");
        }
    }
}
