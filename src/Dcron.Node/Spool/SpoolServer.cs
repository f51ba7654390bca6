using ILogger = Serilog.ILogger;

namespace Dcron.Node.Spool;

/// <summary>Serves <c>crontab</c> for non-root users, who cannot access the spool. The kernel identifies each
/// caller.</summary>
internal sealed class SpoolServer : IAsyncDisposable
{
    public const string SocketPath = "/run/dcron-crontab.sock";

    /// <summary>Prevents one user from exhausting the connections or the CPU. Extra clients must retry.</summary>
    public const int MaxConnectionsPerUser = 2;

    /// <summary>Timeout for a whole connection. The command is not connected while it waits for an editor or for
    /// input.</summary>
    public static readonly TimeSpan ConnectionTimeout = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource stopSource = new();
    private readonly List<uint> connectedUserIds = [];
    private readonly ConnectionLimit connectionLimit = new(ConnectionShares.CrontabCommand);
    private readonly Socket listener;
    private readonly Func<Account, SpoolMessage, SpoolMessage> handleRequest;
    private readonly ILogger log;
    private readonly TimeProvider clock;
    private readonly Task acceptLoopTask;

    private SpoolServer(
        Socket listener,
        Func<Account, SpoolMessage, SpoolMessage> perform,
        ILogger log,
        TimeProvider clock
    )
    {
        this.listener = listener;
        handleRequest = perform;
        this.log = log;
        this.clock = clock;
        acceptLoopTask = Task.Run(AcceptAsync, CancellationToken.None);
    }

    /// <returns>Null if the node does not watch cron's own spool, or if it cannot listen (which is logged).</returns>
    public static SpoolServer? Start(CrontabSettings settings, ILogger log, TimeProvider clock)
    {
        if (!OperatingSystem.IsLinux() || settings.SpoolDirectory is not { } spool)
            return null;
        if (spool != CronFlavor.Debian.SpoolDirectory && spool != settings.Flavor.SpoolDirectory)
            return null;
        var folder = new SpoolFolder(clock, spool) { Flavor = settings.Flavor };
        return Start(SocketPath, folder, log, clock);
    }

    [SupportedOSPlatform("linux")]
    public static SpoolServer? Start(string path, SpoolFolder spool, ILogger log, TimeProvider clock)
    {
        Socket? listener = null;
        try
        {
            if (IsSocketInUse(path))
                throw new IOException("another node is listening there");
            File.Delete(path);
            listener = CreateSocket();
            listener.Bind(new UnixDomainSocketEndPoint(path));
            var mode = SpoolFolder.OwnerOnlyFileMode | UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
            File.SetUnixFileMode(path, mode);
            listener.Listen();
            log.Information("Listening for the crontab command on {Socket}", path);
            return new SpoolServer(listener, spool.HandleRequest, log, clock);
        }
        catch (Exception e) when (e is IOException or SocketException or UnauthorizedAccessException)
        {
            listener?.Dispose();
            log.Warning(
                "Cannot listen on {Socket}, so this node does not serve the crontab command until it is restarted: {Reason}",
                path,
                e.Message
            );
            return null;
        }
    }

    public static Socket CreateSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    /// <summary>Does not wait for open requests, because each commits with one atomic rename and the file system may
    /// hang.</summary>
    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await acceptLoopTask;
        listener.Dispose();
    }

    private static bool IsSocketInUse(string path)
    {
        using var probe = CreateSocket();
        probe.Blocking = false;
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint(path));
            return true;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.WouldBlock;
        }
    }

    private async Task AcceptAsync()
    {
        while (!stopSource.IsCancellationRequested)
        {
            try
            {
                _ = ServeAsync(await listener.AcceptAsync(stopSource.Token));
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                // The node is stopping, or out of file descriptors.
                await Task.Delay(TimeSpan.FromSeconds(1), clock, stopSource.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        using var slot = connectionLimit.TryAdmit(socket);
        uint? admitted = null;
        try
        {
            using var timeout = new CancellationTokenSource(ConnectionTimeout, clock);
            using var cancel = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopSource.Token);
            admitted = slot is null ? null : TryReserveConnectionSlot(PeerCredentials.GetUserId(socket));
            var reply = admitted is { } uid
                ? await HandleRequestAsync(stream, uid, cancel.Token)
                : new SpoolMessage(SpoolCode.Busy);
            await reply.WriteAsync(stream, cancel.Token);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            log.Debug("Dropped a connection of the crontab command: {Reason}", e.Message);
        }
        catch (Exception e)
        {
            log.Warning(e, "A request of the crontab command failed for user id {Uid}", admitted);
        }
        finally
        {
            lock (connectedUserIds)
            {
                if (admitted is { } uid)
                    connectedUserIds.Remove(uid);
            }
        }
    }

    private uint? TryReserveConnectionSlot(uint uid)
    {
        lock (connectedUserIds)
        {
            var userConnections = connectedUserIds.Count(other => other == uid);
            if (userConnections >= MaxConnectionsPerUser)
                return null;
            connectedUserIds.Add(uid);
            return uid;
        }
    }

    private async Task<SpoolMessage> HandleRequestAsync(Stream stream, uint uid, CancellationToken cancel)
    {
        if (await RunOnDedicatedThreadAsync(() => Account.Find(uid)) is not { } caller)
            return new(SpoolCode.Unavailable, $"the node finds no account with user id {uid}.");
        var greeting = await RunOnDedicatedThreadAsync(() => handleRequest(caller, new(SpoolCode.CheckAccess)));
        if (greeting.Code != SpoolCode.Ok)
            return greeting;
        await greeting.WriteAsync(stream, cancel);

        var request = await SpoolMessage.ReadAsync(stream, cancel);
        var reply = await RunOnDedicatedThreadAsync(() => handleRequest(caller, request));
        var change = request.Code == SpoolCode.Replace ? "replaced" : "removed";
        if (reply.Code == SpoolCode.Ok && request.Code is SpoolCode.Replace or SpoolCode.Remove)
            log.Information("User {User} {Change} their crontab", caller.Name, change);
        return reply;
    }

    // The call gets its own thread, because an LDAP lookup or a disk may hang. The connection limit bounds the number
    // of these threads.
    private static Task<T> RunOnDedicatedThreadAsync<T>(Func<T> call) =>
        Task.Factory.StartNew(call, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
