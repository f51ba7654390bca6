using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

[Collection(UiCollection.Name)]
public sealed class EditorPageSpec(UiCluster ui)
{
    [Fact]
    public async Task Creates_a_job_from_the_form()
    {
        await using var page = await ui.OpenAsync("new");

        await Assertions
            .Expect(page.Page.Locator(".editor"))
            .ToBeInViewportAsync(new LocatorAssertionsToBeInViewportOptions { Ratio = 1 });
        await page.OpenSectionsAsync();
        await page.FindByRole(AriaRole.Button, "Create job").ClickAsync();
        await Assertions.Expect(page.Page.GetByText("Job not saved")).ToBeVisibleAsync();
        await Field(page, "Name").FillAsync("by-form");
        await Assertions.Expect(page.Page.GetByText("Job not saved")).ToBeHiddenAsync();
        await Field(page, "Schedule").FillAsync("30 2 * * 1-5");
        await Field(page, "Command").FillAsync("echo <b>\"hello\"</b> & goodbye");
        await Field(page, "Labels").FillAsync("team=ops\ncost=low");
        await Field(page, "Max attempts").FillAsync("3");
        await Assertions
            .Expect(Yaml(page))
            .ToHaveValueAsync(
                "name: by-form\nlabels:\n  team: ops\n  cost: low\nschedule: 30 2 * * 1-5\ntimezone: Europe/Berlin\nwork:\n  kind: shell\n  command: echo <b>\"hello\"</b> & goodbye\nretry:\n  attempts: 3\n"
            );
        await Assertions.Expect(page.Page.GetByText("One of these 3 nodes:")).ToBeVisibleAsync();
        await page.TakeScreenshotAsync("editor-filled");
        await page.FindByRole(AriaRole.Button, "Create job").ClickAsync();
        await page.WaitForAddressAsync("jobs/by-form");

        var job = await GetJobAsync("by-form");
        Assert.Equal("echo <b>\"hello\"</b> & goodbye", job.GetProperty("work").GetProperty("command").GetString());
        Assert.Equal(3, job.GetProperty("retry").GetProperty("attempts").GetInt32());
    }

    [Fact]
    public async Task Sets_the_owner_the_failure_handling_and_the_alert_options()
    {
        (string Label, string Text)[] fields =
        [
            ("Name", "on-call"),
            ("Schedule", "@manually"),
            ("Command", "rsync -a /srv/ backup:/srv/"),
            ("Owner", "Ops"),
            ("Owner email", "ops@example.org"),
            ("Success exit codes", "23, 24"),
            ("No-retry exit codes", "1"),
            ("Pause after failures", "2"),
            ("Keep firing for", "10m"),
            ("Runbook URL", "https://wiki.example.org/mirror"),
        ];
        await using var page = await ui.OpenAsync("new");
        await page.OpenSectionsAsync();
        foreach (var (label, text) in fields)
            await Field(page, label).FillAsync(text);

        await Field(page, "Labels").FillAsync("team ops");
        await Field(page, "Alert after failures").FillAsync("3");
        await page.FindByRole(AriaRole.Button, "Create job").ClickAsync();
        await Assertions.Expect(page.Page.GetByText("Job not saved")).ToBeVisibleAsync();
        await Assertions.Expect(page.Page.GetByText("Has no value for 'team ops'").First).ToBeVisibleAsync();
        await Assertions.Expect(page.Page.GetByText("would pause without an alert").First).ToBeVisibleAsync();
        await page.AssertAllLayoutsAsync("editor-refused");

        await Field(page, "Labels").FillAsync("team: ops");
        await Field(page, "Alert after failures").FillAsync("2");
        await page.FindByRole(AriaRole.Button, "Create job").ClickAsync();
        await page.WaitForAddressAsync("jobs/on-call");

        var job = await GetJobAsync("on-call");
        Assert.Equal("""{"team":"ops"}""", job.GetProperty("labels").GetRawText());
        Assert.Equal("""{"name":"Ops","email":"ops@example.org"}""", job.GetProperty("owner").GetRawText());
        Assert.Equal("""{"afterFailures":2,"keepFiringFor":"10m"}""", job.GetProperty("alerts").GetRawText());
        Assert.Equal("[23,24]", job.GetProperty("work").GetProperty("successExitCodes").GetRawText());
        await page.LoadAsync("jobs/on-call/edit");
        await Assertions
            .Expect(page.Page.Locator("details[open] summary b"))
            .ToHaveTextAsync(["About", "Failure handling", "Alerts"]);
        foreach (var (label, text) in fields)
            await Assertions.Expect(Field(page, label)).ToHaveValueAsync(text);
    }

    [Fact]
    public async Task Creates_a_job_from_YAML_and_keeps_the_form_in_sync()
    {
        await using var page = await ui.OpenAsync("new");

        await Yaml(page)
            .FillAsync(
                "name: by-yaml\nschedule: '@every 90s'\npriority: 7\nwork: {kind: http, url: 'http://127.0.0.1:1/'}\n"
            );
        await Assertions.Expect(Field(page, "URL")).ToHaveValueAsync("http://127.0.0.1:1/");
        await page.OpenSectionsAsync();
        await Field(page, "Description").FillAsync("Written as YAML");
        await page.FindByRole(AriaRole.Button, "Create job").ClickAsync();
        await page.WaitForAddressAsync("jobs/by-yaml");

        var job = await GetJobAsync("by-yaml");
        Assert.Equal(7, job.GetProperty("priority").GetInt32());
        Assert.Equal("Written as YAML", job.GetProperty("description").GetString());
    }

    [Fact]
    public async Task Restores_the_draft_after_a_reload()
    {
        await using var page = await ui.OpenAsync("new");
        await Yaml(page).FillAsync("name: half-written\n");
        page.Page.Dialog += (_, question) => _ = question.AcceptAsync();

        await page.Page.ReloadAsync();

        await Assertions.Expect(Yaml(page)).ToHaveValueAsync("name: half-written\n");
        await Assertions.Expect(Field(page, "Name")).ToHaveValueAsync("half-written");
    }

    [Fact]
    public async Task Warns_when_a_restored_draft_is_based_on_an_outdated_revision()
    {
        foreach (var command in (string[])["echo 1", "echo 2"])
            await ui
                .Cluster.Nodes[0]
                .PutJobAsync("half-edited", new { schedule = "@manually", work = new { kind = "shell", command } });
        await using var page = await ui.OpenAsync("jobs/half-edited/edit");
        await page.Page.EvaluateAsync(
            "() => sessionStorage.setItem('dcron-draft' + location.pathname, JSON.stringify({ revision: 1, text: 'name: half-edited\\nschedule: \\'@manually\\'\\nwork: {kind: shell, command: echo 1}\\npriority: 5\\n' }))"
        );

        await page.LoadAsync("jobs/half-edited/edit");

        await Assertions.Expect(page.Page.GetByText("Someone else changed this job")).ToBeVisibleAsync();
        Assert.Contains("priority: 5", await Yaml(page).InputValueAsync());
    }

    [Fact]
    public async Task Imports_jobs_from_a_pasted_crontab()
    {
        await using var page = await ui.OpenAsync("new");

        await page
            .Page.GetByLabel("Paste a crontab line")
            .FillAsync("1 1 * * * /usr/bin/one\n2 2 * * * /usr/bin/two\n");
        await page.FindByRole(AriaRole.Button, "import them").ClickAsync();
        var crontab = page.FindByRole(AriaRole.Textbox, "Crontab (output of crontab -l)");
        await Assertions.Expect(crontab).ToHaveValueAsync("1 1 * * * /usr/bin/one\n2 2 * * * /usr/bin/two\n");
        await crontab.FillAsync("# dcron:name=by-crontab\n*/5 1 * * * /usr/bin/true --once\n61 * * * * never\n");
        var preview = page.FindByRole(AriaRole.Region, "Import preview");
        await Assertions.Expect(preview.GetByText("by-crontab")).ToBeVisibleAsync();
        await Assertions.Expect(preview.GetByText("61 * * * * never")).ToBeVisibleAsync();
        await page.ReloadAsync();
        await Assertions.Expect(preview.GetByText("by-crontab")).ToBeVisibleAsync();
        await Field(page, "Time zone of the source host").FillAsync("UTC");
        await page.TakeScreenshotAsync("import-preview");
        await page.FindByRole(AriaRole.Button, "Import 1 job").ClickAsync();
        await Assertions.Expect(page.Page.GetByText("1 job done")).ToBeVisibleAsync();
        await page.FindByRole(AriaRole.Button, "Go to jobs").ClickAsync();
        await page.WaitForAddressAsync("jobs");

        Assert.Equal(
            "/usr/bin/true --once",
            (await GetJobAsync("by-crontab")).GetProperty("work").GetProperty("command").GetString()
        );
    }

    [Fact]
    public async Task Asks_whether_an_ambiguous_crontab_line_names_a_user()
    {
        await using var page = await ui.OpenAsync("new");

        await page.Page.GetByLabel("Paste a crontab line").FillAsync("0 3 * * * joe /srv/run.sh");
        await page.FindByRole(AriaRole.Button, "the user to run as").ClickAsync();

        await Assertions.Expect(Field(page, "Command")).ToHaveValueAsync("/srv/run.sh");
        await Assertions.Expect(Field(page, "Run as")).ToHaveValueAsync("joe");
        await Assertions.Expect(page.Page.GetByText("Runs as joe, the user named in the line")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Shows_a_concurrent_edit_and_merges_both_changes()
    {
        await PutAsync("0 3 * * *");
        await using var page = await ui.OpenAsync("jobs/by-two/edit");
        await page.OpenSectionsAsync();
        await Field(page, "Description").FillAsync("Mine");

        await PutAsync("0 5 * * *");
        await Assertions.Expect(page.Page.GetByText("Someone else changed this job")).ToBeVisibleAsync();
        await Assertions.Expect(page.Page.Locator("ins")).ToHaveTextAsync("0 5 * * *");
        await page.TakeScreenshotAsync("editor-overtaken");
        await page.FindByRole(AriaRole.Button, "Apply my changes to their version").ClickAsync();
        await Assertions.Expect(Field(page, "Schedule")).ToHaveValueAsync("0 5 * * *");
        await page.FindByRole(AriaRole.Button, "Save").ClickAsync();
        await page.WaitForAddressAsync("jobs/by-two");

        var job = await GetJobAsync("by-two");
        Assert.Equal(
            ("Mine", "0 5 * * *"),
            (job.GetProperty("description").GetString(), job.GetProperty("schedule").GetString())
        );
    }

    private static ILocator Field(UiPage page, string label) =>
        page.Page.GetByLabel(label, new PageGetByLabelOptions { Exact = true });

    private static ILocator Yaml(UiPage page) => Field(page, "The job as YAML");

    private Task PutAsync(string schedule) =>
        ui.Cluster.Nodes[0].PutJobAsync("by-two", new { schedule, work = new { kind = "noop" } });

    // Retries until the scheduler itself responds. If it is slow, the node serves its read model and marks the response
    // as stale.
    private async Task<JsonElement> GetJobAsync(string name)
    {
        JsonElement job = default;
        await Until.TrueAsync(
            $"the scheduler shows {name}",
            async () =>
            {
                using var answer = await ui.Cluster.Nodes[0].Http.GetAsync("/api/jobs/" + name);
                if (answer.Headers.Contains("X-Dcron-Stale-Seconds"))
                    return false;
                answer.EnsureSuccessStatusCode();
                job = await answer.Content.ReadFromJsonAsync<JsonElement>();
                return true;
            },
            () => ui.Cluster.AllLogs
        );
        return job;
    }
}
