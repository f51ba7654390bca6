using System.Threading.Channels;
using Dcron.Application.Alerts;
using Dcron.Application.Alerts.Channels;
using Dcron.Core.Findings;
using Dcron.Core.Health;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Application.Tests.Alerts;

public sealed class HeartbeatSpec
{
    private static readonly ClusterView Cluster = new("a", "", 1, default, 1, []);

    [Fact]
    public async Task The_heartbeat_is_sent_only_while_due_work_can_start()
    {
        using var server = new ScriptedServer().ServeHttp(_ => ("200 OK", ""));
        using var loading = new TestConfigLoader()
            .WithConfig("single.conf")
            .Set($"dcron.alerts.heartbeat.url=http://127.0.0.1:{server.Port}/");
        var settings = loading.Load().Alerts;
        var clock = new FakeTimeProvider();
        var probe = new FakeOutageProbe();
        using var http = new HttpSender(TimeProvider.System);
        await using var services = new ServiceCollection().AddSingleton<IOutageProbe>(probe).BuildServiceProvider();
        using var heartbeat = new Heartbeat(new(settings), http, services, clock, NullLogger<Heartbeat>.Instance);
        await heartbeat.StartAsync(TestContext.Current.CancellationToken);
        var pendingCheck = await probe.WaitForNextCheckAsync();

        static HealthReport With(FindingCode code) => new([new(code, "")]) { Cluster = Cluster };
        (HealthReport Seen, int Beats)[] steps =
        [
            (new([]) { Cluster = Cluster with { AwaitsAlertEvaluation = true } }, 0),
            (With(FindingCode.Passed), 1),
            (With(FindingCode.ForStall(StallCauses.SlotsFull)), 1),
            (With(FindingCode.SchedulerSilent), 1),
            (With(FindingCode.HistoryFailing), 1),
            (With(FindingCode.StateUnavailable), 1),
            (With(FindingCode.AlertingStopped), 1),
            (With(FindingCode.NoExecutor), 1),
            (With(FindingCode.StoreAtRisk), 2),
        ];
        foreach (var (seen, beats) in steps)
        {
            pendingCheck.SetResult(seen);
            clock.Advance(settings.HeartbeatInterval);
            // Waiting for the next check ensures that the previous heartbeat, if any, has been sent.
            pendingCheck = await probe.WaitForNextCheckAsync();
            Assert.Equal(beats, server.Received.Count);
        }
    }

    private sealed class FakeOutageProbe : IOutageProbe
    {
        private readonly Channel<TaskCompletionSource<HealthReport>> pendingChecks = Channel.CreateUnbounded<
            TaskCompletionSource<HealthReport>
        >();

        public bool IsNotifyingNode => true;

        public Task<HealthReport> CheckAsync(CancellationToken cancel)
        {
            var check = new TaskCompletionSource<HealthReport>();
            pendingChecks.Writer.TryWrite(check);
            return check.Task;
        }

        public ValueTask<TaskCompletionSource<HealthReport>> WaitForNextCheckAsync() =>
            pendingChecks.Reader.ReadAsync(TestContext.Current.CancellationToken);
    }
}
