using Dcron.Core.Primitives;
using Dcron.Storage.Managed;

namespace Dcron.SystemTests.Storage.Managed;

/// <summary>Several nodes, each with a real etcd.</summary>
[Trait("tier", "release")]
public sealed class StoreMembersSpec
{
    [Fact]
    public async Task Etcd_grows_to_three_members_and_survives_cold_start_member_replacement_and_quorum_loss()
    {
        await using StoreNode a = new("a"),
            b = new("b"),
            c = new("c"),
            d = new("d");
        Assert.Contains("cannot tolerate a failure yet", await a.JoinAsync(null), StringComparison.Ordinal);
        await a.PutAsync("of one");

        await b.JoinAsync(a);
        await a.UntilReportContainsAsync(
            "1 voting member (a) and cannot tolerate a failure yet: that requires three scheduler nodes. b is a learner"
        );
        Assert.Equal("of one", await b.GetAsync());

        // Updating a learner's address in place would list it as a voter, and the store would not survive stopping node
        // a below.
        await b.UntilAllKeysRegisteredAsync();
        await b.StopAsync();
        b.MoveToOtherPorts();
        await b.StartAsync();
        using (var admin = new EtcdAdmin(a.Settings))
        {
            await Until.TrueAsync(
                "b is a learner at its new address",
                async () =>
                    await admin.ListMembersAsync(default) is [_, { IsVoter: false, IsHealthy: true } moved]
                    && moved.PeerUrl == b.Settings.PeerUrl,
                () => b.Log
            );
        }

        await a.UntilAsync("has seen b again", () => a.Settings.KnownEtcdMembers.LastSavedMembership.Members == 2);

        Assert.DoesNotContain("cannot tolerate", await c.JoinAsync(a), StringComparison.Ordinal);
        await Task.WhenAll(
            new[] { a, b, c }.Select(n =>
                n.UntilReportContainsAsync("3 voting members (a, b, c) and can tolerate 1 failure.")
            )
        );

        // Node b's client was opened when node a was the only member, but must keep working after node a stops.
        await a.StopAsync();
        await b.PutAsync("of three");
        Assert.Contains(
            "does not need recovery",
            (await Assert.ThrowsAsync<StartException>(() => a.RecoverAsync())).Message,
            StringComparison.Ordinal
        );

        await Task.WhenAll(b.StopAsync(), c.StopAsync());
        Assert.Equal(NodeExitCode.StoreUnavailable, (await b.RunAsync("status")).Code);

        // A cold start with a new certificate authority.
        Assert.Equal(NodeExitCode.Ok, (await b.RunAsync("new-authority", "--yes")).Code);
        File.Copy(b.Folder.CaFile, c.Folder.CaFile, overwrite: true);
        await b.StartAsync();
        var waiting = b.GetAsync();
        await b.UntilReportContainsAsync("The store has no quorum: it needs 2 of");
        Assert.False(waiting.IsCompleted);
        await c.StartAsync();
        Assert.Equal("of three", await waiting);
        Assert.Equal(NodeExitCode.StoreUnavailable, (await a.RunAsync("status")).Code);
        await Until.TrueAsync("b tells", async () =>
            (await b.RunAsync("status")).Said.Contains("no answer", StringComparison.Ordinal)
        );

        await b.UntilReportContainsAsync("If it is permanently gone, run 'dcron node revoke a'");
        await Until.TrueAsync("c cannot be spared", async () =>
            (await Revocations.FindRevocationBlockerAsync(b.Config.Storage, "c", default))?.Contains(
                "Start or revoke a first",
                StringComparison.Ordinal
            ) == true
        );
        await d.JoinAsync(b);
        Assert.Equal("of three", await d.GetAsync());
        a.Revoke();
        await d.UntilReportContainsAsync("3 voting members (b, c, d) and can tolerate 1 failure.");

        // Simulate 'join --replace': the same name, but no data.
        await c.StopAsync();
        Directory.Delete(c.Folder.EtcdDataDirectory, recursive: true);
        await c.StartAsync();
        await c.UntilReportContainsAsync("3 voting members (b, c, d) and can tolerate 1 failure.");

        await Task.WhenAll(b.StopAsync(), c.StopAsync(), d.StopAsync());
        Assert.Equal(NodeExitCode.Ok, (await c.RunAsync("recover", "--yes")).Code);
        await c.StartAsync();
        await c.UntilReportContainsAsync("1 voting member (c)");
        Assert.Equal("of three", await c.GetAsync());
        Assert.Single(Directory.GetDirectories(c.Folder.Root, "data.before-*"));

        await d.StartAsync();
        await d.UntilReportContainsAsync("permanently removed");
    }

    [Fact]
    public async Task A_learner_replaces_a_revoked_voter_and_can_recover_the_store_when_the_voter_is_dead()
    {
        await using StoreNode a = new("a"),
            b = new("b"),
            c = new("c");
        await a.JoinAsync(null);
        await a.PutAsync("kept");
        b.SnapshotFrequently();
        await b.JoinAsync(a);
        await b.UntilReportContainsAsync("b is a learner");
        await b.UntilAllKeysRegisteredAsync();

        a.Revoke();
        await a.StopAsync();
        await b.UntilReportContainsAsync("1 voting member (b)");

        await c.JoinAsync(b);
        await c.UntilReportContainsAsync("c is a learner");
        await c.UntilAllKeysRegisteredAsync();
        for (var i = 0; i < 5; i++)
            await b.PutAsync("kept");
        await Task.WhenAll(b.StopAsync(), c.StopAsync());
        await c.RecoverAsync();
        await c.StartAsync();
        Assert.Equal("kept", await c.GetAsync());

        // b and c are separate etcd clusters after the recovery, and no client may connect to both.
        using var former = new EtcdAdmin(b.Settings);
        b.Settings.KnownEtcdMembers.Save(c.Settings.KnownEtcdMembers.LastSavedMembership);
        await Until.TrueAsync("b refuses c", async () =>
            await former.ListMembersAsync(default) is null && former.CertificateError is not null
        );

        // Recovery is refused while another member's port is open, because it may be healthy even if its status cannot
        // be read.
        await Assert.ThrowsAsync<StartException>(() => b.RecoverAsync());

        // The opposite case: the learner is lost, and the voter recovers.
        await c.StopAsync();
        await b.RecoverAsync();
        Assert.Equal([b.Settings.ClientUrl], b.Settings.KnownEtcdMembers.LastSavedMembership.Voters);
    }
}
