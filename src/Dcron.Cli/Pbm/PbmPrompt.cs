using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Pbm;

/// <summary>The interactive shell. A failed command does not end it.</summary>
internal sealed class PbmPrompt(Terminal terminal, DcronApiClient api, IKeyboard keyboard)
{
    private static readonly TimeSpan KeyPollInterval = TimeSpan.FromMilliseconds(50);

    private readonly OpsCommandClient commandClient = new(api);

    public async Task RunAsync(CancellationToken cancel)
    {
        terminal.Out.WriteLine(
            $"{api.Connection.Endpoint}: type 'help' for commands or 'exit' to quit. Tab completes, Ctrl+C cancels a command."
        );
        var editor = new LineEditor(terminal, keyboard, "pbm> ", GetCompletions);
        while (editor.ReadLine() is { } line && line is not ("exit" or "quit"))
        {
            if (line.Length == 0)
                continue;
            try
            {
                await RunAsync(line, cancel);
            }
            catch (Failure failure)
            {
                terminal.Out.WriteLine(failure.Message);
                foreach (var detail in failure.Details)
                    terminal.Out.WriteLine("  " + detail);
            }
        }
    }

    // Polls for Ctrl+C, because commands such as 'log tail' never end otherwise.
    private async Task RunAsync(string line, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var running = commandClient.RunAsync(line, terminal.Out, stop.Token);
        while (await Task.WhenAny(running, Task.Delay(KeyPollInterval, terminal.Clock, cancel)) != running)
        {
            if (keyboard.HasKey && keyboard.Read() is { Key: ConsoleKey.C, Modifiers: ConsoleModifiers.Control })
                await stop.CancelAsync();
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

    // The line editor is synchronous. Blocking is harmless, because nothing else runs while a key is handled.
    private IReadOnlyList<string> GetCompletions(string text)
    {
        try
        {
            return commandClient.GetCompletionsAsync(text, CancellationToken.None).GetAwaiter().GetResult();
        }
        catch (Failure)
        {
            return [];
        }
    }
}
