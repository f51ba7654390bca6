using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;
using Grpc.Core;
using Serilog.Events;
using ILogger = Serilog.ILogger;

namespace Dcron.Storage.Managed;

/// <summary>Supervises this node's etcd member. It starts before the actor system and outlives it, including rejoins.
/// The node needs only a quorum, so it uses the other members while its own is joining or broken.</summary>
public sealed class ManagedEtcd : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FastPollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxRestartDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaintenanceInterval = TimeSpan.FromMinutes(1);

    // The delay outlasts an election, and also the five seconds of full connectivity that etcd requires before it adds
    // a member.
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(8);

    private readonly StorageOptions config;
    private readonly ManagedEtcdSettings settings;
    private readonly IDisposable folderLock;
    private readonly EtcdProcess process;
    private readonly EtcdAdmin admin;
    private readonly EtcdMemberReconciler reconciler;
    private readonly EtcdMaintenance maintenance;
    private readonly ILogger log;
    private readonly TimeProvider clock;
    private readonly CancellationTokenSource stopSource = new();
    private readonly Task backgroundLoops;

    private volatile IReadOnlyList<StoreMember>? members;
    private volatile string[]? joinArguments;
    private volatile bool shouldDiscardData;
    private volatile string? processError,
        maintenanceError;
    private long processStartTimestamp,
        lastProgressTimestamp;
    private TimeSpan restartDelay;
    private bool wasProcessRunning;
    private DateTimeOffset lastMaintenanceAt;

    private ManagedEtcd(
        StorageOptions config,
        IDisposable folderLock,
        EtcdProcess process,
        Revocations revocations,
        ILogger log,
        TimeProvider clock
    )
    {
        this.config = config;
        this.folderLock = folderLock;
        this.process = process;
        this.log = log;
        this.clock = clock;
        settings = ManagedEtcdSettings.From(config);
        admin = new EtcdAdmin(settings);
        reconciler = new EtcdMemberReconciler(config.NodeName, settings, admin, revocations, log);
        maintenance = new EtcdMaintenance(settings, config.Etcd!.Settings.Quota, admin, log);
        processStartTimestamp = lastProgressTimestamp = clock.GetTimestamp();
        wasProcessRunning = process.Pid is not null;
        backgroundLoops = Task.WhenAll(
            RepeatUntilStoppedAsync(SuperviseProcessAsync),
            RepeatUntilStoppedAsync(ReconcileMembersAsync),
            RepeatUntilStoppedAsync(RunMaintenanceAsync)
        );
    }

    /// <summary>Returns null if this node runs no etcd.</summary>
    /// <exception cref="StartException">etcd cannot start. The message gives the remedy.</exception>
    public static async Task<ManagedEtcd?> StartAsync(
        StorageOptions config,
        Revocations revocations,
        ILogger log,
        TimeProvider clock
    )
    {
        if (config.Etcd?.ManagedSettings is not { } settings)
            return null;
        IDisposable? folderLock = null;
        try
        {
            folderLock = settings.Folder.AcquireLock();
            var program = await EtcdProgram.FindAsync(settings.Program);
            EnsureDataAllowsStartup(settings, program);
            if (program.GetUpgradeWarning(settings.KnownEtcdMembers.LastSavedMembership.Version) is { } warning)
                log.Warning("{Warning:l}", warning);
            var caSubjectName = StoreCertificates.RenewIfNeeded(settings.Folder, settings.Host, clock.GetUtcNow());
            var process = new EtcdProcess(config, program, caSubjectName);
            if (await process.AdoptAsync())
                log.Information("Adopted the running etcd process {Pid}", process.Pid);
            else
                EtcdProcess.EnsurePortsAvailable(config);
            return new ManagedEtcd(config, folderLock, process, revocations, log, clock);
        }
        catch (Exception e)
        {
            folderLock?.Dispose();
            if (e is not (IOException or UnauthorizedAccessException))
                throw;
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"{e.Message} User '{Environment.UserName}' must own {settings.Folder.Root}, and its disk must have free space.",
                e
            );
        }
    }

    /// <summary>Runs the work once the store is available, with no timeout. A node that gave up would stop its member,
    /// so after a power outage a quorum might never form.</summary>
    public async Task<T> RunWhenAvailableAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                if (members is not null)
                    return await work();
            }
            catch (StartException e) when (IsTransient(e))
            {
                log.Warning("Waiting for the store: {Reason:l}", e.Message);
            }

            await Task.Delay(FastPollInterval, clock, cancel);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await backgroundLoops;
        await LeaveIfRevokedAsync();
        admin.Dispose();
        await process.StopAsync();
        folderLock.Dispose();
        stopSource.Dispose();
    }

    private static bool IsTransient(Exception? e) =>
        e is not null
        && (e is EtcdException { Fault: EtcdFault.Unavailable or EtcdFault.TimedOut } || IsTransient(e.InnerException));

    private static void EnsureDataAllowsStartup(ManagedEtcdSettings settings, EtcdProgram program)
    {
        var known = settings.KnownEtcdMembers.LastSavedMembership;
        if (settings.Folder.HasEtcdData)
            return;
        program.EnsureCompatible(known.Version);
        if (known.Founds || known.Voters.Any(v => v != settings.ClientUrl))
            return;
        throw new StartException(
            NodeExitCode.StoreUnavailable,
            $"{settings.Folder.EtcdDataDirectory} is missing, and this node was the store's only voting member. Restore the directory, run 'dcrond store recover' on the "
                + $"second scheduler node if there is one, or run 'dcrond store recover --snapshot FILE' with a snapshot from {settings.Folder.SnapshotsDirectory}."
        );
    }

    /// <param name="round">Runs one iteration, and returns the delay until the next one.</param>
    private async Task RepeatUntilStoppedAsync(Func<Task<TimeSpan>> round)
    {
        string? lastLoggedError = null;
        while (!stopSource.IsCancellationRequested)
        {
            var wait = PollInterval;
            try
            {
                wait = await round();
                lastLoggedError = null;
            }
            catch (Exception e)
            {
                if (!stopSource.IsCancellationRequested && e.Message != lastLoggedError)
                    log.Error(e, "Supervising etcd failed; retrying: {Reason:l}", e.Message);
                lastLoggedError = e.Message;
            }

            await Task.Delay(wait, clock, stopSource.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<TimeSpan> SuperviseProcessAsync()
    {
        if (!shouldDiscardData)
            return StartProcessIfNotRunning();
        await process.StopAsync();
        settings.Folder.DiscardEtcdData();
        wasProcessRunning = false;
        joinArguments = null;
        processError = null;
        shouldDiscardData = false;
        return FastPollInterval;
    }

    private TimeSpan StartProcessIfNotRunning()
    {
        if (process.Pid is not null)
            return FastPollInterval;
        if (wasProcessRunning)
        {
            wasProcessRunning = false;
            joinArguments = null;
            var again = clock.GetElapsedTime(processStartTimestamp) < MaxRestartDelay && restartDelay > TimeSpan.Zero;
            restartDelay = again
                ? TimeSpan.FromTicks(Math.Min(restartDelay.Ticks * 2, MaxRestartDelay.Ticks))
                : FastPollInterval;
            var why = process.ReadExitReason();
            const string exited = "etcd exited ({Why:l}); restarting it in {Seconds} s. See {Log:l}";
            log.Warning(exited, why, restartDelay.TotalSeconds, settings.Folder.LogFile);
            if (again)
                processError = $"etcd on {config.NodeName} keeps crashing ({why}).";
            return restartDelay;
        }

        var how =
            settings.Folder.HasEtcdData ? ["--initial-cluster-state=existing"]
            : settings.KnownEtcdMembers.LastSavedMembership.Founds
                ?
                [
                    $"--initial-cluster={config.NodeName}={settings.PeerUrl}",
                    $"--initial-cluster-token={Guid.NewGuid():N}",
                ]
            : joinArguments;
        if (how is null)
            return FastPollInterval;
        process.Start(settings.Folder.EtcdDataDirectory, how);
        wasProcessRunning = true;
        processStartTimestamp = clock.GetTimestamp();
        const string started = "Started etcd as process {Pid} (client {Client:l}, peer {Peer:l})";
        log.Information(started, process.Pid, settings.ClientUrl, settings.PeerUrl);
        return FastPollInterval;
    }

    private async Task<TimeSpan> ReconcileMembersAsync()
    {
        // Decide whether this node must join before polling, so that a member that starts during the poll is not
        // mistaken for one that lost its data.
        var enters =
            joinArguments is null
            && process.Pid is null
            && !settings.Folder.HasEtcdData
            && !settings.KnownEtcdMembers.LastSavedMembership.Founds;
        if ((members = await reconciler.RefreshMembersAsync(stopSource.Token)) is not { } seen)
        {
            if (clock.GetElapsedTime(lastProgressTimestamp) < WarningDelay)
                return FastPollInterval;
            var noQuorum = StoreReport.ForLostQuorum(settings.KnownEtcdMembers.LastSavedMembership);
            PublishReport(noQuorum.WithWarning(admin.CertificateError).WithWarning(processError));
            return PollInterval;
        }

        if (reconciler.IsRejoiningAtNewAddress && seen.All(m => m.Name != config.NodeName))
        {
            reconciler.IsRejoiningAtNewAddress = false;
            shouldDiscardData = true;
        }
        var step = await reconciler.ApplyNextMembershipStepAsync(seen, enters, stopSource.Token);
        if (step is MemberStep.Start)
            joinArguments =
            [
                "--initial-cluster-state=existing",
                $"--initial-cluster={string.Join(',', seen.Select(m => $"{m.Name}={m.PeerUrl}"))}",
            ];
        if (step is not MemberStep.Wait)
            lastProgressTimestamp = clock.GetTimestamp();
        if (reconciler.FindOwnMember(seen) is { IsHealthy: true })
            processError = null;

        var hindrance =
            step is MemberStep.Wait wait && clock.GetElapsedTime(lastProgressTimestamp) > WarningDelay
                ? $"A store membership change is blocked: {wait.Reason}."
                : null;
        // Suggest deleting the data only here, where the other members have quorum and therefore all the data.
        var broken =
            processError is { } crash
            && settings.Folder.HasEtcdData
            && reconciler.FindOwnMember(seen) is not { IsRevoked: true }
                ? StoreReport.FormatCrashAdvice(crash, maintenance.GetDiskWarning(), settings.Folder)
                : processError;
        var report = StoreReport.FromMembers(seen);
        PublishReport(report.WithWarning(maintenanceError).WithWarning(hindrance).WithWarning(broken));
        return step is null ? 2 * PollInterval
            : step is MemberStep.Wait ? PollInterval
            : FastPollInterval;
    }

    private async Task<TimeSpan> RunMaintenanceAsync()
    {
        var now = clock.GetUtcNow();
        if ((now - lastMaintenanceAt).Duration() < MaintenanceInterval)
            return PollInterval;
        lastMaintenanceAt = now;
        try
        {
            StoreCertificates.RenewIfNeeded(settings.Folder, settings.Host, now);
            process.RotateLog();
            if (members is not { } seen)
                return PollInterval;
            await maintenance.DefragmentAsync(seen, now, stopSource.Token);
            await maintenance.TakeDailySnapshotAsync(seen, now, stopSource.Token);
            maintenanceError = maintenance.GetDiskWarning();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or RpcException)
        {
            maintenanceError =
                $"Maintenance of {settings.Folder.Root} failed and is retried every minute: {(e as RpcException)?.Status.Detail ?? e.Message.TrimEnd('.')}.";
        }

        return PollInterval;
    }

    // A revoked node stops immediately. It must leave the etcd cluster first, because the other members may have no
    // quorum to remove it afterwards.
    private async Task LeaveIfRevokedAsync()
    {
        using var timeout = new CancellationTokenSource(2 * WarningDelay, clock);
        try
        {
            while (reconciler.IsOwnKeyRevoked && process.Pid is not null)
            {
                if (
                    await reconciler.RefreshMembersAsync(timeout.Token) is { } seen
                    && await reconciler.ApplyNextMembershipStepAsync(seen, isJoining: false, timeout.Token) is null
                )
                    return;
                await Task.Delay(FastPollInterval, clock, timeout.Token);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException or IOException)
        {
            log.Warning(
                "This node could not leave the store. If the other members have no quorum without it, run 'dcrond store recover' on one of them"
            );
        }
    }

    private void PublishReport(StoreReport report)
    {
        if (report != settings.KnownEtcdMembers.LatestReport)
            log.Write(report.IsWarning ? LogEventLevel.Warning : LogEventLevel.Information, "{Report:l}", report.Text);
        settings.KnownEtcdMembers.LatestReport = report;
    }
}
