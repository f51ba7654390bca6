using Dcron.Node.Configuration;
using Serilog.Core;
using Serilog.Events;

namespace Dcron.Node.Logging;

/// <summary>The minimum levels that follow from <c>dcron.log.level</c>. A reload changes them.</summary>
internal sealed class LogLevels
{
    public LogLevels(NodeConfig config) => Set(GetConfiguredLevel(config));

    public LoggingLevelSwitch Application { get; } = new();

    /// <summary>The level for the .NET host and the web server. It is at least Warning, because they add little to the
    /// node's own messages.</summary>
    public LoggingLevelSwitch Framework { get; } = new();

    /// <summary>Akka's routine messages appear only at the debug level.</summary>
    public LoggingLevelSwitch Akka { get; } = new();

    /// <summary>The cluster reports a dead node once; remoting would report each attempt to reach it.</summary>
    public LoggingLevelSwitch Remoting { get; } = new();

    public static LogEventLevel GetConfiguredLevel(NodeConfig config) =>
        config.LogLevel switch
        {
            "debug" => LogEventLevel.Debug,
            "warning" => LogEventLevel.Warning,
            "error" => LogEventLevel.Error,
            _ => LogEventLevel.Information,
        };

    public void Set(LogEventLevel level)
    {
        Application.MinimumLevel = level;
        Framework.MinimumLevel = level > LogEventLevel.Warning ? level : LogEventLevel.Warning;
        Akka.MinimumLevel = level == LogEventLevel.Debug ? level : Framework.MinimumLevel;
        Remoting.MinimumLevel = level == LogEventLevel.Debug ? level : LogEventLevel.Error;
    }
}
