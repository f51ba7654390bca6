using Dcron.Cli.Api;

namespace Dcron.Cli.Commands;

/// <summary>Implements <c>--watch</c>. A terminal is redrawn in place. Redirected output is printed again only when it
/// changes.</summary>
internal sealed class WatchOption
{
    private const string MoveCursorHome = "\u001b[H";
    private const string ClearToEndOfLine = "\u001b[K";
    private const string ClearToEndOfScreen = "\u001b[J";

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(2);

    public Option<bool> Option { get; } =
        new("--watch", "-w") { Description = $"Refresh every {RefreshInterval.TotalSeconds:0} s until interrupted." };

    /// <param name="refresh">Queries the server and prints the result. Returns true if the state is final.</param>
    public async Task RunAsync(
        ParseResult parsed,
        Session session,
        Func<Session, Task<bool>> refresh,
        CancellationToken cancel
    )
    {
        if (!parsed.GetValue(Option))
        {
            await refresh(session);
            return;
        }

        var terminal = session.Terminal;
        var shown = "";
        if (terminal.OutIsTerminal)
            terminal.Out.Write(MoveCursorHome + ClearToEndOfScreen);
        for (var first = true; ; first = false)
        {
            using var frame = new StringWriter { NewLine = terminal.Out.NewLine };
            Task<bool> RenderFrame()
            {
                frame.GetStringBuilder().Clear();
                return refresh(session.WithTerminal(terminal with { Out = frame }));
            }

            var ended = first
                ? await RenderFrame()
                : await RetryWhileUnavailable.RunAsync(terminal, RenderFrame, cancel);
            var text = frame.ToString();
            if (terminal.OutIsTerminal)
                terminal.Out.Write(FitToScreen(text, terminal.GetWindowSize().Height));
            else if (text != shown)
                terminal.Out.Write(session.IsHumanReadable && shown.Length > 0 ? "\n" + text : text);
            terminal.Out.Flush();
            if (ended)
                return;
            shown = text;
            await Task.Delay(RefreshInterval, terminal.Clock, cancel);
        }
    }

    // Cuts a frame to the screen's height. A taller frame would scroll the terminal, and the next frame would be drawn
    // below it.
    private static string FitToScreen(string text, int height)
    {
        var lines = text.TrimEnd('\n').Split('\n');
        var room = Math.Max(height - 2, 1);
        if (lines.Length > room)
            lines = [.. lines[..room], $"... and {lines.Length - room} more lines"];
        return MoveCursorHome
            + string.Concat(lines.Select(line => line.TrimEnd('\r') + ClearToEndOfLine + "\n"))
            + ClearToEndOfScreen;
    }
}
