using Akka.Persistence.Etcd.Client;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;
using Grpc.Core;
using Serilog.Events;
using ILogger = Serilog.ILogger;

namespace Dcron.Storage.Managed;

/// <summary>Supervises this node's etcd member. It starts before the actor system and outlives it, including rejoins. The node needs only a quorum, so it uses the other members while its own is joining or broken.</summary>
public sealed class ManagedEtcd : IAsyncDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Haste = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan UpkeepEvery = TimeSpan.FromMinutes(1);

    // Long enough to ignore elections, and the five seconds of full connectivity that etcd requires before it adds a member.
    private static readonly TimeSpan Usual = TimeSpan.FromSeconds(8);

    private readonly StorageOptions config;
    private readonly ManagedEtcdSettings settings;
    private readonly IDisposable folderLock;
    private readonly EtcdProcess process;
    private readonly EtcdAdmin admin;
    private readonly EtcdMemberReconciler keeper;
    private readonly EtcdMaintenance upkeep;
    private readonly ILogger log;
    private readonly TimeProvider clock;
    private readonly CancellationTokenSource stopping = new();
    private readonly Task loops;

    private volatile IReadOnlyList<StoreMember>? members;
    private volatile string[]? firstStart;
    private volatile bool discardsData;
    private volatile string? processTrouble, upkeepTrouble;
    private long started, unhindered;
    private TimeSpan pause;
    private bool ran;
    private DateTimeOffset upkept;

    private ManagedEtcd(StorageOptions config, IDisposable folderLock, EtcdProcess process, Revocations revocations, ILogger log, TimeProvider clock)
    {
        (this.config, this.folderLock, this.process, this.log, this.clock) = (config, folderLock, process, log, clock);
        settings = ManagedEtcdSettings.Of(config);
        admin = new EtcdAdmin(settings);
        keeper = new EtcdMemberReconciler(config.Name, settings, admin, revocations, log);
        upkeep = new EtcdMaintenance(settings, config.Etcd!.Settings.Quota, admin, log);
        started = unhindered = clock.GetTimestamp();
        ran = process.Pid is not null;
        loops = Task.WhenAll(RepeatAsync(SuperviseProcessAsync), RepeatAsync(WatchMembersAsync), RepeatAsync(KeepUpAsync));
    }

    /// <summary>Returns null if this node runs no etcd.</summary>
    /// <exception cref="StartException">etcd cannot start. The message gives the remedy.</exception>
    public static async Task<ManagedEtcd?> StartAsync(StorageOptions config, Revocations revocations, ILogger log, TimeProvider clock)
    {
        if (config.Etcd?.Managed is not { } settings) return null;
        IDisposable? folderLock = null;
        try
        {
            folderLock = settings.Folder.Lock();
            var program = await EtcdProgram.FindAsync(settings.Program);
            CheckData(settings, program);
            if (program.UpgradeWarning(settings.Known.Last.Version) is { } warning) log.Warning("{Warning:l}", warning);
            var process = new EtcdProcess(config, program, StoreCertificates.Renew(settings.Folder, settings.Host, clock.GetUtcNow()));
            if (await process.AdoptAsync()) log.Information("Adopted the running etcd process {Pid}", process.Pid);
            else EtcdProcess.CheckPorts(config);
            return new ManagedEtcd(config, folderLock, process, revocations, log, clock);
        }
        catch (Exception e)
        {
            folderLock?.Dispose();
            if (e is not (IOException or UnauthorizedAccessException)) throw;
            throw new StartException(
                NodeExitCode.Store, $"{e.Message} User '{Environment.UserName}' must own {settings.Folder.Root}, and its disk must have free space.", e);
        }
    }

    /// <summary>Runs the work once the store is available, with no timeout. A node that gave up would stop its member, so after a power outage a quorum might never form.</summary>
    public async Task<T> WhenItServesAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                if (members is not null) return await work();
            }
            catch (StartException e) when (IsPassing(e))
            {
                log.Warning("Waiting for the store: {Reason:l}", e.Message);
            }

            await Task.Delay(Haste, clock, cancel);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        await loops;
        await LeaveIfRevokedAsync();
        admin.Dispose();
        await process.StopAsync();
        folderLock.Dispose();
        stopping.Dispose();
    }

    private static bool IsPassing(Exception? e) =>
        e is not null && (e is EtcdException { Fault: EtcdFault.Unavailable or EtcdFault.TimedOut } || IsPassing(e.InnerException));

    private static void CheckData(ManagedEtcdSettings settings, EtcdProgram program)
    {
        var known = settings.Known.Last;
        if (settings.Folder.HasData) return;
        program.CheckFits(known.Version);
        if (known.Founds || known.Voters.Any(v => v != settings.ClientUrl)) return;
        throw new StartException(
            NodeExitCode.Store,
            $"{settings.Folder.Data} is missing, and this node was the store's only voting member. Restore the directory, run 'dcrond store recover' on the "
            + $"second scheduler node if there is one, or run 'dcrond store recover --snapshot FILE' with a snapshot from {settings.Folder.Snapshots}.");
    }

    /// <param name="round">Returns the delay until the next round.</param>
    private async Task RepeatAsync(Func<Task<TimeSpan>> round)
    {
        string? told = null;
        while (!stopping.IsCancellationRequested)
        {
            var wait = Pace;
            try
            {
                wait = await round();
                told = null;
            }
            catch (Exception e)
            {
                if (!stopping.IsCancellationRequested && e.Message != told)
                    log.Error(e, "Supervising etcd failed; retrying: {Reason:l}", e.Message);
                told = e.Message;
            }

            await Task.Delay(wait, clock, stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<TimeSpan> SuperviseProcessAsync()
    {
        if (!discardsData) return WatchProcess();
        await process.StopAsync();
        settings.Folder.DiscardData();
        (ran, firstStart, processTrouble, discardsData) = (false, null, null, false);
        return Haste;
    }

    private TimeSpan WatchProcess()
    {
        if (process.Pid is not null) return Haste;
        if (ran)
        {
            ran = false;
            firstStart = null;
            var again = clock.GetElapsedTime(started) < LongestPause && pause > TimeSpan.Zero;
            pause = again ? TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, LongestPause.Ticks)) : Haste;
            var why = process.LastWords();
            log.Warning("etcd exited ({Why:l}); restarting it in {Seconds} s. See {Log:l}", why, pause.TotalSeconds, settings.Folder.Log);
            if (again) processTrouble = $"etcd on {config.Name} keeps crashing ({why}).";
            return pause;
        }

        var how = settings.Folder.HasData ? ["--initial-cluster-state=existing"]
            : settings.Known.Last.Founds ? [$"--initial-cluster={config.Name}={settings.PeerUrl}", $"--initial-cluster-token={Guid.NewGuid():N}"]
            : firstStart;
        if (how is null) return Haste;
        process.Start(settings.Folder.Data, how);
        (ran, started) = (true, clock.GetTimestamp());
        log.Information("Started etcd as process {Pid} (client {Client:l}, peer {Peer:l})", process.Pid, settings.ClientUrl, settings.PeerUrl);
        return Haste;
    }

    private async Task<TimeSpan> WatchMembersAsync()
    {
        // Evaluate before polling, so that a member that starts meanwhile is not mistaken for one that lost its data.
        var enters = firstStart is null && process.Pid is null && !settings.Folder.HasData && !settings.Known.Last.Founds;
        if ((members = await keeper.LookAsync(stopping.Token)) is not { } seen)
        {
            if (clock.GetElapsedTime(unhindered) < Usual) return Haste;
            Tell(StoreReport.WithoutMajority(settings.Known.Last).And(admin.Distrust).And(processTrouble));
            return Pace;
        }

        if (keeper.IsRelocating && seen.All(m => m.Name != config.Name)) (keeper.IsRelocating, discardsData) = (false, true);
        var step = await keeper.StepAsync(seen, enters, stopping.Token);
        if (step is MemberStep.Start)
            firstStart = ["--initial-cluster-state=existing", $"--initial-cluster={string.Join(',', seen.Select(m => $"{m.Name}={m.PeerUrl}"))}"];
        if (step is not MemberStep.Wait) unhindered = clock.GetTimestamp();
        if (keeper.Own(seen) is { Answers: true }) processTrouble = null;

        var hindrance = step is MemberStep.Wait wait && clock.GetElapsedTime(unhindered) > Usual ? $"A store membership change is blocked: {wait.Why}." : null;
        // Suggest deleting the data only here, where the other members have quorum and therefore all the data.
        var broken = processTrouble is { } trouble && settings.Folder.HasData && keeper.Own(seen) is not { IsRevoked: true }
            ? StoreReport.CrashAdvice(trouble, upkeep.DiskTrouble(), settings.Folder)
            : processTrouble;
        Tell(StoreReport.Of(seen).And(upkeepTrouble).And(hindrance).And(broken));
        return step is null ? 2 * Pace : step is MemberStep.Wait ? Pace : Haste;
    }

    private async Task<TimeSpan> KeepUpAsync()
    {
        var now = clock.GetUtcNow();
        if ((now - upkept).Duration() < UpkeepEvery) return Pace;
        upkept = now;
        try
        {
            StoreCertificates.Renew(settings.Folder, settings.Host, now);
            process.RotateLog();
            if (members is not { } seen) return Pace;
            await upkeep.DefragmentAsync(seen, now, stopping.Token);
            await upkeep.SnapshotAsync(seen, now, stopping.Token);
            upkeepTrouble = upkeep.DiskTrouble();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or RpcException)
        {
            upkeepTrouble =
                $"Maintenance of {settings.Folder.Root} failed and is retried every minute: {(e as RpcException)?.Status.Detail ?? e.Message.TrimEnd('.')}.";
        }

        return Pace;
    }

    // A revoked node stops immediately. It must leave first, because the others may have no quorum to remove it afterwards.
    private async Task LeaveIfRevokedAsync()
    {
        using var patience = new CancellationTokenSource(2 * Usual, clock);
        try
        {
            while (keeper.IsRevoked && process.Pid is not null)
            {
                if (await keeper.LookAsync(patience.Token) is { } seen && await keeper.StepAsync(seen, enters: false, patience.Token) is null) return;
                await Task.Delay(Haste, clock, patience.Token);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException or IOException)
        {
            log.Warning("This node could not leave the store. If the other members have no quorum without it, run 'dcrond store recover' on one of them");
        }
    }

    private void Tell(StoreReport report)
    {
        if (report != settings.Known.Report) log.Write(report.Warns ? LogEventLevel.Warning : LogEventLevel.Information, "{Report:l}", report.Text);
        settings.Known.Report = report;
    }
}
