using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Tests.Contracts;
using Akka.Persistence.Etcd.Tests.Servers;
using Dcron.Testing.Servers;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Tests.Faults;

/// <summary>An etcd whose database reaches its quota.</summary>
public sealed class NoSpaceSpec : IAsyncLifetime
{
    private const int Quota = 12 * 1024 * 1024;
    private EtcdServer? server;

    public async ValueTask InitializeAsync() =>
        server = await EtcdServer.StartAsync(new EtcdOptions { QuotaBytes = Quota });

    public async ValueTask DisposeAsync() => await server!.DisposeAsync();

    [Fact]
    public async Task Reports_the_exceeded_quota_and_resumes_when_space_is_freed()
    {
        using var journal = new JournalClient([server!.Endpoint]);
        var acknowledged = await journal.FillAsync();

        Assert.Equal(EtcdFault.NoSpace, journal.Failure!.Fault);
        Assert.Contains(server.Endpoint, journal.Failure.Message);
        Assert.Contains("--quota-backend-bytes", journal.Failure.Message);

        // etcd checks its quota twice. If only the second check fails, it applies the write but still reports the
        // error.
        var numbers = await journal.ReadSequenceNumbersAsync();
        var stored = numbers.Count;
        Assert.InRange(stored, acknowledged, acknowledged + 1);
        Assert.Equal(Enumerable.Range(1, stored).Select(n => (long)n), numbers);

        // A delete that keeps the last event writes nothing, so etcd accepts it even when full.
        await journal.DeleteToAsync(stored - 1);
        await FreeSpaceAsync();
        await journal.WriteOneAsync(stored + 1);

        Assert.Equal([stored, stored + 1], await journal.ReadSequenceNumbersAsync());
    }

    // The operator's procedure: compact, defragment, disarm the alarm.
    private async Task FreeSpaceAsync()
    {
        using var probe = new Probe(server!.Endpoint);
        var status = await probe.Maintenance.StatusAsync(new StatusRequest());
        await probe.Kv.CompactAsync(new CompactionRequest { Revision = status.Header.Revision, Physical = true });
        await probe.Maintenance.DefragmentAsync(new DefragmentRequest());
        await probe.Maintenance.AlarmAsync(
            new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Deactivate,
                Alarm = AlarmType.Nospace,
                MemberID = status.Header.MemberId,
            }
        );
    }

    private sealed class JournalClient(IReadOnlyList<string> endpoints)
        : JournalTest(EtcdPlugins.Config(endpoints), TestContext.Current.TestOutputHelper!)
    {
        private static readonly string LargePayload = new('x', 200_000);

        public EtcdException? Failure { get; private set; }

        /// <summary>Writes until a write fails.</summary>
        public async Task<int> FillAsync()
        {
            for (var n = 1; ; n++)
            {
                var answers = await WriteAsync(Atomic(Event(n, LargePayload)));
                if (answers[0] is not WriteMessagesFailed failed)
                    continue;

                Failure = (EtcdException)failed.Cause;
                return n - 1;
            }
        }

        public Task DeleteToAsync(int to) => DeleteAsync(to);

        public Task WriteOneAsync(int number) =>
            AssertWriteSucceedsAsync(Atomic(Event(number, "more", writer: "after")));

        public async Task<IReadOnlyList<long>> ReadSequenceNumbersAsync() =>
            [.. (await ReplayAsync(from: 0)).SequenceNumbers];
    }
}
