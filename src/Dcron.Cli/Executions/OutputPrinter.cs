using System.Text.RegularExpressions;
using Dcron.Cli.Output;

namespace Dcron.Cli.Executions;

/// <summary>Prints one attempt's output. In stored output, escape characters are replaced by placeholders, so that a
/// job cannot control the user's terminal. Only colour and style sequences are restored, and only on a
/// terminal.</summary>
internal sealed partial class OutputPrinter(Terminal terminal, int linesToSkip) : IDisposable
{
    private int skipped;
    private string partialSequence = "";
    private bool hasStyled;

    public static int LinesBefore(string output, int? tail) =>
        Math.Max(0, output.AsSpan().Count('\n') + (output is [.., not '\n'] ? 1 : 0) - (tail ?? int.MaxValue));

    public void Write(string text)
    {
        var start = 0;
        while (skipped < linesToSkip)
        {
            start = text.IndexOf('\n', start) + 1;
            if (start == 0)
                return;
            skipped++;
        }

        text = partialSequence + text[start..];
        if (terminal.HasColours)
        {
            // An escape sequence may be split across two chunks.
            partialSequence = UnfinishedStyle().Match(text).Value;
            hasStyled |= Style().IsMatch(text);
            text = Style().Replace(text[..^partialSequence.Length], "\e");
        }

        terminal.Out.Write(text);
    }

    public void Dispose() => terminal.Out.Write(partialSequence + (hasStyled ? "\e[0m" : ""));

    [GeneratedRegex(@"\u241B(?=\[[0-9;]{0,64}m)", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Style();

    [GeneratedRegex(@"\u241B(\[[0-9;]{0,64})?\z", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex UnfinishedStyle();
}
