using Akka.Hosting;
using Dcron.Actors.Primitives;
using Dcron.Node.Configuration;
using Serilog.Events;
using ILogger = Serilog.ILogger;
using LogLevel = Akka.Event.LogLevel;

namespace Dcron.Node.Logging;

internal static class AkkaLogHosting
{
    /// <summary>
    /// Each of Akka's logging adapters keeps the level with which it was created, so a reload could not lower it. All therefore have the debug
    /// level, and the logger subscribes to debug events only while they are wanted: a singleton proxy publishes one for every message.
    /// </summary>
    public static AkkaConfigurationBuilder WithNodeLog(this AkkaConfigurationBuilder akka, ILogger log, IServiceProvider services)
    {
        var target = new AkkaLog.Target(log);
        return akka
            .AddSetup(target)
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<AkkaLog>().LogLevel = LogLevel.DebugLevel)
            .WithActors((system, _) => services.GetRequiredService<Reloadable<NodeConfig>>().Subscribe(config =>
            {
                if (target.Logger is not { } logger) return;
                if (LogLevels.LevelOf(config) == LogEventLevel.Debug) system.EventStream.Subscribe(logger, typeof(Akka.Event.Debug));
                else system.EventStream.Unsubscribe(logger, typeof(Akka.Event.Debug));
            }));
    }
}
