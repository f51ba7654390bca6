using System.Collections;
using Dcron.Node.Configuration;

namespace Dcron.Node.Setup;

/// <summary><c>init</c> and <c>join</c> with <c>--service</c>: sets up the node, starts its service, and prints the
/// command for the next machine.</summary>
[SupportedOSPlatform("linux")]
internal sealed class MachineSetup(SetupArguments call, SystemdMachine machine, MachineService service)
{
    private const int SchedulersForFailover = 3;
    private const int ReadyTimeoutSeconds = 120;

    private static string[] SharedFiles =>
        File.Exists(ServiceUnit.SharedConfigFile) ? [ServiceUnit.SharedConfigFile] : [];

    private static string[] DataDirSetting => NodeOptions.ToSetArguments(ConfigLayers.DataDirKey, ServiceUnit.DataDir);

    /// <summary>Checks that the service can be installed, and changes nothing.</summary>
    public static async Task<MachineSetup> PrepareAsync(SetupArguments call, CancellationToken cancel)
    {
        if (!Environment.IsPrivilegedProcess)
            throw new StartException(NodeExitCode.Refused, "Only root can change services. Run the command with sudo.");
        var machine = new SystemdMachine(call.Clock);
        var environment = new Hashtable(call.Environment)
        {
            ["HOME"] = machine.RootUserEnvironment["HOME"],
            ["XDG_CONFIG_HOME"] = "",
        };
        call = call with
        {
            ConfigFilePaths = [.. SharedFiles, .. call.ConfigFilePaths],
            SettingOverrides = [.. DataDirSetting, .. call.SettingOverrides],
            Environment = environment,
            CallerStartsNode = true,
            SharedConfigFile = ServiceUnit.SharedConfigFile,
        };
        if (new NodeDraft(call).DataDir != ServiceUnit.DataDir)
            throw new StartException(
                NodeExitCode.UsageError,
                $"The service keeps its data in {ServiceUnit.DataDir}. Omit --data-dir."
            );
        // The checks must find only an etcd that the service finds too.
        Environment.SetEnvironmentVariable(
            "PATH",
            $"/usr/local/sbin:/usr/local/bin:{machine.RootUserEnvironment["PATH"]}"
        );
        var service = await MachineService.PlanAsync(machine, call.Clock);
        if (
            await machine.TryRunCommandAsync(["timedatectl", "show", "--value", "--property=NTPSynchronized"], cancel)
            is "no"
        )
            await call.Out.WriteLineAsync(
                "Warning: the clock is not synchronized, so jobs may start at the wrong time. Run 'apt install chrony' or 'dnf install chrony'."
            );
        return new(call, machine, service);
    }

    public async Task InitAsync(string? store, bool adoptsStore, CancellationToken cancel)
    {
        var isNew = !NodeConfigFile.ExistsIn(ServiceUnit.DataDir);
        var change = isNew ? null : await PlanChangeAsync();
        var isRunning = await service.IsRunningAsync(cancel);
        if (isRunning && change is { HasChanges: false })
        {
            await StartAndReportAsync(keepsRunning: true, cancel);
            return;
        }

        if (isRunning)
            await call.Out.WriteLineAsync(
                "Stopping the node to change its settings. Jobs that do not finish during its shutdown may be lost."
            );
        await service.RunWhileStoppedAsync(
            async () =>
            {
                if (isNew)
                    await InitVerb.RunAsync(call, store, cancel, adoptsStore);
                // An unauthenticated node may have left its jobs in SQLite.
                await (change ?? await PlanChangeAsync()).ApplyAsync(cancel);
            },
            cancel
        );
        await StartAndReportAsync(keepsRunning: false, cancel);

        Task<NodeReconfiguration> PlanChangeAsync() => NodeReconfiguration.PlanAsync(call, LoadConfig(), store, cancel);
    }

    public async Task JoinAsync(string address, string token, bool replace, CancellationToken cancel)
    {
        // Installing the deb starts a node on localhost.
        var replacesNode =
            NodeConfigFile.ExistsIn(ServiceUnit.DataDir)
            && LoadConfig() is { JournalSqlStore.IsSqlite: true } own
            && own.HasRole(NodeRoles.Scheduler)
            && NodeReconfiguration.ListensOnLocalhost(own)
            && NodeReconfiguration.IsOnlyNode(own);
        var hasJoined = !replacesNode && NodeConfigFile.ExistsIn(ServiceUnit.DataDir);
        var join = () =>
            JoinVerb.RunAsync(call with { ReplacesLocalNode = replacesNode }, address, token, replace, cancel);
        if (replacesNode)
            await EnsureNoJobsAreLostAsync(cancel);
        await (replacesNode ? service.RunWhileStoppedAsync(join, cancel) : join());
        await StartAndReportAsync(hasJoined && await service.IsRunningAsync(cancel), cancel);
    }

    public static NodeConfig LoadServiceConfig(IDictionary environment) =>
        NodeConfig.Load(SharedFiles, DataDirSetting, environment);

    private NodeConfig LoadConfig() => LoadServiceConfig(call.Environment);

    private string[] CreateCliCommand(params string[] arguments) =>
        [service.Cli, .. arguments, "--context", LoadConfig().Trust!.Current.Cluster.Id];

    private async Task EnsureNoJobsAreLostAsync(CancellationToken cancel)
    {
        var list = await machine.TryRunCommandAsync(CreateCliCommand("job", "list", "--output", "json"), cancel);
        // The lines of watched crontabs follow the node into the cluster.
        if (
            list is not null
            && JsonElement
                .Parse(list)
                .EnumerateArray()
                .All(job => job.TryGetProperty("crontab", out var source) && source.ValueKind == JsonValueKind.Object)
        )
            return;
        var problem = list is null
            ? "root cannot list its jobs. Run 'service dcrond start', and check 'dcron job list'"
            : "its jobs would stop. Save them with 'dcron export', delete them, join, and then use 'dcron import'";
        throw new StartException(
            NodeExitCode.Refused,
            $"This machine has a node of its own, and {problem}. Nothing was changed."
        );
    }

    private async Task StartAndReportAsync(bool keepsRunning, CancellationToken cancel)
    {
        var config = LoadConfig();
        var cluster = config.Trust!.Current.Cluster;
        var canInvite = config.HasRole(NodeRoles.Scheduler) && config.HasRole(NodeRoles.Api);
        // Root has the CA's key here anyway, and needs the CLI when the first machine is down.
        if (canInvite && !CliContext.Exists(call.Environment, cluster.Id))
        {
            var token = AdminTokenFile.CreateTokenAndWriteHash(config.DataDir, config.Trust.Fingerprint);
            await call.Out.WriteLineAsync(
                $"Created an administrator token. {CliContext.Add(call.Environment, config, cluster.Id, token)}"
            );
        }

        await call.Out.WriteLineAsync(
            keepsRunning ? "The service already runs with these settings." : "\nStarting the service."
        );
        if (!keepsRunning)
            await service.InstallAndStartAsync(cancel);
        if (canInvite)
            await WaitAsync(
                "its API does not answer root's dcron",
                async () =>
                    await machine.TryRunCommandAsync(CreateCliCommand("cluster", "status"), cancel) is not null
                    && LoadConfig().Trust!.Current.Cluster.FindByName(config.Name)?.Https == config.HttpsAddress,
                cancel
            );
        await WaitForStoreAsync(config, cancel);
        await call.Out.WriteLineAsync(
            config.HasRole(NodeRoles.Api)
                ? $"{config.Name} is ready: https://{config.HttpsAddress}"
                : $"{config.Name} is ready."
        );
        if (canInvite)
            await PrintNextStepsAsync(config, cancel);
    }

    private async Task WaitForStoreAsync(NodeConfig config, CancellationToken cancel)
    {
        if (config.Etcd?.ManagedSettings is not { } settings)
            return;
        using var admin = new EtcdAdmin(settings, EtcdAdmin.CliCommandTimeout);
        IReadOnlyList<StoreMember>? members = null;
        // With an even number of members, one stays a learner.
        await WaitAsync(
            "its etcd member has not caught up",
            async () =>
                (members = await admin.ListMembersAsync(cancel)) is not null
                && members.Any(member => member.Name == config.Name && member.IsHealthy)
                && (
                    members.Any(member => !member.IsHealthy)
                    || members.Count(member => member.IsVoter)
                        >= Math.Min(SchedulersForFailover, members.Count - 1 + (members.Count % 2))
                ),
            cancel
        );
        await call.Out.WriteLineAsync(StoreReport.FromMembers(members!).Text);
    }

    private async Task PrintNextStepsAsync(NodeConfig config, CancellationToken cancel)
    {
        await call.Out.WriteLineAsync("For a token to sign in, run: dcron token create browser --role administrator");
        if (config.JournalSqlStore is { IsSqlite: true })
            await call.Out.WriteLineAsync(
                "The store is SQLite, so jobs stop while this machine is down. For failover, repeat this command with --store etcd."
            );
        var invitation =
            config.Trust!.Current.Cluster.GetSchedulerNodes().Count() < SchedulersForFailover
            && !NodeReconfiguration.ListensOnLocalhost(config)
                ? await machine.TryRunCommandAsync(CreateCliCommand("node", "invite"), cancel)
                : null;
        await call.Out.WriteLineAsync(
            invitation is null
                ? "\nTo add a machine, run 'dcron node invite' here, and its command with --service there."
                : $"\nOn the next machine, run this as root within an hour:\n  {invitation} --service"
        );
    }

    private async Task WaitAsync(string problem, Func<Task<bool>> isDone, CancellationToken cancel)
    {
        var deadline = machine.Now.AddSeconds(ReadyTimeoutSeconds);
        while (!await isDone())
        {
            if (machine.Now > deadline)
                throw new StartException(
                    NodeExitCode.Unreachable,
                    $"The node is set up and running, but {problem}. {MachineService.RetryAdvice}"
                );
            await machine.WaitOneSecondAsync(cancel);
        }
    }
}
