namespace Dcron.Cli.Output;

/// <summary>ANSI styles for headings and status words. The colours come from the terminal's theme and can be disabled.</summary>
internal static class Tone
{
    public const string Heading = "1";

    private const string None = "";
    private const string Good = "32";
    private const string Bad = "31";
    private const string Doubtful = "33";
    private const string Busy = "34";

    public static string Paint(Terminal terminal, string tone, string text) => tone.Length > 0 && text.Length > 0 && terminal.HasColours ? $"\u001b[{tone}m{text}\u001b[0m" : text;

    public static string Of(string word) => word switch
    {
        "Succeeded" or "up" or "created" or "ok" => Good,
        "Failed" or "TimedOut" or "Lost" or "down" or "unreachable" or "fail" or "quarantined" => Bad,
        "Skipped" or "Cancelled" or "paused" or "leaving" or "joining" or "exiting" or "drained" or "warning" => Doubtful,
        "running" or "armed" => Busy,
        _ => None,
    };
}
