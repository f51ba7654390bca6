using Dcron.Api.SignIn;
using Dcron.Node.Configuration;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Serilog.Formatting;
using Serilog.Formatting.Display;

namespace Dcron.Node.Logging;

/// <summary>Creates the node's log on standard output: text for a terminal or the systemd journal, otherwise JSON
/// lines.</summary>
internal static class NodeLog
{
    public const string TextTemplate = "{Timestamp:HH:mm:ss.fff} {Level:u3} {Message:lj}{NewLine}{Exception}";

    /// <param name="ring">Receives a copy of each event, for operators.</param>
    /// <param name="ofService">Whether the node is a Windows service, whose output is discarded, so that it logs to
    /// files.</param>
    /// <param name="export">Receives a copy of each event, for a telemetry collector.</param>
    public static Logger Create(
        NodeConfig config,
        LogRing ring,
        bool ofService,
        ILogEventSink? export,
        LogLevels levels
    )
    {
        var log = CreateBaseConfiguration(config, ring, levels);
        if (export is not null)
            log.WriteTo.Sink(export);
        if (ofService)
            return WriteToFiles(log, config).CreateLogger();
        const int stdout = SystemdJournalFormatter.StdoutDescriptor;
        if (config.LogFormat == "auto" && SystemdJournalFormatter.IsConnectedToJournal(stdout))
            return log.WriteTo.Console(new SystemdJournalFormatter()).CreateLogger();
        if (UsesTextFormat(config.LogFormat))
            return log.WriteTo.Console(outputTemplate: TextTemplate).CreateLogger();
        return log.WriteTo.Console(new JsonLinesFormatter()).CreateLogger();
    }

    public static LoggerConfiguration CreateBaseConfiguration(NodeConfig config, LogRing ring, LogLevels levels) =>
        new LoggerConfiguration()
            .MinimumLevel.ControlledBy(levels.Application)
            .MinimumLevel.Override("Microsoft", levels.Framework)
            // ASP.NET's OpenID Connect handler logs under the name of our subclass, so the "Microsoft" override does
            // not cover it.
            .MinimumLevel.Override(typeof(OidcHandler).FullName!, levels.Framework)
            // Hide the warnings of Data Protection. Its keys protect only web pages that are currently open, and are
            // stored in a private directory.
            .MinimumLevel.Override("Microsoft.AspNetCore.DataProtection", LogEventLevel.Error)
            .MinimumLevel.Override("Akka", levels.Akka)
            .MinimumLevel.Override("Akka.Remote", levels.Remoting)
            .Enrich.FromLogContext()
            .Enrich.WithProperty("Node", config.Name)
            .WriteTo.Sink(ring);

    public static string GetLogDirectory(NodeConfig config) => Path.Combine(config.DataDir, "logs");

    private static LoggerConfiguration WriteToFiles(LoggerConfiguration log, NodeConfig config)
    {
        PrivateFile.CreateFolder(config.DataDir);
        ITextFormatter format =
            config.LogFormat == "json" ? new JsonLinesFormatter() : new MessageTemplateTextFormatter(TextTemplate);
        return log
            .WriteTo.File(
                format,
                Path.Combine(GetLogDirectory(config), "dcrond-.log"),
                rollingInterval: RollingInterval.Day,
                fileSizeLimitBytes: 50 << 20,
                rollOnFileSizeLimit: true,
                retainedFileCountLimit: 31
            )
            // Write fatal errors to standard error too. The Windows service forwards them to the user who started it
            // and to the event log.
            .WriteTo.Console(LogEventLevel.Fatal, "{Message:lj}{NewLine}", standardErrorFromLevel: LogEventLevel.Fatal);
    }

    private static bool UsesTextFormat(string format) =>
        format == "text" || (format == "auto" && !Console.IsOutputRedirected);
}
