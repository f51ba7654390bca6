using System.Collections.Concurrent;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;
using Akka.Pattern;
using Akka.Persistence.Etcd.Client;
using Dcron.Node.Logging;
using Npgsql;
using Serilog;
using Serilog.Core;
using LogEvent = Serilog.Events.LogEvent;

namespace Dcron.Node.Tests.Logging;

public sealed class StoreOutageLogSpec
{
    private static readonly NpgsqlException Refused = new(
        "Failed to connect to db:5432",
        new SocketException((int)SocketError.ConnectionRefused)
    );

    [Fact]
    public async Task Logs_an_outage_as_one_line_and_other_errors_with_their_stack_trace()
    {
        var sink = new Sink();
        await using var log = new LoggerConfiguration().WriteTo.Sink(sink).CreateLogger();
        var config = BootstrapSetup
            .Create()
            .WithConfig($"akka.loggers = [\"{typeof(AkkaLog).AssemblyQualifiedName}\"]");
        using var system = ActorSystem.Create("outage", ActorSystemSetup.Create(config, new AkkaLog.Target(log)));
        Exception[] outage =
        [
            Refused,
            new OpenCircuitException(),
            new InvalidOperationException("wrapped", Refused),
            new AggregateException(new ObjectDisposedException("transaction"), Refused),
            new EtcdException(EtcdFault.Unavailable, "no leader"),
        ];
        var damaged = new EtcdException(EtcdFault.Damaged, "bad entry");

        foreach (var fault in outage.Append(damaged))
            system.Log.Error(fault, "Persistence failure");

        await Until.TrueAsync("the last error is logged", () => sink.Lines.Any(line => line.Exception == damaged));
        Assert.Equal(2, sink.Lines.Count);
        Assert.Equal(
            "The store is unavailable; requests are retried: Failed to connect to db:5432.",
            sink.Lines.First().RenderMessage()
        );
        Assert.Null(sink.Lines.First().Exception);
    }

    [Fact]
    public void A_long_outage_is_reported_every_minute_with_a_count()
    {
        var outages = new StoreOutageLog();
        var start = new DateTime(2026, 3, 2, 12, 0, 0, DateTimeKind.Utc);

        var lines = Enumerable
            .Range(0, 90)
            .Select(second => outages.GetThrottledMessage(Refused, start.AddSeconds(second)))
            .OfType<string>()
            .ToList();

        Assert.Equal(2, lines.Count);
        Assert.Contains("59 similar errors", lines[1], StringComparison.Ordinal);
    }

    private sealed class Sink : ILogEventSink
    {
        public ConcurrentQueue<LogEvent> Lines { get; } = new();

        public void Emit(LogEvent logEvent)
        {
            if (logEvent.Level >= Serilog.Events.LogEventLevel.Error)
                Lines.Enqueue(logEvent);
        }
    }
}
