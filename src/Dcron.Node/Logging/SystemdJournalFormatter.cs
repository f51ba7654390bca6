using Serilog.Events;
using Serilog.Formatting;
using Serilog.Formatting.Display;

namespace Dcron.Node.Logging;

/// <summary>Text for the systemd journal. Each line begins with a priority prefix (sd-daemon(3)); the journal adds the
/// time.</summary>
internal sealed class SystemdJournalFormatter : ITextFormatter
{
    public const int StdoutDescriptor = 1,
        StderrDescriptor = 2;

    // The journal also ends a record at NUL.
    private static readonly char[] LineEnds = ['\n', '\r', '\0'];

    private readonly MessageTemplateTextFormatter messageFormatter = new("{Message:lj}{NewLine}{Exception}");

    /// <summary>JOURNAL_STREAM holds the device and inode of the journal's socket. Child processes inherit it even when
    /// their output is redirected, so the inode must be compared. All sockets share one device.</summary>
    public static bool IsConnectedToJournal(int descriptor) =>
        OperatingSystem.IsLinux()
        && Environment.GetEnvironmentVariable("JOURNAL_STREAM")?.Split(':') is [_, var inode]
        && new FileInfo($"/proc/self/fd/{descriptor}").LinkTarget == $"socket:[{inode}]";

    public static string GetPriorityPrefix(LogEventLevel level) =>
        level switch
        {
            LogEventLevel.Fatal => "<2>",
            LogEventLevel.Error => "<3>",
            LogEventLevel.Warning => "<4>",
            LogEventLevel.Information => "<6>",
            _ => "<7>",
        };

    // Every line gets the prefix: a stack trace keeps its priority, and copied job output cannot choose its own.
    public void Format(LogEvent logEvent, TextWriter output)
    {
        using var whole = new StringWriter();
        messageFormatter.Format(logEvent, whole);
        foreach (var line in whole.ToString().Split(LineEnds, StringSplitOptions.RemoveEmptyEntries))
            output.Write($"{GetPriorityPrefix(logEvent.Level)}{line}\n");
    }
}
