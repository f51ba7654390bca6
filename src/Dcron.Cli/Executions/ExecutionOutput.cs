using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

/// <summary>Prints the output of an execution's attempts.</summary>
internal static class ExecutionOutput
{
    public static async Task PrintAsync(
        Session session,
        string id,
        bool follow,
        int? tail,
        string? node,
        CancellationToken cancel
    )
    {
        var execution = follow
            ? await new ExecutionFollower(session, id) { TailLineCount = tail, Node = node }.FollowUntilFinishedAsync(
                cancel
            )
            : await session.Api.GetExecutionAsync(id, cancel);
        var selected = execution.Value.Attempts.Where(attempt => attempt.Node == (node ?? attempt.Node)).ToList();
        if (node is not null && selected.Count == 0)
            throw Failure.CreateRefused(
                $"Execution {id} has no attempt on node '{node}'.",
                [$"Run 'dcron execution show {id}' to list its nodes."]
            );

        // With --follow and human-readable output, ExecutionFollower has already printed the output.
        if (follow && session.IsHumanReadable)
            return;
        var attempts = new List<AttemptResponse>();
        foreach (var attempt in selected)
            attempts.Add(await AddMissingOutputAsync(session, id, attempt, cancel));
        session.Print(
            json => WriteOutputs(json, execution.Json, attempts),
            [execution.Value.Id],
            () => PrintOutputs(session.Terminal, attempts, tail)
        );
    }

    // The execution includes an attempt's output only after the attempt has finished, and if it fits the response.
    private static async Task<AttemptResponse> AddMissingOutputAsync(
        Session session,
        string id,
        AttemptResponse attempt,
        CancellationToken cancel
    )
    {
        var isLive = attempt is { State: "running", Output: null } && session.IsHumanReadable;
        if (!isLive && attempt is not { Output: "", OutputCut: > 0 })
            return attempt;
        try
        {
            // This text marks its own gaps.
            var output = await session.Api.GetOutputAsync(id, attempt.Node, attempt.Number, cancel);
            return attempt with { Output = output, OutputCut = output.Length > 0 ? 0 : attempt.OutputCut };
        }
        catch (Failure failure)
        {
            var who = AttemptText.FormatNodeAndNumber(attempt);
            session.Terminal.PrintNote($"{who}: cannot read the {(isLive ? "live " : "")}output: {failure.Message}");
            return attempt;
        }
    }

    // A single attempt is printed without a header, so that its output can be piped.
    private static void PrintOutputs(Terminal terminal, List<AttemptResponse> attempts, int? tail)
    {
        if (attempts.Count == 0)
            terminal.PrintNote("The execution has no attempts.");
        foreach (var attempt in attempts)
        {
            var who = AttemptText.FormatNodeAndNumber(attempt);
            if (attempts.Count > 1)
                terminal.Out.WriteLine($"==> {who} <==");
            var output = attempt.Output ?? "";
            using (var printer = new OutputPrinter(terminal, OutputPrinter.CountLinesBeforeTail(output, tail)))
                printer.Write(output);
            if (attempts.Count > 1 && output.Length > 0 && !output.EndsWith('\n'))
                terminal.Out.WriteLine();
            var reason = attempt.Reason is { Length: > 0 } stored ? $": {StoredReason.ToDisplayText(stored)}" : null;
            if (attempt.Output is null || (output.Length == 0 && reason is not null))
                terminal.PrintNote(
                    $"{who}: no output recorded ({AttemptText.FormatOutcomeOrState(attempt)}){reason ?? "."}"
                );
            if (attempt.OutputCut > 0)
                terminal.PrintNote($"{who}: {attempt.OutputCut} bytes of the output are not stored.");
        }
    }

    private static void WriteOutputs(Utf8JsonWriter json, JsonElement execution, List<AttemptResponse> selected)
    {
        string[] kept =
        [
            nameof(AttemptResponse.Node),
            nameof(AttemptResponse.Number),
            nameof(AttemptResponse.Outcome),
            nameof(AttemptResponse.Output),
            nameof(AttemptResponse.OutputCut),
        ];
        json.WriteStartArray();
        var attempts = execution.FindMember(nameof(ExecutionResponse.Attempts));
        var byId = selected.ToLookup(attempt => (attempt.Node, attempt.Number));
        foreach (var attempt in attempts?.EnumerateArray().ToList() ?? [])
        {
            var sent = ResponseReader.Read<AttemptResponse>(attempt);
            if (byId[(sent.Node, sent.Number)].FirstOrDefault() is not { } complete)
                continue;
            json.WriteStartObject();
            foreach (var member in attempt.EnumerateObject())
            {
                if (member.NameEquals("output"))
                    json.WriteString(member.Name, complete.Output);
                else if (member.NameEquals("outputCut") && complete.OutputCut is { } cut)
                    json.WriteNumber(member.Name, cut);
                else if (kept.Contains(member.Name, StringComparer.OrdinalIgnoreCase))
                    member.WriteTo(json);
            }
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
