using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

internal static class ExecutionCommands
{
    private const int MaxNodesInTable = 10,
        MaxNamedNodes = 20;

    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "execution",
            "Lists, inspects, kills or marks executions, and deletes their output.",
            ExecutionList.Build(options),
            BuildShowVerb(options),
            BuildOutputVerb(options).AsLegacyAlias(),
            ExecutionKill.Build(options),
            ExecutionMarkVerb.Build(options),
            OutputDeletion.Build(options)
        );

    private static Verb BuildShowVerb(GlobalOptions options)
    {
        var id = CreateIdArgument();
        var watching = new WatchOption();
        return new Verb(
            "show",
            "Shows an execution and its attempts. With --watch, refreshes until it finishes.",
            "dcron execution show nightly-backup.20261124T030000Z --watch",
            options,
            (parsed, session, cancel) =>
            {
                var wanted = ValidateId(parsed.GetRequiredValue(id));
                return watching.RunAsync(parsed, session, on => FetchAndPrintAsync(on, wanted, cancel), cancel);
            }
        )
        {
            id,
            watching.Option,
        };
    }

    private static async Task<bool> FetchAndPrintAsync(Session session, string id, CancellationToken cancel)
    {
        var execution = await session.Api.GetExecutionAsync(id, cancel);
        session.Print(execution, value => [value.Id], value => PrintExecution(session.Terminal, value, execution.Json));
        return execution.Value.Outcome is { Length: > 0 };
    }

    private static Verb BuildOutputVerb(GlobalOptions options)
    {
        var id = CreateIdArgument();
        var follow = new Option<bool>("--follow", "-f")
        {
            Description = "Stream the output until the execution finishes.",
        };
        return new Verb(
            "output",
            "Prints the output of each attempt of an execution.",
            "dcron execution output nightly-backup.20261124T030000Z --follow",
            options,
            (parsed, session, cancel) =>
            {
                var wanted = ValidateId(parsed.GetRequiredValue(id));
                return ExecutionOutput.PrintAsync(
                    session,
                    wanted,
                    parsed.GetValue(follow),
                    tail: null,
                    node: null,
                    cancel
                );
            }
        )
        {
            id,
            follow,
        };
    }

    public static Argument<string> CreateIdArgument() =>
        new("ID") { Description = "Execution ID, as listed by 'dcron job history'." };

    public static string ValidateId(string id) =>
        ExecutionId.TryParse(id, out var execution)
            ? execution.ToString()
            : throw Failure.CreateUsageError(
                $"'{id}' is not a valid execution ID. Example: nightly-backup.20261124T030000Z."
            );

    private static void PrintExecution(Terminal terminal, ExecutionResponse execution, JsonElement json)
    {
        var facts = new KeyValueList();
        facts.Add("id", execution.Id);
        facts.Add("job", execution.Job);
        facts.Add("due", execution.Due);
        facts.Add("trigger", execution.Trigger);
        facts.Add("revision", execution.Revision);
        facts.Add("outcome", execution.Outcome is { Length: > 0 } outcome ? outcome : "open");
        facts.Add("reason", StoredReason.ToDisplayText(execution.Reason));
        facts.Add("summary", execution.Summary?.Text);
        string[] requested =
        [
            nameof(execution.InPlaceOf),
            nameof(execution.By),
            nameof(execution.Forced),
            nameof(execution.Environment),
            nameof(execution.Arguments),
            nameof(execution.Nodes),
        ];
        foreach (var property in requested)
            facts.Add(JsonMembers.ToJsonName(property), json.FindMember(property));
        facts.Print(terminal);

        var grid = new Grid("Node", "Attempt", "Outcome", "Started", "Took", "Exit", "CPU", "Memory", "Reason")
        {
            Fit = new("Memory", "CPU", "Exit", "Started"),
            HasReasonColumn = true,
        };
        if (terminal.OutIsTerminal && execution.Summary is { NodeCount: > MaxNodesInTable } summary)
        {
            PrintGroups(terminal, execution, summary);
            return;
        }
        foreach (var attempt in execution.Attempts)
        {
            grid.AddRow(
                attempt.Node,
                attempt.Number,
                AttemptText.FormatOutcomeOrState(attempt),
                attempt.StartedAt,
                AttemptText.FormatDuration(attempt),
                attempt.ExitCode,
                AttemptText.FormatCpuTime(attempt),
                AttemptText.FormatPeakMemory(attempt),
                FormatReason(attempt)
            );
        }

        if (grid.RowCount == 0)
            return;
        terminal.Out.WriteLine();
        grid.Print(terminal);
    }

    private static void PrintGroups(Terminal terminal, ExecutionResponse execution, ExecutionSummaryResponse summary)
    {
        var grid = new Grid("Outcome", "Count", "Cause and nodes");
        foreach (var group in summary.Groups)
        {
            var nodes = NameList.Summarize(group.Nodes, MaxNamedNodes);
            grid.AddRow(
                group.Absent ? "Absent" : group.Outcome ?? "unfinished",
                group.Count,
                group.Cause.Length > 0 ? $"{group.Cause} ({nodes})" : nodes
            );
        }
        terminal.Out.WriteLine();
        grid.Print(terminal);
        terminal.Out.Flush();
        terminal.PrintNote($"To read a node's output: dcron logs {execution.Id} --node NAME");
        if (IsFinishedOnConnectedNodes(execution) && summary.Groups.Any(group => group.NeedsRerun))
            terminal.PrintNote(FormatRerunHint(execution));
    }

    /// <summary>A rerun can take over from an execution that waits only for absent nodes.</summary>
    private static bool IsFinishedOnConnectedNodes(ExecutionResponse execution) =>
        execution.Outcome is not null
        || execution.Summary?.Groups.All(group => group.Outcome is not null || group.Absent) == true;

    public static string FormatRerunHint(ExecutionResponse execution) =>
        $"To rerun the failed and absent nodes: dcron rerun {execution.Id}";

    private static string FormatReason(AttemptResponse attempt) =>
        attempt switch
        {
            { Reason: { Length: > 0 } reason } => reason,
            { StartedAt: null, StartAt: { } start } => $"starts at {start.ToDisplayText()}",
            _ => "",
        };
}
