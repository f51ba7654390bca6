using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

/// <summary>Prints the output of an execution's attempts.</summary>
internal static class ExecutionOutput
{
    public static async Task PrintAsync(Session session, string id, bool follow, int? tail, CancellationToken cancel)
    {
        var execution = follow
            ? await new ExecutionFollower(session, id) { TailLineCount = tail }.FollowUntilFinishedAsync(cancel)
            : await session.Api.GetExecutionAsync(id, cancel);
        // With --follow and human-readable output, ExecutionFollower has already printed the output.
        if (follow && session.IsHumanReadable)
            return;
        var attempts = new List<AttemptResponse>();
        foreach (var attempt in session.IsHumanReadable ? execution.Value.Attempts : [])
            attempts.Add(await AddLiveOutputAsync(session, id, attempt, cancel));
        session.Print(
            json => WriteOutputs(json, execution.Json),
            [execution.Value.Id],
            () => PrintOutputs(session.Terminal, attempts, tail)
        );
    }

    // The execution includes an attempt's output only after the attempt has finished.
    private static async Task<AttemptResponse> AddLiveOutputAsync(
        Session session,
        string id,
        AttemptResponse attempt,
        CancellationToken cancel
    )
    {
        if (attempt is not { State: "running", Output: null })
            return attempt;
        try
        {
            return attempt with { Output = await session.Api.GetOutputAsync(id, attempt.Node, attempt.Number, cancel) };
        }
        catch (Failure failure)
        {
            var who = AttemptText.FormatNodeAndNumber(attempt);
            session.Terminal.PrintNote($"{who}: cannot read the live output: {failure.Message}");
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

    private static void WriteOutputs(Utf8JsonWriter json, JsonElement execution)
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
        foreach (var attempt in attempts?.EnumerateArray().ToList() ?? [])
        {
            json.WriteStartObject();
            foreach (var member in attempt.EnumerateObject())
                if (kept.Contains(member.Name, StringComparer.OrdinalIgnoreCase))
                    member.WriteTo(json);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
