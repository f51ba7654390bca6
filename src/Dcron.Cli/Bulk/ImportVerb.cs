using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Spectre.Console;

namespace Dcron.Cli.Bulk;

/// <summary>Applies many jobs by one request, which also takes a hundred thousand of them.</summary>
internal static class ImportVerb
{
    private static readonly string[] Results = ["created", "changed", "unchanged", "deleted", "refused"];

    public static Verb Build(GlobalOptions options)
    {
        var file = new Argument<string>("FILE") { Description = "What 'dcron export' wrote, or other job documents in JSON or YAML; '-' reads standard input." };
        var owner = new Option<string?>("--owner") { Description = "Gives each job the label owner=NAME, and refuses those of others.", HelpName = "NAME" };
        var prune = new Option<bool>("--prune") { Description = "Delete the owner's jobs that are not in the file." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would become of each job, and change nothing." };
        var paused = new Option<bool>("--paused") { Description = "Pause every job of the file, new ones before they can run." };
        var consent = new Confirmation();
        return new Verb(
            "import",
            "Creates or replaces the jobs in a file. Importing it again changes nothing.",
            "dcron import jobs.yaml --owner team-a --prune --dry-run",
            options,
            async (parsed, session, cancel) =>
            {
                var (from, whose, dry) = (parsed.GetRequiredValue(file), parsed.GetValue(owner), parsed.GetValue(dryRun));
                if (parsed.GetValue(prune) && whose is null) throw Failure.WrongCall("--prune needs --owner, which says whose jobs may be deleted.");
                if (parsed.GetValue(prune) && !dry)
                {
                    var question = $"Delete all jobs of owner {whose} that {InputFile.NameOf(from)} does not have? (--dry-run lists them.)";
                    consent.Get(parsed, session.Terminal, question, named: false);
                }

                var query = Query.Of(
                    ("owner", whose), ("prune", Flag(parsed.GetValue(prune))), ("dryRun", Flag(dry)), ("paused", Flag(parsed.GetValue(paused))));
                var answer = await SendAsync(session, from, "api/jobs:apply" + query, cancel);
                session.Print(answer, answer.Items("items").Where(IsChanged).Select(item => item.Text("job")), () => Print(session.Terminal, answer, dry));
                ThrowIfRefused(answer);
            })
        { file, owner, prune, dryRun, paused, consent.Option };
    }

    private static string? Flag(bool isSet) => isSet ? "true" : null;

    private static async Task<JsonElement> SendAsync(Session session, string file, string path, CancellationToken cancel)
    {
        if (!session.Terminal.ErrorIsTerminal)
        {
            using var plain = JobUpload.Open(file, session.Terminal, _ => { });
            return await session.Api.SendLongAsync(path, plain, cancel);
        }

        // The server takes no more than it can put, so what has gone is what is done.
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(session.Terminal.Error) });
        return await console.Progress().AutoClear(true).StartAsync(async progress =>
        {
            var task = progress.AddTask("Importing");
            using var upload = JobUpload.Open(file, session.Terminal, bytes => task.Increment(bytes));
            if (upload.Total is { } total) task.MaxValue = total;
            else task.IsIndeterminate = true;
            return await session.Api.SendLongAsync(path, upload, cancel);
        });
    }

    private static bool IsChanged(JsonElement item) => item.Text("result") is "created" or "changed" or "deleted";

    private static void Print(Terminal terminal, JsonElement answer, bool dryRun)
    {
        foreach (var item in answer.Items("items").Where(item => dryRun && IsChanged(item)))
            terminal.Out.WriteLine($"{item.Text("result")} {(item.Text("calendar") is { Length: > 0 } calendar ? $"calendar {calendar}" : item.Text("job"))}");
        var summary = answer.Member("summary") ?? default;
        terminal.Out.WriteLine((dryRun ? "would be: " : "") + string.Join(", ", Results.Select(result => $"{summary.Text(result)} {result}")));
        foreach (var item in answer.Items("items"))
            foreach (var warning in item.Items("warnings")) terminal.Note($"{Place(item)}: {warning}");
        Unreached.Note(terminal, answer.Items("items"));
    }

    private static void ThrowIfRefused(JsonElement answer)
    {
        var refused = answer.Items("items").Where(item => item.Text("result") == "refused").ToList();
        if (refused.Count == 0) return;
        var lines = refused.SelectMany(item => item.Items("problems").Select(problem => $"{Place(item)}: {problem}")).ToList();
        throw Failure.Refused($"{refused.Count} of {answer.Items("items").Count()} jobs {(refused.Count == 1 ? "was" : "were")} refused", lines);
    }

    private static string Place(JsonElement item)
    {
        var parts = new List<string>();
        if (item.Text("item") is { Length: > 0 } number) parts.Add($"document {number}");
        if (item.Text("job") is { Length: > 0 } job) parts.Add($"job '{job}'");
        return string.Join(", ", parts);
    }
}
