namespace Dcron.Node.Setup;

/// <summary>The node's service, whether the deb has installed it or the archive is about to.</summary>
/// <param name="installation">Null for the deb.</param>
[SupportedOSPlatform("linux")]
internal sealed class MachineService(SystemdMachine machine, ServicePlan? installation, TimeProvider clock)
{
    // systemd itself waits for a node without a limit.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);

    public static bool HasSystemd => Directory.Exists("/run/systemd/system");

    public static string RetryAdvice =>
        $"Read {(HasSystemd ? "'journalctl -u dcrond'" : "/var/log/dcrond.log")}, fix the cause, and repeat this command.";

    public string Cli => installation is null ? "/usr/bin/dcron" : InstalledPrograms.CliLink;

    /// <exception cref="StartException">The service cannot be installed here.</exception>
    public static async Task<MachineService> PlanAsync(SystemdMachine machine, TimeProvider clock)
    {
        if (AppContext.BaseDirectory.StartsWith("/usr/lib/dcron/", StringComparison.Ordinal))
            return new(machine, installation: null, clock);
        if (!HasSystemd)
            throw new StartException(
                NodeExitCode.UsageError,
                "This machine does not run systemd. Omit --service, and start dcrond with your service manager."
            );
        var service = new SystemdService(machine) { WaitsForApi = false };
        return new(
            machine,
            await service.PlanInstallAsync(AppContext.BaseDirectory, replacesCron: false, setup: null),
            clock
        );
    }

    public async Task<bool> IsRunningAsync(CancellationToken cancel) =>
        await machine.TryRunCommandAsync(CreateCommand("status"), cancel) is not null;

    /// <summary>If the change fails, a node that was running is started again.</summary>
    public async Task RunWhileStoppedAsync(Func<Task> change, CancellationToken cancel)
    {
        var wasRunning = await IsRunningAsync(cancel);
        try
        {
            // Fails if no service is installed yet.
            await machine.TryRunCommandAsync(CreateCommand("stop"), cancel);
            await change();
        }
        catch when (wasRunning)
        {
            using var timeout = new CancellationTokenSource(StartTimeout, clock);
            await machine.TryRunCommandAsync(CreateCommand("start"), timeout.Token);
            throw;
        }
    }

    public async Task InstallAndStartAsync(CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(StartTimeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancel);
        try
        {
            if (installation is not null)
            {
                await installation.ApplyAsync(TextWriter.Null, either.Token);
                return;
            }

            await machine.RunCommandAsync(["update-rc.d", "dcrond", "enable"], either.Token);
            await machine.RunCommandAsync(CreateCommand("start"), either.Token);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            var cause =
                e is IOException
                    ? e.Message.TrimEnd('.')
                    : "check that the machines can reach each other's ports, by default 4053, 2379 and 2380";
            throw new StartException(
                NodeExitCode.Unreachable,
                $"The node is set up, but did not become ready: {cause}. {RetryAdvice}",
                e
            );
        }
    }

    private static string[] CreateCommand(string verb) =>
        HasSystemd ? ["systemctl", verb, ServiceUnit.Name] : ["/etc/init.d/dcrond", verb];
}
