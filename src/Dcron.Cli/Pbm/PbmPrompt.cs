using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;

namespace Dcron.Cli.Pbm;

/// <summary>The prompt: a line, its answer, the next line. What goes wrong with one line does not end it.</summary>
internal sealed class PbmPrompt(Terminal terminal, DcronApiClient api, IKeyboard keys)
{
    private static readonly TimeSpan BetweenKeys = TimeSpan.FromMilliseconds(50);

    private readonly OpsLines ops = new(api);

    public async Task RunAsync(CancellationToken cancel)
    {
        terminal.Out.WriteLine($"{api.Connection.Endpoint}: type 'help' for commands or 'exit' to quit. Tab completes, Ctrl+C cancels a command.");
        var editor = new LineEditor(terminal, keys, "pbm> ", Suggest);
        while (editor.Read() is { } line && line is not ("exit" or "quit"))
        {
            if (line.Length == 0) continue;
            try
            {
                await RunAsync(line, cancel);
            }
            catch (Failure failure)
            {
                terminal.Out.WriteLine(failure.Message);
                foreach (var detail in failure.Details) terminal.Out.WriteLine("  " + detail);
            }
        }
    }

    // The keyboard is looked at meanwhile, since a command such as 'log tail' has no other end.
    private async Task RunAsync(string line, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var running = ops.RunAsync(line, terminal.Out, stop.Token);
        while (await Task.WhenAny(running, Task.Delay(BetweenKeys, terminal.Clock, cancel)) != running)
        {
            if (keys.HasKey && keys.Read() is { Key: ConsoleKey.C, Modifiers: ConsoleModifiers.Control }) await stop.CancelAsync();
        }

        try
        {
            await running;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            terminal.Out.WriteLine("^C");
        }
    }

    // The editor wants the words at once, and nothing else happens while a key is handled.
    private IReadOnlyList<string> Suggest(string text)
    {
        try
        {
            return ops.SuggestAsync(text, CancellationToken.None).GetAwaiter().GetResult();
        }
        catch (Failure)
        {
            return [];
        }
    }
}
