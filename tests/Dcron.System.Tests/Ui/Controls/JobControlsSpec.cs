using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Dcron.SystemTests.Ui.Controls;

[Collection(nameof(ControlsCollection))]
public sealed class JobControlsSpec(ProxiedNode node) : ControlsSpec(node)
{
    [Fact]
    public async Task Runs_and_kills_a_job_and_deletes_its_output()
    {
        await StartAsync(withLabel: true, $"jobs/{First}", "echo $((6 * 7))-$WHO-$1; sleep 600");
        await ClickAsync("Run now");
        await Field("Variables").FillAsync("WHO=ada");
        await ConfirmAsync("Run");
        await Ui.WaitForTextAsync("42-ada");
        var execution = "executions/" + new Uri(Ui.Page.Url).Segments[^1];

        await ClickAsync("Kill");
        await Field("Reason").FillAsync("seen enough");
        await ConfirmAsync("Kill");
        await Node.UntilAsync($"executions?job={First}&outcome=cancelled", "seen enough");
        await Node.UntilAsync(execution, "42-ada");

        await GoToAsync($"jobs/{First}", "Latest run");
        await ChooseFromMenuAsync("Delete output");
        await ConfirmAsync("Delete output");
        await Ui.WaitForTextAsync("[output deleted]");
        await Ui.WaitUntilInteractiveAsync();
        await Node.UntilAsync(execution, "42-ada", contains: false);
    }

    [Theory]
    [InlineData("allow", "another copy starts", 2, 2)]
    [InlineData("skip", "this run is refused", 2, 2)]
    [InlineData("queue", "this run waits", 2, 1)]
    [InlineData("replace", "it is killed", 1, 1)]
    public async Task Run_now_says_what_happens_to_a_running_job(string overlap, string says, int open, int running)
    {
        await StartAsync(withLabel: true, $"jobs/{First}");
        await PutJobAsync(First, "sleep 600", overlap: overlap);
        await Node.PostAsync($"jobs/{First}/run");
        await FindButton("main", $"Kill {First}").WaitForAsync();

        await ClickAsync("Run now");
        await Ui.WaitForTextAsync($"The job is already running, so {says}");
        await Ui.TakeScreenshotAsync($"run-{overlap}");
        var force = Ui.Page.GetByLabel("Force the run");
        await Expect(force).ToHaveCountAsync(overlap == "allow" ? 0 : 1);
        if (overlap == "skip")
        {
            await FindButton(".mud-dialog", "Run").ClickAsync();
            await Ui.WaitForTextAsync("is still running or queued");
            await Expect(Ui.Page.Locator(".mud-dialog p.wrong")).ToContainTextAsync($"{First}.");
            await force.CheckAsync();
            await Ui.WaitForTextAsync("another copy starts");
        }

        await ConfirmAsync("Run");
        await SeenAsync(
            "the runs are as announced",
            () => GetJobAsync(First),
            job =>
            {
                var runs = job.GetProperty("open").EnumerateArray().Select(run => run.GetRawText()).ToList();
                return runs.Count == open && runs.Count(run => run.Contains("\"running\"")) == running;
            }
        );
        await Node.UntilAsync($"executions?job={First}&outcome=cancelled", First, overlap == "replace");
    }

    [Fact]
    public async Task The_running_filter_lists_a_paused_job_that_still_runs()
    {
        await StartAsync(withLabel: true, "jobs", "sleep 600");
        await Node.PostAsync($"jobs/{First}/run");
        await Node.UntilAsync($"jobs/{First}", "\"state\":\"running\"");
        await Node.PostAsync($"jobs/{First}/pause");
        await Ui.FindByRole(AriaRole.Link, "Paused 1").WaitForAsync();

        await Ui.FindByRole(AriaRole.Link, "Running 1").ClickAsync();
        await Expect(Ui.Page.Locator("tr.job")).ToHaveCountAsync(1);
        await Expect(Ui.Page.Locator("tr.job")).ToContainTextAsync(First);
    }

    [Fact]
    public async Task A_link_that_opens_in_a_new_tab_keeps_the_label()
    {
        await StartAsync(withLabel: true, "jobs");

        var tab = await Ui.Page.Context.RunAndWaitForPageAsync(() =>
            Ui.FindByRole(AriaRole.Link, "Pause many").ClickAsync(new() { Button = MouseButton.Middle })
        );

        await Expect(tab.Locator("main")).ToContainTextAsync($"Pause team={Team}");
    }

    [Fact]
    public async Task Bulk_actions_change_only_the_listed_jobs()
    {
        await StartAsync(withLabel: true, $"jobs?q={Team}");
        var jobs = $"{Listed.Length} jobs";
        await Expect(Ui.Page.Locator("tr.job")).ToHaveCountAsync(Listed.Length);

        await SelectAllAndClickAsync("Run now");
        await ConfirmAsync($"Run {jobs} now", "Done");
        await AssertOnlyListedAsync("Succeeded");

        await SelectAllAndClickAsync("Pause");
        await Field("Reason").FillAsync("new disk");
        await Ui.Page.GetByLabel("Duration").SelectOptionAsync("Until a date");
        await Expect(FindButton(".mud-dialog", $"Pause {jobs}")).ToBeDisabledAsync();
        await Ui.Page.GetByLabel("End time").FillAsync("2099-01-01T12:00");
        await ConfirmAsync($"Pause {jobs}", "Done");
        await AssertOnlyListedAsync("new disk");
        await AssertOnlyListedAsync("2099-01-01T11:00:00Z");
        await Expect(Ui.Page.Locator("tr.job:has-text('new disk')")).ToHaveCountAsync(Listed.Length);

        await SelectAllAndClickAsync("Resume");
        await ConfirmAsync($"Resume {jobs}", "Done");
        await AssertNoJobAsync("new disk");

        await SelectAllAndClickAsync("Edit");
        await Ui.Page.GetByLabel("Timeout").FillAsync("17m");
        await ConfirmAsync($"Edit {jobs}", "Done");
        await AssertOnlyListedAsync("\"17m\"");

        await SelectAllAndClickAsync("Delete");
        await FindButton(".mud-dialog", $"Delete {jobs}").ClickAsync();
        foreach (var job in new[] { First, Second, Foreign })
            await Node.UntilAsync("jobs:deleted", job, Listed.Contains(job));
        await FindButton(".mud-dialog", "Undo").ClickAsync();
        await Ui.WaitForTextAsync($"{jobs} reverted");
        await ConfirmAsync("Done");
        await AssertOnlyListedAsync("\"17m\"");

        await GoToAsync("changes", "Undo skips anything");
        await ClickAsync($"Undo: Edit timeout of {jobs}");
        await ConfirmAsync("Undo change", "Done");
        await AssertNoJobAsync("\"17m\"");
    }

    [Theory]
    [InlineData("Run now", "Run 260 jobs now", "Succeeded")]
    [InlineData("Pause", "Pause 260 jobs", "\"state\":\"paused\"")]
    [InlineData("Pause", "Pause 260 jobs", "\"state\":\"paused\"", true)]
    public async Task Stop_leaves_the_remaining_jobs_of_a_bulk_action_alone(
        string action,
        string confirm,
        string effect,
        bool isOnChangesPage = false
    )
    {
        // With the team's two jobs, these are four more than a bulk action sends at once.
        await Node.PostAsync(
            "jobs:apply",
            Enumerable
                .Range(0, 258)
                .Select(i => new
                {
                    name = $"{Team}-{i}",
                    schedule = "@manually",
                    labels = new { team = Team },
                    work = new { kind = "noop" },
                })
                .ToList()
        );
        await StartAsync(withLabel: true, "jobs");
        await Expect(Ui.Page.Locator("main")).ToContainTextAsync("All 260");
        await SelectAllAndClickAsync(action);
        await Expect(FindButton(".mud-dialog", confirm)).ToBeEnabledAsync();

        await using var changes = isOnChangesPage ? await Node.OpenAsync("changes") : null;
        var controls = changes?.Page.Locator("main") ?? Ui.Page.Locator(".mud-dialog");
        await Node.WithSuspendedPartitionsAsync(async () =>
        {
            await FindButton(".mud-dialog", confirm).ClickAsync();
            await controls.GetByRole(AriaRole.Button, new() { Name = "Stop", Exact = true }).ClickAsync();
            await controls.GetByRole(AriaRole.Button, new() { Name = "Stopping" }).WaitForAsync();
        });

        var summary = await Ui.Page.Locator(".mud-dialog b:has-text('stopped with')").InnerTextAsync();
        var done = int.Parse(summary.Split(' ')[0]);
        Assert.EndsWith($"stopped with {260 - done} remaining", summary, StringComparison.Ordinal);
        await TrueAsync("only the jobs that were sent have changed", async () =>
            (await Node.GetAsync($"jobs?label=team%3D{Team}&limit=1000"))
                .GetProperty("items")
                .EnumerateArray()
                .Count(job => job.GetRawText().Contains(effect, StringComparison.Ordinal)) == done
        );
    }

    [Fact]
    public async Task Restores_deleted_jobs()
    {
        await StartAsync(withLabel: true, "queue");
        foreach (var job in new[] { First, Second, Foreign })
            await Node.DeleteAsync($"jobs/{job}");
        await GoToAsync("deleted", First);
        await Ui.Page.GetByLabel("Find by name").FillAsync(Team);
        await Ui.FindByRole(AriaRole.Button, $" {Listed.Length} jobs").ClickAsync();
        await ConfirmAsync($"Restore {Listed.Length} jobs", "Go to jobs");
        foreach (var job in new[] { First, Second, Foreign })
            await Node.UntilAsync("jobs:deleted", job, !Listed.Contains(job));
        await Ui.WaitForTextAsync("Recent runs");

        foreach (var job in new[] { First, Second })
            await Node.DeleteAsync($"jobs/{job}");
        await GoToAsync("deleted", "kept until");
        await FindButton($".entries li:has-text('{First}')", "Restore").ClickAsync();
        await ConfirmAsync("Go to the job");
        await Ui.WaitForAddressAsync($"jobs/{First}*");
        await GoToAsync($"jobs/{Second}", "Job not found");
        await ClickAsync("Restore job");
        foreach (var job in Listed)
            await Node.UntilAsync($"jobs/{job}", Schedule);
    }

    [Theory, MemberData(nameof(WithAndWithoutLabel))]
    public async Task Creates_edits_and_duplicates_a_job(bool withLabel)
    {
        await StartAsync(withLabel, $"jobs/{First}/edit");
        await Field("Command").FillAsync("echo unsaved");
        await Ui.WaitForTextAsync("1 change");
        // The same page shows both forms, and must not save the new job over the edited one.
        await Ui.FillAndSubmitAsync("Search jobs, pages and output", "New job");
        await ConfirmAsync("Leave");
        await Expect(Field("Command")).ToHaveValueAsync("");
        await Field("Name").FillAsync($"{Team}-new");
        await Ui.Page.GetByLabel("Schedule", new() { Exact = true }).FillAsync(Schedule);
        // Keystrokes outrun the node's renders, which must not undo them.
        await Field("Command").PressSequentiallyAsync("echo typed quickly");
        await ClickAsync("Create job");
        await Node.UntilAsync($"jobs/{Team}-new", "\"echo typed quickly\"");
        await Node.UntilAsync($"jobs/{Team}-new", $"\"team\":\"{Team}\"", withLabel);
        await Ui.WaitForTextAsync("Run now");

        await GoToAsync($"jobs/{First}/edit", "No changes yet");
        await Ui.OpenSectionsAsync();
        await Ui.Page.GetByLabel("Overlap policy").SelectOptionAsync("skip");
        await Ui.WaitForTextAsync("1 change");
        await Ui.FindByRole(AriaRole.Link, "Cancel").ClickAsync();
        await ConfirmAsync("Stay");
        await ClickAsync("Save");
        await Node.UntilAsync($"jobs/{First}", "\"overlap\":\"skip\"");
        await AssertNoJobAsync("echo");

        await ChooseFromMenuAsync("Duplicate");
        await ClickAsync("Create job");
        await Node.UntilAsync($"jobs/{First}-2", "\"overlap\":\"skip\"");
    }

    [Theory, MemberData(nameof(WithAndWithoutLabel))]
    public async Task Imports_a_crontab_with_its_zone_and_user(bool withLabel)
    {
        await StartAsync(withLabel, "import");
        await Field("Crontab").FillAsync($"# dcron: name={Team}-line\n30 2 29 2 * id -un");
        await Ui.WaitForTextAsync("Cron still runs these lines");
        await Ui.WaitForTextAsync("which may be root");
        await Expect(FindButton("main", "Import 1 job")).ToBeDisabledAsync();
        await Ui.TakeScreenshotAsync("import-asks");

        await Ui.Page.GetByLabel("Time zone of the source host").FillAsync("UTC");
        await Field("Run as").FillAsync("nobody");
        await Field("Job name prefix").FillAsync("-_ ä");
        await ClickAsync("Import 1 job");
        await ConfirmAsync("Go to jobs");

        await Node.UntilAsync($"jobs/{Team}-line", "-02-29T02:30:00Z");
        await Node.UntilAsync($"jobs/{Team}-line", "\"user\":\"nobody\"");
        await Node.UntilAsync($"jobs/{Team}-line", $"\"team\":\"{Team}\"", withLabel);
    }

    [Fact]
    public async Task Starts_and_cancels_a_backfill()
    {
        await StartAsync(withLabel: true, $"jobs/{First}?tab=backfill");
        var day = $"{TimeProvider.System.GetUtcNow().AddDays(-3):yyyy-MM-dd}";
        await PutJobAsync(First, "sleep 600", $"0 9-11 {day[^2..]} * *");
        await Ui.FillAndSubmitAsync("From", day + "T00:00");

        await ClickAsync("Start 3 runs");
        await Node.UntilAsync($"jobs/{First}/backfill", "\"left\":2,\"running\":1");
        await ClickAsync("Cancel remaining runs");
        await Node.UntilAsync($"jobs/{First}/backfill", "\"cancelled\":2");
    }

    [Theory, MemberData(nameof(WithAndWithoutLabel))]
    public async Task Acknowledges_silences_and_reruns_a_failure(bool withLabel)
    {
        await StartAsync(withLabel, "alerts", $"test -e {Node.Folder}/{Team}");
        await Node.PostAsync($"jobs/{First}/run");

        await ClickAsync("New silence");
        await Field("Jobs").FillAsync($"{Team}-*");
        await Ui.Page.GetByLabel("Duration").SelectOptionAsync("1 day");
        await Ui.TakeScreenshotAsync("silence");
        await ConfirmAsync("Create silence");
        var silence = Assert.Single((await Node.GetAsync("silences")).GetProperty("items").EnumerateArray());
        Assert.Equal(withLabel ? $$"""{"team":"{{Team}}"}""" : "{}", silence.GetProperty("labels").GetRawText());
        var length = silence.GetProperty("until").GetDateTime() - silence.GetProperty("createdAt").GetDateTime();
        Assert.Equal(24, Math.Round(length.TotalHours));
        await Ui.FindByRole(AriaRole.Button, "End silence").ClickAsync();
        await Node.UntilAsync("silences", Team, contains: false);

        await Ui.Page.GetByLabel("Filter by job").PressSequentiallyAsync(Second);
        await Ui.WaitForTextAsync("No firing alert matches");
        await Ui.Page.GetByLabel("Filter by job").FillAsync(First);
        await ClickAsync($"Acknowledge: {First} failed");
        await Node.UntilAsync("alerts/status", "\"acknowledged\":{");
        await ClickAsync($"Unacknowledge: {First} failed");
        await Node.UntilAsync("alerts/status", "\"acknowledged\":{", contains: false);

        await File.WriteAllTextAsync($"{Node.Folder}/{Team}", "");
        await GoToAsync("", "Next runs");
        await ClickAsync($"Rerun {First}");
        await ConfirmAsync("Rerun");
        await Node.UntilAsync($"jobs/{First}", "Succeeded");

        await PutJobAsync(Second, "false");
        await Node.PostAsync($"jobs/{Second}/run");
        await ClickAsync($"Close alert: {Second} failed");
        await Node.UntilAsync($"alerts?job={Second}", "closed by");
        await Node.UntilAsync("findings", Second, contains: false);
        await Node.UntilAsync("audit?action=alert.close", Second);
    }

    [Fact]
    public async Task Acts_on_all_jobs_of_one_cause()
    {
        var log = $"{Node.Folder}/{Team}";
        var command = $"test -e {log} || {{ echo 'ERROR: the database is down'; exit 1; }}; echo ran >> {log}";
        await StartAsync(withLabel: true, "", command);
        List<string> jobs = [.. Enumerable.Range(10, 21).Select(i => $"{Team}-{i}")];
        foreach (var job in jobs.Append(Foreign))
        {
            await PutJobAsync(job, command);
            await Node.PostAsync($"jobs/{job}/run");
        }

        await ClickAsync("Show 18 more jobs");
        await Assertions.Expect(Ui.Page.Locator(".inbox .affected")).ToHaveCountAsync(21);
        await Ui.AssertAllLayoutsAsync("cause-expanded");
        await ClickAsync("Acknowledge all");
        await ConfirmAsync("Acknowledge");
        await Node.UntilAsync("audit?action=alert.acknowledge", jobs[^1]);
        await ClickAsync("Silence all");
        await ConfirmAsync("Create silence");
        var silences = (await Node.GetAsync("silences")).GetProperty("items").EnumerateArray();
        Assert.Equal(
            jobs,
            silences.SelectMany(one => one.GetProperty("jobs").EnumerateArray()).Select(job => $"{job}").Order()
        );

        await File.WriteAllTextAsync(log, "");
        await ClickAsync("Rerun all 21");
        await Assertions.Expect(Ui.Page.Locator(".affected-jobs li")).ToHaveCountAsync(21);
        await Ui.AssertAllLayoutsAsync("rerun-dialog");
        await ConfirmAsync("Rerun");
        await Assertions.Expect(Ui.Page.Locator(".inbox .affected:not(.gone)")).ToHaveCountAsync(0);
        Assert.Equal(21, (await File.ReadAllLinesAsync(log)).Length);

        foreach (
            var path in silences
                .Select(one => $"silences/{one.GetProperty("id")}")
                .Concat(jobs.Append(Foreign).Select(job => $"jobs/{job}"))
        )
            await Node.DeleteAsync(path);
    }

    [Fact]
    public async Task Runs_lists_missed_due_times_within_the_chosen_period()
    {
        await StartAsync(withLabel: true, "runs");
        var job = $"{Team}-missed";
        await Node.PutAsync(
            $"jobs/{job}",
            new
            {
                schedule = "@every 1s",
                labels = new { team = Team },
                target = new { tags = new { dc = "moon" }, wait = "1s" },
                work = new { kind = "shell", command = "true" },
            }
        );
        await Node.UntilAsync($"jobs/{job}/why", "Skipped");

        await GoToAsync($"jobs/{job}", "Runs");
        await Assertions.Expect(Ui.Page.Locator(".run-table")).ToContainTextAsync("Did not run");
        await GoToAsync("runs", job);
        await Ui.AssertAllLayoutsAsync("runs-missed");
        await Ui.Page.GetByLabel("Before").FillAsync("2020-01-01T00:00");
        await Ui.WaitForTextAsync("No runs found.");
        await Node.DeleteAsync($"jobs/{job}");
    }

    private async Task SelectAllAndClickAsync(string button)
    {
        await Expect(Ui.Page.Locator(".picks")).ToBeHiddenAsync();
        await ClickAsync("Select all matches");
        await FindButton(".picks", button).ClickAsync();
    }

    private async Task ChooseFromMenuAsync(string item)
    {
        await ClickAsync("More");
        await Ui.Page.Locator(".mud-popover-open").GetByText(item, new() { Exact = true }).ClickAsync();
        await Expect(Ui.Page.Locator(".mud-popover-open .mud-menu-item")).ToHaveCountAsync(0);
    }
}
