using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Spectre.Console;

namespace Dcron.Cli.Bulk;

/// <summary>Applies jobs in a single request, which scales to 100,000 jobs.</summary>
internal static class ImportVerb
{
    private static readonly string[] ResultKinds = ["created", "changed", "unchanged", "deleted", "refused"];

    public static Verb Build(GlobalOptions options)
    {
        var file = new Argument<string>("FILE")
        {
            Description = "Job definitions in JSON or YAML, as from 'dcron export', or '-' for standard input.",
        };
        var owner = new Option<string?>("--owner")
        {
            Description = "Label each job owner=NAME, and reject jobs that have another owner.",
            HelpName = "NAME",
        };
        var prune = new Option<bool>("--prune") { Description = "Delete the owner's jobs that are not in the file." };
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = "Show what would happen to each job without making changes.",
        };
        var paused = new Option<bool>("--paused")
        {
            Description = "Pause every job in the file. New jobs are paused before they can run.",
        };
        var consent = new Confirmation();
        return new Verb(
            "import",
            "Creates or replaces the jobs in a file. Importing it again changes nothing.",
            "dcron import jobs.yaml --owner team-a --prune --dry-run",
            options,
            async (parsed, session, cancel) =>
            {
                var from = parsed.GetRequiredValue(file);
                var whose = parsed.GetValue(owner);
                var dry = parsed.GetValue(dryRun);
                var prunes = parsed.GetValue(prune);
                if (prunes && whose is null)
                    throw Failure.CreateUsageError("--prune requires --owner, to limit which jobs can be deleted.");
                if (prunes && !dry)
                {
                    var question =
                        $"Delete all jobs of owner {whose} that are not in {InputFile.GetDisplayName(from)}? (--dry-run lists them.)";
                    consent.Confirm(parsed, session.Terminal, question, named: false);
                }

                var answer = await UploadWithProgressAsync(session, from, documents =>
                    session.Api.ApplyJobsAsync(documents, whose, prunes, dry, parsed.GetValue(paused), cancel)
                );
                var applied = answer.Value;
                session.Print(answer.Json, applied.Items.Where(IsChanged).Select(item => item.Job ?? ""), () =>
                    PrintImportResult(session.Terminal, applied, dry)
                );
                ThrowIfRefused(applied);
            }
        )
        {
            file,
            owner,
            prune,
            dryRun,
            paused,
            consent.Option,
        };
    }

    private static async Task<T> UploadWithProgressAsync<T>(
        Session session,
        string file,
        Func<HttpContent, Task<T>> send
    )
    {
        if (!session.Terminal.ErrorIsTerminal)
        {
            using var plain = JobUpload.Open(file, session.Terminal, _ => { });
            return await send(plain);
        }

        // The server reads only as fast as it applies jobs, so the bytes sent measure the progress.
        var output = new AnsiConsoleOutput(session.Terminal.Error);
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = output });
        return await console
            .Progress()
            .AutoClear(true)
            .StartAsync(async progress =>
            {
                var task = progress.AddTask("Importing");
                using var upload = JobUpload.Open(file, session.Terminal, bytes => task.Increment(bytes));
                if (upload.TotalBytes is { } total)
                    task.MaxValue = total;
                else
                    task.IsIndeterminate = true;
                return await send(upload);
            });
    }

    private static bool IsChanged(AppliedJobResponse item) => item.Result is "created" or "changed" or "deleted";

    private static void PrintImportResult(Terminal terminal, AppliedResponse answer, bool dryRun)
    {
        foreach (var item in answer.Items.Where(item => dryRun && IsChanged(item)))
            terminal.Out.WriteLine(
                $"{item.Result} {(item.Calendar is { Length: > 0 } calendar ? $"calendar {calendar}" : item.Job)}"
            );
        var counts = ResultKinds.Select(result => $"{answer.Summary.GetValueOrDefault(result)} {result}");
        terminal.Out.WriteLine((dryRun ? "would be: " : "") + string.Join(", ", counts));
        foreach (var item in answer.Items)
        foreach (var warning in item.Warnings)
            terminal.PrintNote($"{DescribeLocation(item)}: {warning}");
        UnreachedNodeWarning.PrintIfAny(terminal, answer.Items.SelectMany(item => item.Unreached));
    }

    private static void ThrowIfRefused(AppliedResponse answer)
    {
        var refused = answer.Items.Where(item => item.Result == "refused").ToList();
        if (refused.Count == 0)
            return;
        var lines = refused.SelectMany(item => item.Problems.Select(problem => $"{DescribeLocation(item)}: {problem}"));
        var message = $"{refused.Count} of {answer.Items.Count} jobs {(refused.Count == 1 ? "was" : "were")} refused";
        throw Failure.CreateRefused(message, lines.ToList());
    }

    private static string DescribeLocation(AppliedJobResponse item)
    {
        var parts = new List<string>();
        if (item.Item is { } number)
            parts.Add($"document {number}");
        if (item.Job is { Length: > 0 } job)
            parts.Add($"job '{job}'");
        return string.Join(", ", parts);
    }
}
