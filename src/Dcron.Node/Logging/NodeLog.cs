using Dcron.Api.Ops;
using Dcron.Api.SignIn;
using Dcron.Node.Configuration;
using Dcron.Runners.Platform;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Serilog.Formatting;
using Serilog.Formatting.Display;

namespace Dcron.Node.Logging;

/// <summary>The log of a node, on standard output: text on a terminal or in the systemd journal, one JSON object a line otherwise.</summary>
internal static class NodeLog
{
    private const string Line = "{Timestamp:HH:mm:ss.fff} {Level:u3} {Message:lj}{NewLine}{Exception}";

    /// <param name="ring">Gets the same lines, for operators.</param>
    /// <param name="ofService">Nobody keeps the output of a service of Windows, so it writes files.</param>
    /// <param name="export">Gets the same lines, for a collector.</param>
    public static Logger Create(NodeConfig config, LogRing ring, bool ofService = false, ILogEventSink? export = null)
    {
        var level = config.LogLevel switch
        {
            "debug" => LogEventLevel.Debug,
            "warning" => LogEventLevel.Warning,
            "error" => LogEventLevel.Error,
            _ => LogEventLevel.Information,
        };
        var log = new LoggerConfiguration()
            .MinimumLevel.Is(level)
            // The host and the web server tell little that a node's own lines do not.
            .MinimumLevel.Override("Microsoft", AtLeastWarning(level))
            // ASP.NET's handler logs under the name of our subclass.
            .MinimumLevel.Override(typeof(OidcHandler).FullName!, AtLeastWarning(level))
            // Its keys guard nothing but the pages that are open, and lie where nobody else may read.
            .MinimumLevel.Override("Microsoft.AspNetCore.DataProtection", LogEventLevel.Error)
            // What Akka does from minute to minute is for whoever asks for debug lines.
            .MinimumLevel.Override("Akka", level == LogEventLevel.Debug ? level : AtLeastWarning(level))
            // A node that died is news once, from the cluster, not with each attempt to reach it.
            .MinimumLevel.Override("Akka.Remote", level == LogEventLevel.Debug ? level : LogEventLevel.Error)
            .Enrich.FromLogContext()
            .Enrich.WithProperty("Node", config.Name)
            .WriteTo.Sink(ring);
        if (export is not null) log.WriteTo.Sink(export);
        if (ofService) return InFiles(log, config).CreateLogger();
        if (config.LogFormat == "auto" && JournalLines.IsConnected(JournalLines.StandardOutput)) return log.WriteTo.Console(new JournalLines()).CreateLogger();
        return (IsText(config.LogFormat) ? log.WriteTo.Console(outputTemplate: Line) : log.WriteTo.Console(new JsonLines())).CreateLogger();
    }

    public static string FolderOf(NodeConfig config) => Path.Combine(config.DataDir, "logs");

    private static LoggerConfiguration InFiles(LoggerConfiguration log, NodeConfig config)
    {
        PrivateFile.CreateFolder(config.DataDir);
        ITextFormatter format = config.LogFormat == "json" ? new JsonLines() : new MessageTemplateTextFormatter(Line);
        return log
            .WriteTo.File(format, Path.Combine(FolderOf(config), "dcrond-.log"),
                rollingInterval: RollingInterval.Day, fileSizeLimitBytes: 50 << 20, rollOnFileSizeLimit: true, retainedFileCountLimit: 31)
            // Why it ends, which the service passes on to whoever started it and to the event log.
            .WriteTo.Console(LogEventLevel.Fatal, "{Message:lj}{NewLine}", standardErrorFromLevel: LogEventLevel.Fatal);
    }

    private static LogEventLevel AtLeastWarning(LogEventLevel level) => level > LogEventLevel.Warning ? level : LogEventLevel.Warning;

    private static bool IsText(string format) => format == "text" || (format == "auto" && !Console.IsOutputRedirected);
}
