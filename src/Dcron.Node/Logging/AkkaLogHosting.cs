using Akka.Hosting;
using ILogger = Serilog.ILogger;
using LogLevel = Akka.Event.LogLevel;

namespace Dcron.Node.Logging;

internal static class AkkaLogHosting
{
    /// <summary>
    /// Each of Akka's logging adapters keeps the level with which it was created, so a reload could not lower it. Akka therefore publishes
    /// every level, and <paramref name="log"/> filters.
    /// </summary>
    public static AkkaConfigurationBuilder WithNodeLog(this AkkaConfigurationBuilder akka, ILogger log) => akka
        .AddSetup(new AkkaLog.Target(log))
        .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<AkkaLog>().LogLevel = LogLevel.DebugLevel);
}
