namespace Dcron.Cli.Output;

/// <summary>ANSI styles for headings and status words. Colours follow the terminal's theme.</summary>
internal static class AnsiStyle
{
    public const string Heading = "1";

    private const string None = "";
    private const string Success = "32";
    private const string Error = "31";
    private const string Warning = "33";
    private const string InProgress = "34";

    public static string ApplyStyle(Terminal terminal, string style, string text) =>
        style.Length > 0 && text.Length > 0 && terminal.UsesColours ? $"\u001b[{style}m{text}\u001b[0m" : text;

    public static string ForStatus(string word) =>
        word switch
        {
            "Succeeded" or "up" or "created" or "ok" => Success,
            "Failed"
            or "TimedOut"
            or "Timed out"
            or "Did not run"
            or "Lost"
            or "down"
            or "unreachable"
            or "fail"
            or "quarantined" => Error,
            "Skipped" or "Cancelled" or "paused" or "leaving" or "joining" or "exiting" or "drained" or "warning" =>
                Warning,
            "running" or "armed" => InProgress,
            _ => None,
        };
}
