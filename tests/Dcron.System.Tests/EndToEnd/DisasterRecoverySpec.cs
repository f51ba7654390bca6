using Dcron.Actors.Settings;
using Dcron.Core.Primitives;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Managed;
using Dcron.Storage.Options;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Tests recovery from the loss of every machine, using only the backups that the manual recommends.</summary>
public sealed class DisasterRecoverySpec : IAsyncDisposable
{
    private readonly TestMachine machine = new("n1");
    private readonly string[] etcdPorts =
    [
        "--set",
        $"dcron.store.etcd.client-port={FreePorts.Next()}",
        "--set",
        $"dcron.store.etcd.peer-port={FreePorts.Next()}",
    ];

    private RunFile Runs => new(Path.Combine(machine.Home, "runs"));

    private string Backup => Path.Combine(machine.Home, "backup");

    [Fact]
    public async Task One_command_restores_the_cluster_paused_and_nothing_runs_twice()
    {
        AssertSucceeded(
            await machine.InitAsync(["--store", "etcd", "--set", "dcron.scheduler.arm-ahead=1s", .. etcdPorts])
        );
        await machine.StartAsync();
        AssertSucceeded(
            await machine.DcronAsync(
                "job apply -f -",
                $$"""
                {"name": "tick", "schedule": "* * * * * *", "misfire": {"policy": "all"},
                 "work": {"kind": "shell", "command": "echo $DCRON_DUE_TIME $DCRON_EXECUTION_ID $DCRON_ATTEMPT $DCRON_NODE >> '{{Runs.Path}}'"} }
                """
            )
        );
        await UntilMoreRunsAsync(1);
        var snapshot = await TakeSnapshotAsync();
        await UntilMoreRunsAsync(4);
        var cluster = machine.Config.Trust!.Identity.Cluster;
        await LoseMachineAsync();
        var ranBefore = Runs.Read();

        Restore("trust", "node.conf");
        AssertSucceeded(
            await machine.DcrondAsync(
                "store",
                "recover",
                "--data-dir",
                machine.Data,
                "--snapshot",
                snapshot,
                "--paused",
                "--yes"
            )
        );
        await machine.StartAsync();

        Assert.Equal(cluster, (await machine.LoadAsync()).Trust!.Identity.Cluster);
        await machine.UntilAsync("has recorded the pause", () =>
            Task.FromResult(!File.Exists(Path.Combine(machine.Data, "n1.rollback")))
        );
        Assert.Contains(
            "the store was restored",
            AssertSucceeded(await machine.DcronAsync("cluster show")),
            StringComparison.Ordinal
        );
        Assert.Equal(ranBefore, Runs.Read());
        AssertSucceeded(await machine.DcronAsync("cluster resume"));
        await UntilMoreRunsAsync(1);
        Assert.Distinct(Runs.Read().Select(run => run.Due));
        await machine.UntilAsync("explains the missing window", async () =>
            (await machine.DcronAsync($"job why tick {ranBefore[^1].Due.UtcDateTime:s}Z")).Out.Contains(
                "rolled back",
                StringComparison.Ordinal
            )
        );
    }

    [Theory]
    [InlineData("trust")]
    [InlineData("trust", "node.conf")]
    public async Task Recovery_on_a_new_address_keeps_the_settings_of_the_lost_node(params string[] kept)
    {
        AssertSucceeded(await machine.InitAsync(["--store", "etcd", .. etcdPorts]));
        var before = await machine.LoadAsync();
        Directory.Move(machine.Data, Backup);
        string[] recover =
        [
            "store",
            "recover",
            "--data-dir",
            machine.Data,
            "--snapshot",
            "none.db",
            "--address",
            "127.0.0.2",
            "--yes",
        ];
        Assert.Contains(
            "has no 'trust' directory",
            (await machine.DcrondAsync(recover)).Error,
            StringComparison.Ordinal
        );

        Restore(kept);

        Assert.Contains("none.db does not exist", (await machine.DcrondAsync(recover)).Error, StringComparison.Ordinal);
        var after = await machine.LoadAsync();
        Assert.Equal(
            (
                before.Name,
                before.Trust!.Identity,
                before.RemotingPort,
                before.HttpEndpoint.Port,
                "127.0.0.2",
                "127.0.0.2"
            ),
            (
                after.Name,
                after.Trust!.Identity,
                after.RemotingPort,
                after.HttpEndpoint.Port,
                after.Etcd!.ManagedSettings!.Host,
                after.HttpEndpoint.Address.ToString()
            )
        );
    }

    [Fact]
    public async Task The_mark_restored_command_writes_a_rollback_file_for_the_scheduler()
    {
        string[] mark = ["store", "mark-restored", "--data-dir", machine.Data, "--paused", "--catch-up"];
        Assert.Equal((int)NodeExitCode.ConfigurationError, (await machine.DcrondAsync(mark)).ExitCode);
        AssertSucceeded(await machine.InitAsync());

        AssertSucceeded(await machine.DcrondAsync(mark));

        Assert.True(
            DcronSettings.FromConfig((await machine.LoadAsync()).Hocon).RollbackFile!.Read()
                is { CatchUp: true, Paused: true }
        );
    }

    [Theory]
    [InlineData("--paused", "state.outdated")]
    [InlineData("--catch-up", "state")]
    public async Task The_mark_restored_command_covers_the_crontab_lines_of_a_scheduler_node(string option, string file)
    {
        AssertSucceeded(await machine.InitAsync());
        var crontabs = Directory.CreateDirectory((await machine.LoadAsync()).CrontabStateFolder);
        await File.WriteAllTextAsync(Path.Combine(crontabs.FullName, "state"), "");

        AssertSucceeded(await machine.DcrondAsync("store", "mark-restored", "--data-dir", machine.Data, option));

        Assert.Equal(file, Assert.Single(crontabs.GetFiles()).Name);
    }

    public async ValueTask DisposeAsync()
    {
        await machine.StopAsync();
        await EtcdProcess.StopOrphanAsync(new StoreFolder(machine.Data));
        await machine.DisposeAsync();
    }

    private Task UntilMoreRunsAsync(int times)
    {
        var before = Runs.Read().Count;
        return Until.TrueAsync("the job runs", () => Runs.Read().Count >= before + times, () => machine.Log);
    }

    // Takes the daily snapshot immediately, and stores it outside the data directory.
    private async Task<string> TakeSnapshotAsync()
    {
        var settings = ManagedEtcdSettings.From((await machine.LoadAsync()).Storage);
        var cancel = TestContext.Current.CancellationToken;
        using var admin = new EtcdAdmin(settings, EtcdAdmin.CliCommandTimeout);
        var elsewhere = new ManagedEtcdSettings(
            new StoreFolder(machine.Home),
            "etcd",
            settings.Host,
            settings.ClientPort,
            settings.PeerPort,
            SnapshotsToKeep: 1
        );
        var upkeep = new EtcdMaintenance(elsewhere, quotaBytes: 0, admin, Serilog.Core.Logger.None);
        await upkeep.TakeDailySnapshotAsync(
            (await admin.ListMembersAsync(cancel))!,
            TimeProvider.System.GetUtcNow(),
            cancel
        );
        return Assert.Single(EtcdMaintenance.ListSnapshots(elsewhere.Folder));
    }

    private async Task LoseMachineAsync()
    {
        await machine.StopAsync();
        Directory.Move(machine.Data, Backup);
    }

    private void Restore(params string[] kept)
    {
        Directory.CreateDirectory(machine.Data);
        foreach (var name in kept)
            Directory.Move(Path.Combine(Backup, name), Path.Combine(machine.Data, name));
    }
}
