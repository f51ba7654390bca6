using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Queue;

internal static class QueueVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var limit = new Option<int>("--limit", "-n")
        {
            Description = "Maximum executions to list.",
            HelpName = "N",
            DefaultValueFactory = _ => 100,
        };
        return new Verb(
            "queue",
            "Shows the concurrency limits and the executions waiting for a slot, in queue order.",
            "dcron queue --output json | jq '.limits[] | select(.waiting > 0)'",
            options,
            async (parsed, session, cancel) =>
            {
                var wanted = parsed.GetValue(limit);
                if (wanted is < 1 or > 1000)
                    throw Failure.CreateUsageError($"--limit must be from 1 to 1000, not {wanted}.");
                var answer = await session.Api.GetQueueAsync(wanted, cancel);
                session.Print(
                    answer,
                    queue => queue.Items.Select(one => one.ExecutionId),
                    queue => PrintQueue(session.Terminal, queue)
                );
            }
        )
        {
            limit,
        };
    }

    private static void PrintQueue(Terminal terminal, QueueResponse queue)
    {
        var limits = new Grid("Limit", "Most", "Taken", "Waiting");
        foreach (var one in queue.Limits)
            limits.AddRow(one.Limit, one.Most, one.Taken, one.Waiting);
        if (limits.RowCount == 0)
            terminal.Out.WriteLine("No concurrency limits are configured. Set dcron.limits on the scheduler nodes.");
        else
            limits.Print(terminal);
        var waiting = new Grid("Position", "Execution", "Priority", "Since", "Reason")
        {
            Fit = new("Priority", "Since"),
            HasReasonColumn = true,
        };
        foreach (var one in queue.Items)
            waiting.AddRow(one.Position, one.ExecutionId, one.Priority, one.Since, one.Reason);
        if (waiting.RowCount == 0)
            return;
        terminal.Out.WriteLine();
        waiting.Print(terminal);
    }
}
