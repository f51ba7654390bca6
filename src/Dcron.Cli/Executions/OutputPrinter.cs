using System.Text.RegularExpressions;
using Dcron.Cli.Output;

namespace Dcron.Cli.Executions;

/// <summary>Prints one attempt's output. In stored output, escape characters are replaced by placeholders, so that a
/// job cannot control the user's terminal. Only colour and style sequences are restored, and only on a
/// terminal.</summary>
internal sealed partial class OutputPrinter(Terminal terminal, int linesToSkip) : IDisposable
{
    private int skippedLineCount;
    private string partialEscapeSequence = "";
    private bool hasWrittenAnsiStyle;

    public static int CountLinesBeforeTail(string output, int? tail) =>
        Math.Max(0, output.AsSpan().Count('\n') + (output is [.., not '\n'] ? 1 : 0) - (tail ?? int.MaxValue));

    public void Write(string text)
    {
        var start = 0;
        while (skippedLineCount < linesToSkip)
        {
            start = text.IndexOf('\n', start) + 1;
            if (start == 0)
                return;
            skippedLineCount++;
        }

        text = partialEscapeSequence + text[start..];
        if (terminal.UsesColours)
        {
            // An escape sequence may be split across two chunks.
            partialEscapeSequence = PartialAnsiStyleRegex().Match(text).Value;
            hasWrittenAnsiStyle |= AnsiStyleRegex().IsMatch(text);
            text = AnsiStyleRegex().Replace(text[..^partialEscapeSequence.Length], "\e");
        }

        terminal.Out.Write(text);
    }

    public void Dispose() => terminal.Out.Write(partialEscapeSequence + (hasWrittenAnsiStyle ? "\e[0m" : ""));

    [GeneratedRegex(@"\u241B(?=\[[0-9;]{0,64}m)", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex AnsiStyleRegex();

    [GeneratedRegex(@"\u241B(\[[0-9;]{0,64})?\z", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex PartialAnsiStyleRegex();
}
