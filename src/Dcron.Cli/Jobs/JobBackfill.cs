using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

/// <summary><c>dcron job backfill</c>: starts, monitors or cancels a backfill.</summary>
internal static class JobBackfill
{
    private const int ProgressBarWidth = 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options);
        var from = CreateTimeOption("--from", "Start of the range of due times, such as 2026-11-01T00:00:00Z.");
        var to = CreateTimeOption("--to", "End of the range. Due times that already have an execution are skipped.");
        var parallel = new Option<int>("--parallel")
        {
            Description = "Maximum number of concurrent executions.",
            HelpName = "N",
            DefaultValueFactory = _ => 1,
        };
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = "List the due times that would run, without running them.",
        };
        var cancelling = new Option<bool>("--cancel")
        {
            Description = "Cancel the current backfill. Running executions continue.",
        };
        var watch = new Option<bool>("--watch") { Description = "Show progress until the backfill finishes." };
        return new Verb(
            "backfill",
            "Runs past due times that have no execution. Without --from and --to, shows the current or most recent backfill.",
            "dcron job backfill nightly-report --from 2026-11-01T00:00:00Z --to 2026-11-08T00:00:00Z --dry-run",
            options,
            async (parsed, session, cancel) =>
            {
                var begin = TimeText.ReadOptionAsRfc3339(parsed, from, session.Terminal);
                var end = TimeText.ReadOptionAsRfc3339(parsed, to, session.Terminal);
                var dry = parsed.GetValue(dryRun);
                ValidateOptions(begin, end, dry, parsed.GetValue(cancelling), parsed.GetValue(watch));
                var job = await JobName.ResolveAsync(parsed.GetRequiredValue(name), session, cancel);
                var maxParallel = parsed.GetValue(parallel);
                if (dry)
                {
                    var plan = await session.Api.PlanBackfillAsync(job, begin!, end!, maxParallel, cancel);
                    session.Print(
                        plan,
                        value => value.Due.Select(due => due.ToDisplayText()),
                        value => PrintPlan(session.Terminal, value)
                    );
                    return;
                }

                var answer =
                    parsed.GetValue(cancelling) ? await session.Api.CancelBackfillAsync(job, cancel)
                    : begin is null ? await session.Api.GetBackfillAsync(job, cancel)
                    : await session.Api.StartBackfillAsync(job, begin, end!, maxParallel, cancel);
                if (parsed.GetValue(watch))
                    await WatchAsync(session, job, answer, cancel);
                else
                    session.Print(answer, value => [value.Id], value => PrintBackfill(session.Terminal, value));
            }
        )
        {
            name,
            from,
            to,
            parallel,
            dryRun,
            cancelling,
            watch,
        };
    }

    private static Option<string?> CreateTimeOption(string name, string description) =>
        new(name) { Description = description, HelpName = "TIME" };

    private static void ValidateOptions(string? from, string? to, bool dryRun, bool cancel, bool watch)
    {
        if (from is null != to is null)
            throw Failure.CreateUsageError(
                "--from and --to must be used together. Omit both to show the current backfill."
            );
        if (cancel && from is not null)
            throw Failure.CreateUsageError(
                "--cancel stops the current backfill and cannot be combined with --from or --to."
            );
        if (dryRun && from is null)
            throw Failure.CreateUsageError("--dry-run requires --from and --to.");
        if (dryRun && watch)
            throw Failure.CreateUsageError("--dry-run cannot be combined with --watch.");
    }

    private static async Task WatchAsync(
        Session session,
        string job,
        Response<BackfillResponse> answer,
        CancellationToken cancel
    )
    {
        var lastProgress = "";
        while (true)
        {
            var ended = answer.Value.EndedAt is not null;
            if (session.IsHumanReadable && DescribeProgress(answer.Value) is var progress && progress != lastProgress)
                PrintProgress(session.Terminal, FormatProgressBar(answer.Value), lastProgress = progress, ended);
            if (ended)
                break;
            await Task.Delay(PollInterval, session.Terminal.Clock, cancel);
            answer = await RetryWhileUnavailable.RunAsync(
                session.Terminal,
                () => session.Api.GetBackfillAsync(job, cancel),
                cancel
            );
        }

        session.Print(answer, backfill => [backfill.Id], _ => { });
        if (answer.Value is { Failed: > 0 } last)
            throw Failure.CreateRefused(
                $"{last.Failed} of {last.Total} due times did not succeed. Run 'dcron job history {job}' for details.",
                []
            );
    }

    // A terminal updates one line in place. Redirected output gets one line per change.
    private static void PrintProgress(Terminal terminal, string bar, string progress, bool ended)
    {
        if (!terminal.OutIsTerminal)
            terminal.Out.WriteLine(progress);
        else
            terminal.Out.Write($"\r{bar} {progress}\u001b[K{(ended ? "\n" : "")}");
        terminal.Out.Flush();
    }

    private static string FormatProgressBar(BackfillResponse backfill)
    {
        if (backfill.Total == 0)
            return "";
        var finished = backfill.Total - backfill.Left - backfill.Running;
        var done = Math.Clamp(finished * ProgressBarWidth / backfill.Total, 0, ProgressBarWidth);
        return new string('━', done) + new string('─', ProgressBarWidth - done);
    }

    private static void PrintPlan(Terminal terminal, BackfillPlanResponse plan)
    {
        foreach (var due in plan.Due)
            terminal.Out.WriteLine(due.ToDisplayText());
        var skipped = DescribeSkipped(plan.Executed, plan.Pending, plan.Unknown);
        terminal.PrintNote($"{plan.Due.Count} due times would run; {skipped}.");
    }

    private static void PrintBackfill(Terminal terminal, BackfillResponse backfill)
    {
        var facts = new KeyValueList();
        facts.Add("id", backfill.Id);
        var range = $"{backfill.From.ToDisplayText()} to {backfill.To.ToDisplayText()}";
        facts.Add("range", piped: "of", $"{range}, up to {backfill.MaxParallel} in parallel");
        facts.Add("state", DescribeProgress(backfill));
        facts.Add("started", backfill.StartedAt);
        facts.Add("ended", backfill.EndedAt);
        if (backfill.Executed is { } executed)
            facts.Add("skipped", piped: "left out", DescribeSkipped(executed, backfill.Pending, backfill.Unknown));
        facts.Print(terminal);
    }

    public static string DescribeProgress(BackfillResponse backfill)
    {
        var ended = $"{backfill.Succeeded} succeeded, {backfill.Failed} failed";
        var open = $"{backfill.Running} running, {backfill.Left} left of {backfill.Total}";
        var cancelled = backfill.Cancelled == 0 ? "" : $", {backfill.Cancelled} cancelled";
        return $"{backfill.State}: {ended}, {open}{cancelled}";
    }

    private static string DescribeSkipped(int? executed, int? pending, int? unknown) =>
        $"{executed} already have an execution, {pending} are pending, {unknown} have an unknown status";
}
