using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Pam;

/// <summary>Starts a command through <see cref="PamProgram"/> and reads its reports. The command leads a session of its
/// own, so that signals, limits and usage do not involve the wrapper.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class PamWrapper(Launch launch, PamRequest request, UnixChild process, NetworkStream channel)
{
    /// <summary>How long a wrapper may take to close its session. The attempt does not wait for that.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromMinutes(5);

    private static readonly Dictionary<string, string> FixedEnvironment = MakeEnvironment();

    private string pamServiceName = "";
    private string? startFailure;

    /// <exception cref="CannotStartException"/>
    public static Task<ChildProcess> StartAsync(Launch launch, PamRequest request, CancellationToken stop) =>
        Spawn(launch, request).OpenSessionAsync(stop);

    private static PamWrapper Spawn(Launch launch, PamRequest request)
    {
        ProgramResolver.EnsureNodeProgramExists(request.WrapperCommandLine[0]);
        var (ours, theirs) = LibC.SocketPair();
        var channel = new NetworkStream(new Socket(ours), ownsSocket: true);
        try
        {
            var commandLine = request.WrapperCommandLine;
            var wrapper = new Launch(commandLine[0], commandLine[1..], null, "/", FixedEnvironment, launch.Stdin)
            {
                StreamOwner = (request.Account.Uid, request.Account.Gid),
                MarkStderr = launch.MarkStderr,
                SamplesMemory = false,
                PamChannel = theirs,
            };
            return new PamWrapper(launch, request, UnixChild.Start(wrapper), channel);
        }
        catch
        {
            channel.Dispose();
            throw;
        }
        finally
        {
            theirs.Dispose();
        }
    }

    // Disables runtime features that are unsafe with fork. No runtime thread may be running when the wrapper forks, and
    // the child must not share the wrapper's code pages.
    private static Dictionary<string, string> MakeEnvironment()
    {
        var variables = new Dictionary<string, string>
        {
            ["PATH"] = ProgramResolver.DefaultPath,
            [PamProgram.MarkerVariableName] = "1",
        };
        string[] off = ["gcServer", "gcConcurrent", "TieredCompilation", "EnableDiagnostics", "EnableWriteXorExecute"];
        foreach (var feature in off)
            variables["DOTNET_" + feature] = "0";
        // The wrapper may need these variables to find the .NET runtime.
        string[] roots = ["DOTNET_ROOT", "DOTNET_ROOT_X64", "DOTNET_ROOT_ARM64"];
        foreach (var name in roots.Concat(["DOTNET_ROLL_FORWARD", "LD_LIBRARY_PATH"]))
        {
            if (Environment.GetEnvironmentVariable(name) is { } value)
                variables[name] = value;
        }

        return variables;
    }

    private async Task<ChildProcess> OpenSessionAsync(CancellationToken stop)
    {
        // Kill the wrapper on a stop request, because a PAM module may hang, for example while it waits for a directory
        // server.
        await using var stopping = stop.Register(process.Kill);
        await channel
            .WriteAsync(request.Encode(launch), CancellationToken.None)
            .AsTask()
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (await ReadUntilAsync(PamReport.CommandStarted) is var (pid, _))
        {
            var command = process.TrackGrandchild(pid);
            _ = WaitForCommandAsync(command);
            return command;
        }

        await channel.DisposeAsync();
        process.Dispose();
        startFailure ??= stop.IsCancellationRequested
            ? "it was stopped while its PAM session was being opened"
            : await DescribeCrashAsync();
        foreach (var unread in process.Output)
            await unread.DisposeAsync();
        throw new CannotStartException(startFailure);
    }

    private async Task<string> DescribeCrashAsync()
    {
        var buffer = new byte[1024];
        var reading = process.Output[^1].ReadAsync(buffer).AsTask();
        await ((Task)reading)
            .WaitAsync(Supervisor.OutputGracePeriod, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var text = reading.IsCompletedSuccessfully
            ? Encoding.UTF8.GetString(buffer, 0, await reading).ReplaceLineEndings(" ")
            : "";
        return $"the PAM wrapper failed ({(await process.Exited).Reason}); check the installation and the PAM modules. {text}".TrimEnd();
    }

    private async Task WaitForCommandAsync(UnixChild command)
    {
        if (await ReadUntilAsync(PamReport.CommandExited) is var (status, used))
        {
            var exit = ChildExit.FromWaitStatus(status);
            if (startFailure is not null)
                exit = ChildExit.Unknown with { StartFailure = startFailure };
            command.ReportExit(exit, MemoryMarshal.Read<Rusage>(used));
        }
        else
        {
            // The wrapper has died. Kill the command, because its exit can no longer be detected.
            command.Kill();
            command.ReportExit(new ChildExit(null, LibC.SigKill), null);
        }

        await channel.DisposeAsync();
        await ((Task)process.Exited)
            .WaitAsync(CloseTimeout, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        process.Kill();
    }

    /// <summary>Returns null if the wrapper exited without sending the wanted report.</summary>
    private async Task<(int Value, byte[] Data)?> ReadUntilAsync(PamReport wanted)
    {
        try
        {
            while (true)
            {
                var header = new byte[3 * sizeof(int)];
                await channel.ReadExactlyAsync(header);
                var kind = (PamReport)BitConverter.ToInt32(header);
                var data = new byte[BitConverter.ToInt32(header, 2 * sizeof(int))];
                await channel.ReadExactlyAsync(data);
                if (kind == wanted)
                    return (BitConverter.ToInt32(header, sizeof(int)), data);
                if (kind == PamReport.ServiceSelected)
                    pamServiceName = Encoding.UTF8.GetString(data);
                else
                    startFailure ??= DescribeFailure(kind, request.Account.Name, Encoding.UTF8.GetString(data));
            }
        }
        catch (IOException)
        {
            return null;
        }
    }

    private string? DescribeFailure(PamReport kind, string user, string message) =>
        kind switch
        {
            PamReport.NotInstalled =>
                "the job sets 'pam', but its node lacks libpam.so.0 or a service in /etc/pam.d; install PAM or remove 'pam'",
            PamReport.AccountDenied or PamReport.SessionFailed when pamServiceName == PamProgram.DefaultServiceName =>
                $"the default PAM service '{pamServiceName}' refused '{user}' ({message}), and cron's own is missing; create /etc/pam.d/{PamProgram.DcronServiceName}",
            PamReport.AccountDenied =>
                $"the account '{user}' is expired or denied by the PAM service '{pamServiceName}' ({message}); check 'chage -l {user}' and the authentication log",
            PamReport.SessionFailed =>
                $"the PAM service '{pamServiceName}' could not open a session for '{user}' ({message}); check the authentication log",
            PamReport.UserSwitchFailed =>
                $"the node could not switch to the user '{user}' ({message}); it needs CAP_SETUID and CAP_SETGID",
            PamReport.ChangeDirectoryFailed =>
                $"the user '{user}' cannot enter the working directory '{launch.WorkingDirectory}': {message}",
            PamReport.ProgramStartFailed => $"'{launch.Program}' could not be started as '{user}': {message}",
            _ => null,
        };
}
