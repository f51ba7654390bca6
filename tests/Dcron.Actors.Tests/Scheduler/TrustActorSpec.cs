using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Trust;
using Dcron.Actors.Upgrades;
using Dcron.Actors.Wire;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>What joins and revocations cost in the journal and in messages.</summary>
public sealed class TrustActorSpec(ITestOutputHelper output) : SingleNodeTest(output), IStoreFormatMarker, ITrustClient
{
    private volatile StoreFormat format = StoreFormat.V4;
    private IActorRef scheduler = ActorRefs.Nobody;

    string ITrustClient.NodeName => "n1";

    Task<TrustAnswer> ITrustClient.SendCommandAsync(TrustCommand command, CancellationToken cancel) =>
        SendAsync(command);

    Task<StoreFormat> IStoreFormatMarker.ReadFormatAsync(CancellationToken cancel) => Task.FromResult(format);

    Task IStoreFormatMarker.RaiseFormatAsync(StoreFormat format, CancellationToken cancel) =>
        Task.FromResult(this.format = format);

    [Fact]
    public async Task A_join_in_a_large_cluster_stores_and_returns_only_its_own_record()
    {
        await StartAsync("setting:formats-5=on");
        for (var i = 0; i < 20; i++)
            await InviteAndAdmitAsync(i);
        Assert.Equal(StoreFormat.V4, format);
        Assert.Null((await SendAsync(Invite("many") with { MaxUses = 2 })).Refusal);
        Assert.Equal(StoreFormat.V5, format);
        for (var i = 20; i < 1000; i++)
            await InviteAndAdmitAsync(i);

        Assert.InRange(SizeOf(await InviteAndAdmitAsync(1000)), 1, 2000);
        Assert.InRange(SizeOf(Journal.Entries("trust")[^1]), 1, 200);

        Assert.Equal("key7", (await SendAsync(new TrustCommand.Show(Node: "web7"))).Book.Cluster.Nodes.Single().Key);
        Assert.Empty((await SendAsync(new TrustCommand.Revoke("web7"))).Book.Cluster.Nodes);
        var before = (await SendAsync(new TrustCommand.Show())).Book;
        await StopAsync(scheduler);
        Assert.NotNull((await StoredTrust.ReadAsync(Sys))!.FindByKey("key7")!.RevokedAt);
        scheduler = StartScheduler();
        Assert.Equal(before.ToProto(), (await SendAsync(new TrustCommand.Show())).Book.ToProto());
    }

    [Fact]
    public async Task Stays_readable_for_a_member_of_an_earlier_release()
    {
        await StartAsync("name:old");
        for (var i = 0; i < 50; i++)
            await InviteAndAdmitAsync(i);

        Assert.Contains("held back by old", (await SendAsync(Invite("many") with { MaxUses = 2 })).Refusal);
        Assert.Equal(50, Assert.IsType<TrustState>(Journal.Entries("trust")[^1]).Cluster.Nodes.Count);
    }

    [Fact]
    public async Task Lists_and_revokes_among_more_keys_than_fit_into_a_message()
    {
        TrustedNode[] nodes =
        [
            .. Enumerable.Range(0, 25_000).Select(i => CreateExecutor($"web{i}", $"{i}".PadRight(124, 'k'))),
        ];
        await StartAsync("setting:formats-5=on", nodes);

        await SendAsync(new TrustCommand.Revoke("web9999"));
        var answer = await SendAsync(new TrustCommand.Show());
        var all = await ((ITrustClient)this).ReadRemainingPagesAsync(answer, CancellationToken.None);

        Assert.InRange(MessageSize.MaxBytes, SizeOf(answer), SizeOf(all));
        Assert.Equal(nodes.Select(node => node.Name).Order(), all.Cluster.Nodes.Select(node => node.Name).Order());
        Assert.Null(all.Cluster.FindByName("web9999"));

        var member = await UpdateMemberAsync(all.Cluster with { Version = 0, Nodes = [] }, MessageSize.MaxBytes);
        Assert.Equal(all.Cluster.ToProto(), member.ToProto());
        await InviteAndAdmitAsync(30_000);
        await SendAsync(new TrustCommand.Revoke("web1"));
        await SendAsync(new TrustCommand.Revoke("web2"));
        member = await UpdateMemberAsync(member, maxBytes: 1000);
        Assert.Equal(
            ["web1", "web2", "web9999"],
            member.Nodes.Except(member.GetUnrevokedNodes()).Select(node => node.Name).Order()
        );
        Assert.Equal(("key30000", all.Cluster.Authority), (member.FindByName("web30000")?.Key, member.Authority));

        await SendAsync(Invite("api") with { Roles = ["api"] });
        var joining = CreateExecutor("api1", "api-key") with { Roles = ["api"] };
        var admitted = await SendAsync(
            new TrustCommand.Admit("api", "hash", joining, Replace: false) { AcceptsExcerpt = true }
        );
        Assert.InRange(SizeOf(admitted), 1, MessageSize.MaxBytes);
        all = await ((ITrustClient)this).ReadRemainingPagesAsync(admitted, CancellationToken.None);
        Assert.Equal(nodes.Length + 2, all.Cluster.Nodes.Count);
    }

    [Fact]
    public async Task A_new_machine_does_not_inherit_the_drain_of_a_retired_name()
    {
        await StartAsync(
            "",
            CreateExecutor("web1", "old") with
            {
                RetiredAt = Clock.GetUtcNow(),
            },
            CreateExecutor("web2", "key2") with
            {
                RetiredAt = Clock.GetUtcNow(),
            }
        );
        for (var i = 1; i <= 2; i++)
        {
            await scheduler.Ask<DrainAnswer>(new DrainNode($"web{i}", "", ""), Patience);
            await InviteAndAdmitAsync(i);
        }

        Assert.Null((await scheduler.Ask<DrainAnswer>(new UndrainNode("web1"), Patience)).Drain);
        Assert.NotNull((await scheduler.Ask<DrainAnswer>(new UndrainNode("web2"), Patience)).Drain);
    }

    private static int SizeOf(object message) => WireTable.ByType[message.GetType()].Serialize(message).Length;

    private static TrustedNode CreateExecutor(string name, string key) => new(name, key, ["executor"], "host:4053", "");

    private static TrustCommand.Invite Invite(string id) => new(id, "hash", ["executor"], TimeSpan.FromHours(1));

    private Task<TrustAnswer> SendAsync(TrustCommand command) => scheduler.Ask<TrustAnswer>(command, Patience);

    private async Task<ClusterTrust> UpdateMemberAsync(ClusterTrust own, int maxBytes)
    {
        var report = new TrustReport("n2", "", own.Version, "", "", "");
        var answer = await scheduler.Ask<object>(report, Patience);
        Assert.InRange(SizeOf(answer), 1, maxBytes);
        return await TrustClient.ResolveUpdateAsync(answer, own, key =>
            scheduler.Ask<TrustAnswer>(report with { AfterKey = key }, Patience)
        );
    }

    private async Task<TrustAnswer> InviteAndAdmitAsync(int number)
    {
        await SendAsync(Invite($"{number}"));
        var node = CreateExecutor($"web{number}", $"key{number}");
        var answer = await SendAsync(
            new TrustCommand.Admit($"{number}", "hash", node, Replace: false) { AcceptsExcerpt = true }
        );
        Assert.Null(answer.Refusal);
        return answer;
    }

    private async Task StartAsync(string role, params TrustedNode[] nodes)
    {
        var lifetime = CertificateAuthority.DefaultNodeCertificateLifetime;
        var authority = CertificateAuthority.Create("test", Clock.GetUtcNow());
        var own = Pem.ReadCertificateWithKey(
            authority.IssuePem(new("c1", "n1", NodeRoles.All), [], Clock.GetUtcNow(), lifetime)
        );
        var credentials = NodeCredentials.ForBuiltInAuthority(
            own,
            new("c1", 1, Pem.Export([authority.Certificate]), [.. nodes])
        );
        Features.Add(TrustActor.CreateFeature(new(credentials, Clock), lifetime));
        Options = new(new FormatGate(this, () => [new HashSet<string> { role }], NullLogger.Instance, Clock));
        await JoinAsync();
        scheduler = StartScheduler();
    }
}
