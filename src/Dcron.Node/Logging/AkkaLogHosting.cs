using Akka.Actor;
using Dcron.Node.Configuration;
using Serilog.Events;
using ILogger = Serilog.ILogger;
using LogLevel = Akka.Event.LogLevel;

namespace Dcron.Node.Logging;

internal static class AkkaLogHosting
{
    /// <summary>An Akka logging adapter keeps its initial level, so a reload could not lower it. All adapters therefore
    /// use the debug level. The logger subscribes to debug events only while they are enabled, because a singleton
    /// proxy publishes one per message.</summary>
    public static AkkaConfigurationBuilder WithNodeLog(
        this AkkaConfigurationBuilder akka,
        ILogger log,
        IServiceProvider services
    )
    {
        var target = new AkkaLog.Target(log);
        return akka.AddSetup(target)
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<AkkaLog>().LogLevel = LogLevel.DebugLevel)
            .WithActors(
                (system, _) =>
                    services
                        .GetRequiredService<Reloadable<NodeConfig>>()
                        .Subscribe(config =>
                        {
                            if (target.LoggerActor is not { } logger)
                                return;
                            if (LogLevels.GetConfiguredLevel(config) == LogEventLevel.Debug)
                                system.EventStream.Subscribe(logger, typeof(Akka.Event.Debug));
                            else
                                system.EventStream.Unsubscribe(logger, typeof(Akka.Event.Debug));
                        })
            );
    }
}
