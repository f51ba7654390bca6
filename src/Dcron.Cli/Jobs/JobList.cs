using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobList
{
    public static Verb Build(GlobalOptions options)
    {
        var search = Text("--search", "TEXT", "Only those that have this text in name, description, labels or command.");
        var label = Text("--label", "NAME=VALUE", "Only those with this label.");
        var state = Text("--state", "STATE", "Only those in this state, such as paused or running.");
        var outcome = Text("--outcome", "OUTCOME", "Only those whose last execution ended so, such as Failed.");
        var node = Text("--node", "NAME", "Only those that have something armed or running on this node.");
        var sort = Text("--sort", "ORDER", "name, next, last or state; --sort=-next turns it round.");
        var deleted = new Option<bool>("--deleted") { Description = "Those that were deleted and can be restored, instead." };
        var watching = new Watching();
        return new Verb(
            "list",
            "Lists the jobs with their next due time and last outcome.",
            "dcron job list --label team=payroll --outcome Failed",
            options,
            (parsed, session, cancel) =>
            {
                if (parsed.GetValue(deleted)) return JobRestore.PrintAsync(session, cancel);
                var query = Query.Of(
                    ("q", parsed.GetValue(search)), ("label", parsed.GetValue(label)), ("state", parsed.GetValue(state)),
                    ("outcome", parsed.GetValue(outcome)), ("node", parsed.GetValue(node)), ("sort", parsed.GetValue(sort)));
                return watching.RunAsync(parsed, session, on => PrintAsync(on, query, cancel), cancel);
            })
        { search, label, state, outcome, node, sort, deleted, watching.Option };
    }

    private static Option<string?> Text(string name, string help, string description) => new(name) { Description = description, HelpName = help };

    private static async Task<bool> PrintAsync(Session session, string query, CancellationToken cancel)
    {
        await session.PrintListAsync(session.Api.ListAsync("api/jobs" + query, null, cancel), "name", jobs => PrintAsync(session.Terminal, jobs));
        return false;
    }

    private static async Task PrintAsync(Terminal terminal, IAsyncEnumerable<JsonElement> jobs)
    {
        var rows = new List<(string[] Cells, string Warnings)>();
        await foreach (var job in jobs) rows.Add(([job.Text("name"), Schedule(job), job.Text("timezone"), State(job), Next(job), Last(job)], Warnings(job)));
        string[] headings = ["Name", "Schedule", "Zone", "State", "Next due", "Last outcome"];
        var warned = rows.Exists(row => row.Warnings.Length > 0);
        var grid = new Grid(warned ? [.. headings, "Warning"] : headings);
        foreach (var (cells, warnings) in rows) grid.Add(warned ? [.. cells, warnings] : cells);
        grid.Print(terminal);
    }

    public static string State(JsonElement job) =>
        job.Text("fault").Length > 0 ? "quarantined"
        : job.Member("paused") is not null ? "paused"
        : job.Text("state") is { Length: > 0 } state ? state
        : job.Items("open").Any() ? "running" : "";

    // As the server words it: after a, b (failure, any).
    public static string Schedule(JsonElement job)
    {
        if (job.Member("after") is not { } after) return job.Text("schedule");
        var words = string.Join(", ", new[] { after.Text("on"), after.Text("join") }.Where(word => word.Length > 0));
        return $"after {string.Join(", ", after.Items("jobs").Select(parent => parent.ToString()))}" + (words.Length > 0 ? $" ({words})" : "");
    }

    private static string Warnings(JsonElement job) => string.Join("; ", job.Items("warnings").Select(warning => warning.ToString()));

    public static string Last(JsonElement job) => job.Items("last").FirstOrDefault().Text("outcome");

    private static string Next(JsonElement job) => job.Items("next").Select(due => due.ToString()).FirstOrDefault() ?? "";
}
