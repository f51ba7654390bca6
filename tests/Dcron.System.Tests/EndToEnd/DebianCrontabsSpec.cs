using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Imports the crontabs of Debian's packages into a real node. The node has no executor, because these real
/// commands must not run on the test machine.</summary>
public sealed class DebianCrontabsSpec : IAsyncLifetime
{
    private OneNode node = null!;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(DebianCrontabs.IsDebian, "Debian packages can only be fetched on Debian.");
        node = await OneNode.StartInProcessAsync("akka.cluster.roles=[scheduler,api]");
    }

    public async ValueTask DisposeAsync()
    {
        if (node is not null)
            await node.DisposeAsync();
    }

    // The steps share one node. The first two leave it empty.
    [Fact]
    public async Task Imports_valid_lines_and_reports_invalid_ones()
    {
        await An_anacrontab_is_reported_line_by_line_and_imports_nothing();
        await Bad_lines_are_listed_by_number_and_only_keep_going_imports_the_others();
        await Every_line_becomes_the_right_job_and_a_second_import_changes_nothing();
    }

    private async Task Every_line_becomes_the_right_job_and_a_second_import_changes_nothing()
    {
        var files = DebianCrontabs.SystemFiles();
        foreach (var file in files)
            await AssertEveryLineIsImportedOrReportedAsync(file);
        var count = files.Sum(f => DebianCrontabs.JobLines(f).Count);

        foreach (var file in files)
            Assert.Equal(
                DebianCrontabs.JobLines(file).Count,
                (await ImportAsync(file)).GetProperty("created").GetInt32()
            );
        var jobs = (await node.DcronAsync("job", "list", "-o", "json")).Json.EnumerateArray().ToList();
        Assert.Equal(count, jobs.Count);
        foreach (var line in DebianCrontabs.KnownLines)
            await AssertJobMatchesLineAsync(line, jobs);

        foreach (var file in files)
            Assert.Equal(
                DebianCrontabs.JobLines(file).Count,
                (await ImportAsync(file)).GetProperty("unchanged").GetInt32()
            );
        var export = (await node.DcronAsync("crontab", "export", "--system")).Out;
        var back = await node.DcronWithInputAsync(export, "crontab", "import", "--system", "-");
        Assert.Equal((0, $"0 created, 0 updated, {count} unchanged\n", ""), (back.ExitCode, back.Out, back.Error));
    }

    private async Task An_anacrontab_is_reported_line_by_line_and_imports_nothing()
    {
        var numbers = File.ReadAllLines(DebianCrontabs.Anacrontab)
            .Select((text, i) => (text, Number: i + 1))
            .Where(l => l.text.Contains("run-parts", StringComparison.Ordinal))
            .Select(l => l.Number);

        var run = await node.TryDcronAsync("crontab", "import", "--system", DebianCrontabs.Anacrontab);

        Assert.Equal((2, ""), (run.ExitCode, run.Out));
        Assert.Equal(numbers.Select(n => $"line {n}"), run.ErrorLines[1..].Select(l => l.Trim().Split(':')[0]));
        Assert.All(run.ErrorLines[1..], l => Assert.Contains("anacron", l));
        Assert.Empty((await node.DcronAsync("job", "list", "-o", "json")).Json.EnumerateArray());
    }

    private async Task Bad_lines_are_listed_by_number_and_only_keep_going_imports_the_others()
    {
        const string crontab =
            "# bad and good\nSHELL=/bin/sh\n61 * * * * root minute\n5 * * * * root good\n* * * root too few\n@fortnightly root never\n0 0 30 2 * root no such day\n@daily www-data good too\n";

        var refused = await node.DcronWithInputAsync(crontab, "crontab", "import", "--system", "-");
        Assert.Equal((2, ""), (refused.ExitCode, refused.Out));
        Assert.Equal(
            ["line 3", "line 5", "line 6", "line 7"],
            refused.ErrorLines[1..].Select(l => l.Trim().Split(':')[0])
        );
        Assert.Empty((await node.DcronAsync("job", "list", "-o", "json")).Json.EnumerateArray());

        var kept = await node.DcronWithInputAsync(crontab, "crontab", "import", "--system", "-", "--keep-going");
        Assert.Equal((0, "2 created, 0 updated, 0 unchanged\n"), (kept.ExitCode, kept.Out));
        Assert.Equal(4, kept.ErrorLines.Count(l => l.Contains("not imported: line ", StringComparison.Ordinal)));
        var jobs = (await node.DcronAsync("job", "list", "-o", "json")).Json.EnumerateArray().ToList();
        Assert.Equal(["good", "good too"], jobs.Select(GetCommand).Order());
        await node.DcronAsync(["job", "delete", .. jobs.Select(job => GetString(job, "name")), "--yes"]);
        await node.UntilAsync("the node is empty", async () =>
            (await node.DcronAsync("job", "list", "-o", "json")).Json.GetArrayLength() == 0
        );
    }

    private async Task AssertEveryLineIsImportedOrReportedAsync(string file)
    {
        var plan = (
            await node.DcronAsync("crontab", "import", "--system", GetFullPath(file), "--dry-run", "-o", "json")
        ).Json;
        var named = plan.GetProperty("jobs")
            .EnumerateArray()
            .Concat(plan.GetProperty("notes").EnumerateArray())
            .Select(e => e.GetProperty("line").GetInt32());
        Assert.Equal(DebianCrontabs.JobLines(file).Select(l => l.Number), named.Distinct().Order());
    }

    private async Task<JsonElement> ImportAsync(string file) =>
        (await node.DcronAsync("crontab", "import", "--system", GetFullPath(file), "-o", "json")).Json;

    private async Task AssertJobMatchesLineAsync(DebianCrontabs.Line line, IReadOnlyList<JsonElement> jobs)
    {
        var job = Assert.Single(jobs, j =>
            GetString(j, "schedule") == line.Schedule
            && GetCommand(j).StartsWith(line.Command, StringComparison.Ordinal)
        );
        var work = job.GetProperty("work");
        Assert.Contains(DebianCrontabs.JobLines(line.File), l =>
            l.Text.Replace("\\%", "%", StringComparison.Ordinal).EndsWith(GetCommand(job), StringComparison.Ordinal)
        );
        Assert.Equal("root", GetString(work, "user"));
        Assert.Equal(
            line.PathVariable,
            work.TryGetProperty("environment", out var variables) ? GetString(variables, "PATH") : null
        );

        var before = TimeProvider.System.GetUtcNow();
        var next = (await node.DcronAsync("job", "next", GetString(job, "name"), "--count", "3"))
            .OutLines.Select(DateTimeOffset.Parse)
            .ToArray();
        Assert.True(
            next.SequenceEqual(MinutesAfter(before).Where(line.Due).Take(3))
                || next.SequenceEqual(MinutesAfter(TimeProvider.System.GetUtcNow()).Where(line.Due).Take(3)),
            $"{line.File}, {line.Schedule}: next due times are {string.Join(", ", next)}"
        );
    }

    private static IEnumerable<DateTimeOffset> MinutesAfter(DateTimeOffset after)
    {
        var minute = new DateTimeOffset(after.Year, after.Month, after.Day, after.Hour, after.Minute, 0, TimeSpan.Zero);
        while (true)
            yield return minute = minute.AddMinutes(1);
    }

    private static string GetFullPath(string file) => Path.Combine(DebianCrontabs.Folder, file);

    private static string GetString(JsonElement element, string property) => element.GetProperty(property).GetString()!;

    private static string GetCommand(JsonElement job) => GetString(job.GetProperty("work"), "command");
}
