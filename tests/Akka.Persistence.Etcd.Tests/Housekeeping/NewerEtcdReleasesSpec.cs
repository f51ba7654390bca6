using Akka.Event;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Housekeeping;
using Akka.Persistence.Etcd.Keys;
using Akka.Persistence.Etcd.Tests.Client;
using Akka.Persistence.Etcd.Tests.Servers;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace Akka.Persistence.Etcd.Tests.Housekeeping;

/// <summary>Behaviour of newer etcd releases: a learner rejects requests, and only root may compact or read the
/// status.</summary>
public sealed class NewerEtcdReleasesSpec
{
    private const long GiB = 1L << 30;

    private static readonly CancellationToken Cancel = CancellationToken.None;
    private static readonly Status Denied = new(StatusCode.PermissionDenied, "etcdserver: permission denied");
    private static readonly Status Compacted = new(
        StatusCode.OutOfRange,
        "etcdserver: mvcc: required revision has been compacted"
    );
    private static readonly Status Learner = new(
        StatusCode.FailedPrecondition,
        "etcdserver: rpc not supported for learner"
    );

    [Fact]
    public async Task Calls_skip_a_learner_and_the_health_check_names_it()
    {
        await using var voter = await FakeMember.StartAsync(call => DefaultResponse(call));
        await using var learner = await FakeMember.StartAsync(call =>
            call.Method == "Status" ? CreateStatusResponse(isLearner: true) : Learner
        );
        var settings = Settings.For([voter.Endpoint, learner.Endpoint]);

        // Each connection starts at a random endpoint, so repeat until one has tried the learner.
        for (var i = 0; !learner.Calls.Contains("Range"); i++)
        {
            using var connection = new EtcdConnection(settings, TimeProvider.System);
            await connection.RangeAsync("A read", new RangeRequest { Key = ByteString.CopyFromUtf8("none") }, Cancel);
            Assert.Equal(voter.Endpoint, connection.Current.ToString());
        }

        var health = await EtcdHealth.CheckAsync(settings, Cancel);
        Assert.Equal(EtcdCondition.Degraded, health.Condition);
        Assert.Contains($"etcd at {learner.Endpoint} is a learner", health.Description);
        Assert.Contains("The other members are still serving requests.", health.Description);
    }

    [Fact]
    public async Task A_member_that_denies_status_requests_is_healthy_with_a_permission_hint()
    {
        await using var member = await FakeMember.StartAsync(call =>
            call.Method is "Status" or "Alarm" ? Denied : DefaultResponse(call)
        );

        var health = await EtcdHealth.CheckAsync(Settings.For([member.Endpoint]), Cancel);

        Assert.Equal(
            (EtcdCondition.Healthy, "All 1 etcd endpoints are healthy."),
            (health.Condition, health.Description)
        );
        Assert.Contains("the root role", health.Hint);
    }

    [Fact]
    public async Task Reports_degraded_when_the_database_nears_its_quota()
    {
        var status = CreateStatusResponse();
        await using var member = await FakeMember.StartAsync(call =>
            call.Method == "Status" ? status : DefaultResponse(call)
        );
        var settings = Settings.For([member.Endpoint], "quota = 4GiB");

        status = CreateStatusResponse(size: 3 * GiB, inUse: 3 * GiB);
        Assert.Equal(EtcdCondition.Healthy, (await EtcdHealth.CheckAsync(settings, Cancel)).Condition);

        status = CreateStatusResponse(size: 3 * GiB, inUse: 3 * GiB, quota: 3 * GiB + (GiB / 2));
        var filled = await EtcdHealth.CheckAsync(settings, Cancel);
        Assert.Equal(EtcdCondition.Degraded, filled.Condition);
        Assert.Contains("is at 85% of its 3584.0 MiB quota", filled.Description);

        status = CreateStatusResponse(size: 3 * GiB + (GiB / 2), inUse: GiB);
        Assert.Contains(
            "Most of the file is free space: run 'etcdctl defrag'",
            (await EtcdHealth.CheckAsync(settings, Cancel)).Description
        );
    }

    [Fact]
    public async Task Reports_denied_compaction_until_another_client_compacts()
    {
        var revision = 5L;
        var compacted = 0L;
        await using var member = await FakeMember.StartAsync(call =>
        {
            if (call.Method == "Compact")
                return Denied;
            var requested = RangeRequest.Parser.ParseFrom(call.Request).Revision;
            if (requested > 0 && requested <= compacted)
                return Compacted;
            return DefaultResponse(call, revision);
        });
        using var connection = new EtcdConnection(Settings.For([member.Endpoint]), TimeProvider.System);
        var compactor = new Compactor(connection, new EtcdKeys("test/"), NoLogger.Instance);
        await compactor.CompactAsync(Cancel);
        Assert.Null(compactor.FailureMessage);

        revision = 9;
        await compactor.CompactAsync(Cancel);
        Assert.Contains("only root", compactor.FailureMessage);
        Assert.Contains("--auto-compaction-mode=periodic", compactor.FailureMessage);

        compacted = 7;
        await compactor.CompactAsync(Cancel);
        Assert.Null(compactor.FailureMessage);
    }

    [Fact]
    public async Task Health_check_returns_promptly_when_no_member_responds()
    {
        await using var silent = await FakeMember.StartAsync(_ => null);
        var settings = Settings.For([silent.Endpoint], "attempt-timeout = 500ms, deadline = 600s");

        var health = await EtcdHealth
            .CheckAsync(settings, Cancel)
            .WaitAsync(TimeSpan.FromSeconds(60), TimeProvider.System);

        Assert.Equal(EtcdCondition.Unhealthy, health.Condition);
    }

    private static IMessage DefaultResponse(FakeCall call, long revision = 1) =>
        call.Method switch
        {
            "Range" => new RangeResponse { Header = new ResponseHeader { Revision = revision } },
            "Alarm" => new AlarmResponse(),
            "Status" => CreateStatusResponse(),
            _ => throw new NotSupportedException(call.Method),
        };

    private static StatusResponse CreateStatusResponse(
        bool isLearner = false,
        long size = 1,
        long inUse = 1,
        long quota = 0
    ) =>
        new()
        {
            Header = new ResponseHeader { MemberId = 1 },
            Leader = 1,
            IsLearner = isLearner,
            DbSize = size,
            DbSizeInUse = inUse,
            DbSizeQuota = quota,
        };
}
