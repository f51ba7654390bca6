using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Dcron.Actors.Primitives;
using Dcron.Node.Configuration;
using Dcron.Node.Logging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Serilog;
using Serilog.Core;
using LogEvent = Serilog.Events.LogEvent;

namespace Dcron.Node.Tests.Logging;

public sealed class AkkaLogSpec
{
    // The test log accepts every level, so it shows every event that reaches the logger actor.
    [Fact]
    public async Task Debug_events_reach_the_logger_only_while_the_level_is_debug()
    {
        using var loading = new TestConfigLoader().WithConfig("single.conf");
        var config = new Reloadable<NodeConfig>(loading.Load());
        var sink = new Sink();
        await using var log = new LoggerConfiguration().MinimumLevel.Debug().WriteTo.Sink(sink).CreateLogger();
        using var host = await StartHostAsync(config, log);
        var adapter = host.Services.GetRequiredService<ActorSystem>().Log;

        adapter.Debug("probe at the start");
        foreach (var level in (string[])["debug", "info"])
        {
            config.Set(config.Value with { LogLevel = level });
            adapter.Debug("probe at {0}", level);
        }

        adapter.Info("probe end");

        await Until.TrueAsync("the last line is logged", () => sink.Lines.Contains("probe end"));
        await host.StopAsync(TestContext.Current.CancellationToken);
        Assert.Equal(
            ["probe at debug", "probe end"],
            sink.Lines.Where(line => line.StartsWith("probe", StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task Lines_queued_behind_a_slow_write_are_logged_before_the_system_terminates()
    {
        using var loading = new TestConfigLoader().WithConfig("single.conf");
        using var terminated = new ManualResetEventSlim();
        var sink = new Sink(line =>
        {
            if (line == "slow")
                terminated.Wait(TimeSpan.FromMilliseconds(500));
        });
        await using var log = new LoggerConfiguration().WriteTo.Sink(sink).CreateLogger();
        using var host = await StartHostAsync(new Reloadable<NodeConfig>(loading.Load()), log);
        var system = host.Services.GetRequiredService<ActorSystem>();

        system.ActorOf(Props.Create(() => new LogsWhenStopped()));
        await host.StopAsync(TestContext.Current.CancellationToken);
        terminated.Set();

        Assert.Contains("the reason for the shutdown", sink.Lines);
    }

    private static async Task<IHost> StartHostAsync(Reloadable<NodeConfig> config, ILogger log)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(config).AddAkka("logging", (akka, services) => akka.WithNodeLog(log, services));
        var host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        return host;
    }

    private sealed class LogsWhenStopped : ReceiveActor
    {
        protected override void PostStop()
        {
            Context.System.Log.Info("slow");
            Context.System.Log.Info("the reason for the shutdown");
        }
    }

    private sealed class Sink(Action<string>? onWrite = null) : ILogEventSink
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public void Emit(LogEvent logEvent)
        {
            var line = logEvent.RenderMessage();
            onWrite?.Invoke(line);
            Lines.Enqueue(line);
        }
    }
}
