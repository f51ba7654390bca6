using System.Threading.Channels;
using Dcron.Application.Alerts;
using Dcron.Application.Alerts.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Application.Tests.Alerts;

public sealed class HeartbeatSpec
{
    private static readonly Outage None = new(null, null, null);

    [Fact]
    public async Task The_heartbeat_is_sent_only_while_due_work_can_start()
    {
        using var server = new ScriptedServer().Http(_ => ("200 OK", ""));
        using var loading = new Loading().Config("single.conf").Set($"dcron.alerts.heartbeat.url=http://127.0.0.1:{server.Port}/");
        var (settings, clock, probe) = (loading.Load().Alerts, new FakeTimeProvider(), new Probe());
        using var http = new HttpSender(TimeProvider.System);
        await using var services = new ServiceCollection().AddSingleton<IOutageProbe>(probe).BuildServiceProvider();
        using var heartbeat = new Heartbeat(new(settings), http, services, clock, NullLogger<Heartbeat>.Instance);
        await heartbeat.StartAsync(TestContext.Current.CancellationToken);
        var question = await probe.NextAsync();

        (Outage Seen, int Beats)[] steps =
        [
            (None, 1),
            (None with { IsStalled = true }, 1),
            (None with { Scheduler = "away" }, 1),
            (None with { Store = "full" }, 1),
            (None with { Warning = "slow" }, 2),
        ];
        foreach (var (seen, beats) in steps)
        {
            question.SetResult(seen);
            clock.Advance(settings.HeartbeatEvery);
            // The next check starts only after the previous round has ended.
            question = await probe.NextAsync();
            Assert.Equal(beats, server.Received.Count);
        }
    }

    private sealed class Probe : IOutageProbe
    {
        private readonly Channel<TaskCompletionSource<Outage>> questions = Channel.CreateUnbounded<TaskCompletionSource<Outage>>();

        public bool IsSpokesman => true;

        public Task<Outage> LookAsync(CancellationToken cancel)
        {
            var question = new TaskCompletionSource<Outage>();
            questions.Writer.TryWrite(question);
            return question.Task;
        }

        public ValueTask<TaskCompletionSource<Outage>> NextAsync() => questions.Reader.ReadAsync(TestContext.Current.CancellationToken);
    }
}
