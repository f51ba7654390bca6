using Akka.Persistence.Etcd.Housekeeping;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Dcron.Core.Health;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Api.Tests;

public sealed class HealthApiSpec : ApiSpec
{
    [Fact]
    public async Task Is_ready_when_the_scheduler_responds()
    {
        var answer = await Host.GetAsync("/health/ready");

        Assert.Equal(200, answer.Status);
        Assert.Equal(
            """{"status":"ok","checks":{"cluster":{"status":"ok","detail":"1 of 2 nodes are up"},"scheduler":{"status":"ok","detail":"a is the active scheduler, term 7"},"journal":{"status":"ok","detail":"All 8 partitions can write"},"history":{"status":"ok","detail":"Results are being recorded"},"settings":{"status":"ok","detail":"Cluster-wide settings match on all nodes"}}}""",
            answer.Text
        );
    }

    [Fact]
    public async Task Warns_of_mismatched_settings_and_stays_ready()
    {
        Client.Nodes =
        [
            Client.Nodes[0] with
            {
                Disagreement = "its dcron.limits.cluster is 10, but 20 on b",
            },
            Client.Nodes[1],
        ];

        var ready = await Host.GetAsync("/health/ready");

        Assert.Equal(200, ready.Status);
        var settings = ready.Json.GetProperty("checks").GetProperty("settings");
        Assert.Equal(
            ("warning", "node a: its dcron.limits.cluster is 10, but 20 on b"),
            (settings.GetProperty("status").GetString(), settings.GetProperty("detail").GetString())
        );
        Assert.Equal(
            "its dcron.limits.cluster is 10, but 20 on b",
            (await Host.GetAsync("/api/nodes")).Json.GetProperty("items")[0].GetProperty("warning").GetString()
        );
    }

    [Fact]
    public async Task Warns_of_history_problems_and_stays_ready()
    {
        Client.Histories =
        [
            new HistoryHealth(null, null, 0, 0),
            new HistoryHealth("The disk is full.", FakeClient.Now, 3, 40),
        ];
        Assert.Equal(
            ("ok", "warning", "History writes have been failing since 2026-11-24 07:00:00Z. The disk is full."),
            await HistoryAsync()
        );

        Client.Histories =
        [
            new HistoryHealth(null, null, 0, 0) { Refused = 2, LatestRefusal = "backup/1 is not in the history." },
        ];
        Assert.Equal(
            ("ok", "warning", "The store rejected 2 records. Latest error: backup/1 is not in the history."),
            await HistoryAsync()
        );

        Client.Histories =
        [
            new HistoryHealth(null, null, 0, 0),
            new HistoryHealth(null, null, 0, 0) { Eviction = "The history reached its limit" },
        ];
        Assert.Equal(("ok", "warning", "The history reached its limit"), await HistoryAsync());

        Client.Histories =
        [
            .. Client.Histories,
            new HistoryHealth(null, null, 0, 0) { CleanupFailure = "Cleanup fails.", LowSpace = "Little is free" },
        ];
        Assert.Equal(
            ("ok", "warning", "Cleanup fails. Little is free. The history reached its limit"),
            await HistoryAsync()
        );

        async Task<(string?, string?, string?)> HistoryAsync()
        {
            var ready = (await Host.GetAsync("/health/ready")).Json;
            var history = ready.GetProperty("checks").GetProperty("history");
            return (
                ready.GetProperty("status").GetString(),
                history.GetProperty("status").GetString(),
                history.GetProperty("detail").GetString()
            );
        }
    }

    [Fact]
    public async Task Warns_of_a_degraded_etcd_before_writes_fail()
    {
        Client.Store = new EtcdHealth(EtcdCondition.Degraded, "This etcd is not compacted.", []);

        var ready = await Host.GetAsync("/health/ready");

        Assert.Equal(200, ready.Status);
        var store = ready.Json.GetProperty("checks").GetProperty("store");
        Assert.Equal(
            ("warning", "This etcd is not compacted."),
            (store.GetProperty("status").GetString(), store.GetProperty("detail").GetString())
        );
    }

    [Fact]
    public async Task Warns_of_an_unreachable_store_before_any_write_has_failed()
    {
        Client.Formats = new FormatGate(new UnreachableStore(), () => [], NullLogger.Instance, TimeProvider.System);

        var ready = await Host.GetAsync("/health/ready");
        var status = await CliRun.RunAsync(["status"], endpointVariable: Host.Http.BaseAddress!.ToString());

        Assert.Equal(
            (200, "warning"),
            (ready.Status, ready.Json.GetProperty("checks").GetProperty("format").GetProperty("status").GetString())
        );
        Assert.Matches("warning +format: The store is unreachable.*Check the store", status.Out);
    }

    [Fact]
    public async Task Warns_of_a_stall_without_naming_jobs_and_stays_ready()
    {
        Client.Stalls = [new Stall("a", StallCauses.SlotsFull, FakeClient.Now, "2 of 2 in use", [JobId.Parse("hung")])];

        var ready = await Host.GetAsync("/health/ready");

        Assert.Equal((200, 200), (ready.Status, (await Host.GetAsync("/health/live")).Status));
        Assert.Equal(
            """{"status":"warning","detail":"Stalled: a (slots-full)","critical":true}""",
            ready.Json.GetProperty("checks").GetProperty("work").GetRawText()
        );
        Assert.StartsWith(
            """[{"node":"a","cause":"slots-full","since":"2026-11-24T07:00:00Z","detail":"2 of 2 in use","jobs":["hung"],"remedy":"Kill""",
            (await Host.GetAsync("/api/cluster")).Json.GetProperty("stalls").GetRawText()
        );
    }

    [Fact]
    public async Task Is_live_but_not_ready_without_a_scheduler()
    {
        Client.Fault = new SchedulerUnavailableException("No scheduler answered.");

        var live = await Host.GetAsync("/health/live");
        var ready = await Host.GetAsync("/health/ready");

        Assert.Equal((200, """{"status":"ok","checks":{}}"""), (live.Status, live.Text));
        Assert.Equal((503, "failed"), (ready.Status, ready.Json.GetProperty("status").GetString()));
        Assert.Equal("application/json", ready.ContentType);
        Assert.Equal(
            "No scheduler answered.",
            ready.Json.GetProperty("checks").GetProperty("scheduler").GetProperty("detail").GetString()
        );
        Assert.Equal("ok", ready.Json.GetProperty("checks").GetProperty("cluster").GetProperty("status").GetString());
    }

    [Fact]
    public async Task Is_not_ready_while_partitions_cannot_write_to_the_journal()
    {
        Client.PartitionsDown = 3;

        var ready = await Host.GetAsync("/health/ready");

        Assert.Equal(503, ready.Status);
        var journal = ready.Json.GetProperty("checks").GetProperty("journal");
        Assert.Equal("failed", journal.GetProperty("status").GetString());
        Assert.StartsWith("3 of 8 partitions cannot write to the journal", journal.GetProperty("detail").GetString());
    }

    [Fact]
    public async Task Is_not_ready_outside_a_cluster()
    {
        Client.Nodes = [];

        var ready = await Host.GetAsync("/health/ready");

        Assert.Equal(503, ready.Status);
        Assert.Equal(
            "failed",
            ready.Json.GetProperty("checks").GetProperty("cluster").GetProperty("status").GetString()
        );
    }

    [Fact]
    public async Task Responds_to_HEAD_probes_without_a_body()
    {
        var answer = await Host.SendAsync(HttpMethod.Head, "/health/ready");

        Assert.Equal((200, ""), (answer.Status, answer.Text));
    }

    private sealed class UnreachableStore : IStoreFormatMarker
    {
        public Task<StoreFormat> ReadFormatAsync(CancellationToken cancel) =>
            throw new StoreUnavailableException("Connection refused.");

        public Task RaiseFormatAsync(StoreFormat format, CancellationToken cancel) =>
            throw new StoreUnavailableException("Connection refused.");
    }
}
