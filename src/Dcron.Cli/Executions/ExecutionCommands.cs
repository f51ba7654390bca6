using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Executions;

internal static class ExecutionCommands
{
    public static Command Build(GlobalOptions options) => Noun.Of(
        "execution", "Lists, inspects or kills executions.",
        ExecutionList.Build(options), Show(options), Output(options), ExecutionKill.Build(options));

    private static Verb Show(GlobalOptions options)
    {
        var (id, watching) = (IdArgument(), new Watching());
        return new Verb(
            "show",
            "Shows an execution and its attempts. With --watch, refreshes until it finishes.",
            "dcron execution show nightly-backup.20261124T030000Z --watch",
            options,
            (parsed, session, cancel) =>
            {
                var wanted = Checked(parsed.GetRequiredValue(id));
                return watching.RunAsync(parsed, session, on => PrintAsync(on, wanted, cancel), cancel);
            })
        { id, watching.Option };
    }

    private static async Task<bool> PrintAsync(Session session, string id, CancellationToken cancel)
    {
        var execution = await session.Api.GetExecutionAsync(id, cancel);
        session.Print(execution, value => [value.Id], value => Print(session.Terminal, value, execution.Json));
        return execution.Value.Outcome is { Length: > 0 };
    }

    private static Verb Output(GlobalOptions options)
    {
        var id = IdArgument();
        var follow = new Option<bool>("--follow", "-f") { Description = "Stream the output until the execution finishes." };
        return new Verb(
            "output",
            "Prints the output of each attempt of an execution.",
            "dcron execution output nightly-backup.20261124T030000Z --follow",
            options,
            async (parsed, session, cancel) =>
            {
                var wanted = Checked(parsed.GetRequiredValue(id));
                var execution = parsed.GetValue(follow) ? await new ExecutionFollow(session, wanted).RunAsync(cancel)
                    : await session.Api.GetExecutionAsync(wanted, cancel);
                // It has been printed as it was written.
                if (parsed.GetValue(follow) && session.ForPeople) return;
                session.Print(json => WriteOutputs(json, execution.Json), [execution.Value.Id], () => PrintOutputs(session.Terminal, execution.Value.Attempts));
            })
        { id, follow };
    }

    public static Argument<string> IdArgument() => new("ID") { Description = "Execution ID, as listed by 'dcron job history'." };

    public static string Checked(string id) =>
        ExecutionId.TryParse(id, out var execution)
            ? execution.ToString()
            : throw Failure.WrongCall($"'{id}' is not a valid execution ID. Example: nightly-backup.20261124T030000Z.");

    private static void Print(Terminal terminal, ExecutionResponse execution, JsonElement json)
    {
        var facts = new Facts();
        facts.Add("id", execution.Id);
        facts.Add("job", execution.Job);
        facts.Add("due", execution.Due);
        facts.Add("trigger", execution.Trigger);
        facts.Add("revision", execution.Revision);
        facts.Add("outcome", execution.Outcome is { Length: > 0 } outcome ? outcome : "open");
        facts.Add("reason", StoredReason.Display(execution.Reason));
        string[] requested =
            [nameof(execution.InPlaceOf), nameof(execution.By), nameof(execution.Forced), nameof(execution.Environment), nameof(execution.Arguments)];
        foreach (var property in requested) facts.Add(JsonMembers.NameOf(property), json.Raw(property));
        facts.Print(terminal);

        var grid = new Grid("Node", "Attempt", "Outcome", "Started", "Took", "Exit", "CPU", "Memory", "Reason");
        foreach (var attempt in execution.Attempts)
        {
            grid.Add(
                attempt.Node, attempt.Number, AttemptText.Outcome(attempt),
                attempt.StartedAt, AttemptText.Took(attempt), attempt.ExitCode,
                AttemptText.Cpu(attempt), AttemptText.Memory(attempt), Reason(attempt));
        }

        if (grid.Count == 0) return;
        terminal.Out.WriteLine();
        grid.Print(terminal);
    }

    private static string Reason(AttemptResponse attempt) =>
        attempt.Reason is { Length: > 0 } reason ? reason
        : attempt is { StartedAt: null, StartAt: { } start } ? $"starts at {start.Text()}"
        : "";

    // One attempt alone is printed as it is, so that its output can be piped; several need a line that tells them apart.
    private static void PrintOutputs(Terminal terminal, IReadOnlyList<AttemptResponse> attempts)
    {
        if (attempts.Count == 0) terminal.Note("The execution has no attempts.");
        foreach (var attempt in attempts)
        {
            var who = AttemptText.Who(attempt);
            if (attempts.Count > 1) terminal.Out.WriteLine($"==> {who} <==");
            var output = attempt.Output ?? "";
            terminal.Out.Write(output);
            if (attempts.Count > 1 && output.Length > 0 && !output.EndsWith('\n')) terminal.Out.WriteLine();
            if (attempt.Output is null) terminal.Note($"{who}: no output recorded ({AttemptText.Outcome(attempt)}).");
            if (attempt.OutputCut > 0) terminal.Note($"{who}: {attempt.OutputCut} bytes were truncated from the middle of the output.");
        }
    }

    private static void WriteOutputs(Utf8JsonWriter json, JsonElement execution)
    {
        string[] kept =
        [
            nameof(AttemptResponse.Node), nameof(AttemptResponse.Number), nameof(AttemptResponse.Outcome), nameof(AttemptResponse.Output),
            nameof(AttemptResponse.OutputCut),
        ];
        json.WriteStartArray();
        foreach (var attempt in execution.Raw(nameof(ExecutionResponse.Attempts))?.EnumerateArray().ToList() ?? [])
        {
            json.WriteStartObject();
            foreach (var member in attempt.EnumerateObject())
                if (kept.Contains(member.Name, StringComparer.OrdinalIgnoreCase)) member.WriteTo(json);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
