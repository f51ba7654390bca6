using System.Net.Sockets;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;
using Grpc.Core;

namespace Dcron.Storage.Managed;

/// <summary>Makes a stopped node the store's only member after a permanent loss of quorum. It works on a copy and keeps
/// the original data.</summary>
public sealed class QuorumRecovery(StorageOptions config, TextWriter output, TimeProvider clock)
{
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    private readonly ManagedEtcdSettings settings = ManagedEtcdSettings.From(config);

    public RestoreOptions Options { get; init; } = new();

    private StoreFolder Folder => settings.Folder;

    private string WorkDirectory => Folder.EtcdDataDirectory + ".new";

    /// <param name="snapshot">Null to recover from the member's own data.</param>
    /// <param name="confirm">Asks for confirmation before anything is changed.</param>
    /// <exception cref="StartException">The recovery failed, and nothing was changed.</exception>
    public async Task RunAsync(string? snapshot, Func<string, bool> confirm, CancellationToken cancel)
    {
        if (snapshot is not null && !File.Exists(snapshot))
            throw CreateMissingSourceException(snapshot);
        if (snapshot is not null)
            CreateMissingFiles();
        using var held = Folder.AcquireLock();
        var program = await EtcdProgram.FindAsync(settings.Program);
        var caSubjectName = StoreCertificates.RenewIfNeeded(Folder, settings.Host, clock.GetUtcNow());
        var process = new EtcdProcess(config, program, caSubjectName);
        var source = snapshot ?? Folder.DatabaseFile;
        if (!File.Exists(source))
            throw CreateMissingSourceException(source);
        await EnsureQuorumIsLostAsync(cancel);
        var question = $"""
            {config.NodeName} will become the only member of the store, using {snapshot
                ?? "its data as of its last contact with the other members"}.
            Later writes will be lost, and tokens revoked since then will be valid again.
            {Options.Description}
            All other scheduler nodes must be stopped or permanently gone. If they are only unreachable from this node, every job will run twice.
            """;
        if (!confirm(question))
            throw new StartException(
                NodeExitCode.UsageError,
                "Nothing was changed. To continue, answer 'yes' or add --yes."
            );

        await EtcdProcess.StopOrphanAsync(Folder);
        EtcdProcess.EnsurePortsAvailable(config);
        // etcd cannot make a learner the only member, but a learner's database can be restored like a snapshot.
        var restores = snapshot is not null || !settings.KnownEtcdMembers.LastSavedMembership.Votes;
        try
        {
            DeleteWorkDirectory();
            if (restores)
                await program.RestoreSnapshotAsync(source, BuildRestoreArguments(hasHash: snapshot is not null));
            else
                CopyDataToWorkDirectory();
            await VerifyStartupAsync(process, restores ? [] : ["--force-new-cluster"], cancel);
            // A restore creates a new etcd cluster. A new CA stops a returning former member from writing to both
            // clusters.
            if (restores)
                StoreFolder.WriteFileAtomically(Folder.CaFile, StoreCertificates.CreateCaPem(clock.GetUtcNow()));
            // Record the restore first, so that a crash cannot leave the older data active without a rollback notice.
            Options.WriteRollbackNotice(config, clock.GetUtcNow());
            ActivateRecoveredData(program);
        }
        finally
        {
            DeleteWorkDirectory();
        }
    }

    private StartException CreateMissingSourceException(string source) =>
        new(
            NodeExitCode.StoreUnavailable,
            $"{source} does not exist. Specify a snapshot with --snapshot; this node keeps snapshots in {Folder.SnapshotsDirectory}."
        );

    // A replacement machine has only the snapshot. The bootstrap flag stays off, so the node cannot start empty if the
    // recovery fails.
    private void CreateMissingFiles()
    {
        PrivateFile.CreateFolder(Folder.Root);
        if (!File.Exists(Folder.CaFile))
            StoreFolder.WriteFileAtomically(Folder.CaFile, StoreCertificates.CreateCaPem(clock.GetUtcNow()));
        if (!File.Exists(Folder.MembersFile))
            settings.KnownEtcdMembers.Save(new SavedMembership([settings.ClientUrl], 1, null));
    }

    private async Task EnsureQuorumIsLostAsync(CancellationToken cancel)
    {
        using var admin = new EtcdAdmin(settings, EtcdAdmin.CliCommandTimeout);
        var serves = await admin.ListMembersAsync(cancel) is { } members
            ? members.Any(m => m.Name != config.NodeName)
            : await IsMajorityListeningAsync(cancel);
        if (!serves)
            return;
        throw new StartException(
            NodeExitCode.StoreUnavailable,
            $"The store has quorum and does not need recovery. If this node's data is corrupt, delete {Folder.EtcdDataDirectory} and start dcrond to resync it. "
                + "To restore a snapshot, stop all scheduler nodes first."
        );
    }

    // Checks the voters' ports, because a slow store or one in an election also fails the member poll. A recovery would
    // then remove its healthy members permanently.
    private async Task<bool> IsMajorityListeningAsync(CancellationToken cancel)
    {
        var voters = settings.KnownEtcdMembers.VoterUrls;
        var others = voters.Where(voter => voter != new Uri(settings.ClientUrl));
        var listening = await Task.WhenAll(others.Select(ListensAsync));
        return 2 * listening.Count(listens => listens) > voters.Count;

        async Task<bool> ListensAsync(Uri voter)
        {
            using var client = new TcpClient();
            try
            {
                var connecting = client.ConnectAsync(voter.DnsSafeHost, voter.Port, cancel).AsTask();
                await connecting.WaitAsync(ConnectTimeout, clock, cancel);
                return true;
            }
            catch (Exception e) when (e is SocketException or TimeoutException)
            {
                return false;
            }
        }
    }

    private string[] BuildRestoreArguments(bool hasHash) =>
        [
            $"--data-dir={WorkDirectory}",
            $"--name={config.NodeName}",
            $"--initial-cluster={config.NodeName}={settings.PeerUrl}",
            $"--initial-cluster-token={Guid.NewGuid():N}",
            $"--initial-advertise-peer-urls={settings.PeerUrl}",
            $"--skip-hash-check={!hasHash}",
        ];

    private void CopyDataToWorkDirectory()
    {
        PrivateFile.CreateFolder(WorkDirectory);
        foreach (var file in Directory.GetFiles(Folder.EtcdDataDirectory, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(WorkDirectory, Path.GetRelativePath(Folder.EtcdDataDirectory, file));
            PrivateFile.CreateFolder(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
            using var written = File.OpenWrite(copy);
            written.Flush(flushToDisk: true);
        }
    }

    private async Task VerifyStartupAsync(EtcdProcess process, string[] extraArguments, CancellationToken cancel)
    {
        process.Start(WorkDirectory, extraArguments);
        try
        {
            using var admin = new EtcdAdmin(settings);
            var began = clock.GetTimestamp();
            while (!await TryBecomeOnlyMemberAsync(admin, cancel))
            {
                if (process.Pid is null || clock.GetElapsedTime(began) > StartupTimeout)
                {
                    throw new StartException(
                        NodeExitCode.StoreUnavailable,
                        $"etcd failed to start with this data ({process.ReadExitReason()}). Nothing was changed. Try another node, or use --snapshot."
                    );
                }

                await Task.Delay(TimeSpan.FromMilliseconds(200), clock, cancel);
            }
        }
        finally
        {
            await process.StopAsync();
        }
    }

    private async Task<bool> TryBecomeOnlyMemberAsync(EtcdAdmin admin, CancellationToken cancel)
    {
        var own = await admin.GetStatusAsync(settings.ClientUrl, cancel);
        if (own is null || await admin.ListMembersAsync(cancel) is not { } members)
            return false;
        if (members.Any(m => m.IsVoter && m.Id != own.Header.MemberId))
            return false;
        try
        {
            // --force-new-cluster removes the other voters, but not a long-standing learner.
            foreach (var learner in members.Where(m => !m.IsVoter))
                await admin.RemoveAsync(learner, cancel);
            return members is [{ IsHealthy: true }];
        }
        catch (RpcException)
        {
            return false;
        }
    }

    private void ActivateRecoveredData(EtcdProgram program)
    {
        if (Directory.Exists(Folder.EtcdDataDirectory))
        {
            var before = $"{Folder.EtcdDataDirectory}.before-{clock.GetUtcNow():yyyyMMdd-HHmmss-fff}";
            Directory.Move(Folder.EtcdDataDirectory, before);
            output.WriteLine(
                $"This member's previous data was moved to {before}. Delete it once you have verified the recovery."
            );
        }

        Directory.Move(WorkDirectory, Folder.EtcdDataDirectory);
        settings.KnownEtcdMembers.Save(new SavedMembership([settings.ClientUrl], 1, program.Version) { Votes = true });
        output.WriteLine(
            $"""
            {config.NodeName} is now the store's only member. Next steps:
              1. Start dcrond on this node and review 'dcron token list'.
              2. For each other scheduler node and each lost executor, run 'dcron node invite'.
                 Then run 'dcrond join ... --replace' on that node, with an empty data directory.
              3. For each node that will not return, run 'dcron node revoke NAME'.
            """
        );
    }

    private void DeleteWorkDirectory()
    {
        if (Directory.Exists(WorkDirectory))
            Directory.Delete(WorkDirectory, recursive: true);
    }
}
