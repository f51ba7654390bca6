using static Dcron.Node.Setup.InstalledPrograms;

namespace Dcron.Node.Setup;

/// <summary>Plans the installation of an unpacked archive as a systemd service, and its removal. It changes no file of
/// another package.</summary>
[SupportedOSPlatform("linux")]
internal sealed class SystemdService(SystemdMachine machine)
{
    private const string UnitName = ServiceUnit.Name,
        UnitFile = ServiceUnit.FilePath;

    // Once the unit is deleted, this file shows that the remaining programs are not those of a manual installation.
    private const string UninstallMarker = InstallDirectory + "/.uninstalling";

    private static readonly string[] CronUnits = ["cron.service", "crond.service", "cronie.service"];

    private readonly InstalledPrograms programs = new(machine);
    private readonly CronHandover handover = new(machine);

    public bool WaitsForApi { get; init; } = true;

    /// <summary>Running the plan again completes an interrupted installation or upgrades the programs.</summary>
    /// <param name="setup">The step that sets up the node, or null if it is already set up.</param>
    /// <exception cref="StartException">The installation would overwrite a file, or the directory is not a Dcron
    /// archive.</exception>
    public async Task<ServicePlan> PlanInstallAsync(string archive, bool replacesCron, ServiceChange? setup)
    {
        var installed = ServiceUnit.Read(machine.ResolvePath(UnitFile));
        var defined = installed is null ? await machine.GetUnitPropertiesAsync(UnitName) : null;
        if (
            defined?["FragmentPath"].FirstOrDefault() is { Length: > 0 } other
            && (other != UnitFile || File.Exists(machine.ResolvePath(other)))
        )
            throw CreateConfigurationError(
                $"{other} already defines the service, from a package or a manual installation. Remove that first."
            );
        var shipped = ReadShippedUnit(archive);
        var unit = installed ?? new ServiceUnit(ReplacesCron: false, [], []);
        if (replacesCron)
            unit = await AddCronUnitsToMaskAsync(unit);
        string[] links = [CurrentVersionLink, CliLink, NodeLink];
        string[] needed = unit.ReplacesCron ? [.. links, CrontabLink] : links;
        var taken = Array.Find(needed, link => Path.Exists(machine.ResolvePath(link)) && !programs.IsOwnLink(link));
        if (taken is not null)
            throw CreateConfigurationError($"{taken} already exists. Move it away first.");

        var cron = SystemCron.Detect(machine.FileSystemRoot);
        List<ServiceChange> changes = setup is null ? [] : [setup];
        AddChange($"Write {UnitFile}", () => WriteUnit(unit.Render(shipped, cron)));
        AddChange($"Copy the programs to {VersionDirectory}, and create the links {string.Join(", ", links)}", () =>
        {
            programs.CopyMissingFiles(archive);
            Array.ForEach(links, programs.CreateLink);
        });
        var spool = machine.ResolvePath(cron.SpoolDirectory);
        if (unit.ReplacesCron && !Directory.Exists(spool))
            AddChange($"Create {cron.SpoolDirectory}", () => PrivateFile.CreateFolder(spool));

        var work = unit.ReplacesCron
            ? $", which runs /etc/crontab, /etc/cron.d and {cron.SpoolDirectory} as {cron.Flavor.DisplayName} does"
            : "";
        changes.Add(new($"Enable and {(installed is null ? "start" : "restart")} {UnitName}{work}", StartAsync));
        if (unit.ReplacesCron)
            changes.AddRange(PlanCronReplacement(unit));

        // The commands have full paths, because sudo does not search /usr/local/bin on RHEL.
        var result = unit.ReplacesCron ? "Dcron now runs this machine's crontabs" : "The Dcron node is running";
        const string undo = $"'{NodeLink} service uninstall' undoes this, but keeps the node's data and settings.";
        return new ServicePlan(changes, undo, () => $"{result}. To see its jobs, run as root: {CliLink} job list");

        void AddChange(string description, Action make) => changes.Add(ServiceChange.FromAction(description, make));

        async Task StartAsync(CancellationToken cancel)
        {
            await machine.RunSystemctlAsync(cancel, ["daemon-reload"], ["enable", UnitName], ["restart", UnitName]);
            if (WaitsForApi)
                await machine.WaitForApiAsync(CliLink, cancel);
        }
    }

    /// <exception cref="StartException"><c>service install</c> did not install the service.</exception>
    public ServicePlan PlanUninstall()
    {
        var unit = ServiceUnit.Read(machine.ResolvePath(UnitFile));
        if (
            unit is null
            && (File.Exists(machine.ResolvePath(UnitFile)) || !File.Exists(machine.ResolvePath(UninstallMarker)))
        )
            throw CreateConfigurationError(
                "'dcrond service install' has installed no service here. If you installed the deb, remove it with apt."
            );
        // The links to this command go last, so that it can be repeated after a failure.
        var links = Array.FindAll([CrontabLink, CliLink, NodeLink, CurrentVersionLink], programs.IsOwnLink);
        List<ServiceChange> changes = unit is null ? [] : [.. PlanStop(unit)];
        changes.Add(
            new($"Delete {string.Join(", ", [UnitFile, .. links, $"{CurrentVersionLink}-*"])}", cancel =>
                DeleteFilesAsync(links, cancel)
            )
        );
        var caveat = unit switch
        {
            null => "This completes an earlier uninstallation.",
            { ReplacesCron: true } =>
                "cron runs paused lines again, and once lines on every machine. It may ignore a file that has Dcron's own syntax, such as @every.",
            _ => "The node's jobs stop running.",
        };
        return new ServicePlan(changes, caveat, DescribeRemoval);
    }

    private static StartException CreateConfigurationError(string message) =>
        new(NodeExitCode.ConfigurationError, message);

    private static string[] ReadShippedUnit(string archive)
    {
        if (!File.Exists(Path.Join(archive, UnitName)))
            throw CreateConfigurationError(
                $"{archive} has no {UnitName}. Run this command from an unpacked Linux archive of Dcron."
            );
        if (!File.GetUnixFileMode(Path.Join(archive, "dcrond")).HasFlag(UnixFileMode.OtherExecute))
            throw CreateConfigurationError(
                $"Other users cannot run the programs in {archive}. Unpack the archive again, with umask 022."
            );
        return File.ReadAllLines(Path.Join(archive, UnitName));
    }

    // The unit is the only record of cron's original state, so a full disk must not truncate it.
    private void WriteUnit(IEnumerable<string> lines)
    {
        var path = machine.ResolvePath(UnitFile);
        using var file = File.Create(path + ".new");
        file.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n"));
        AtomicFile.Commit(file, file.Name, path);
    }

    // These steps come last, so that cron and its crontab command keep working if the node fails to start. Until cron
    // stops, its lock keeps the node from running the same lines.
    private IEnumerable<ServiceChange> PlanCronReplacement(ServiceUnit unit)
    {
        foreach (var name in unit.StoppedCronUnits.Union(unit.MaskedCronUnits))
            yield return new($"Stop and mask {name} in the middle of a minute; its running jobs continue", cancel =>
                handover.StopCronAsync(name, cancel)
            );
        yield return new($"Check that the node has taken over, and create the link {CrontabLink}", async cancel =>
        {
            await handover.EnsureNodeHasLockAsync(cancel);
            programs.CreateLink(CrontabLink);
            await machine.WaitForCrontabJobsAsync(CliLink, cancel);
        });
    }

    // cron starts first, because the node's drain can take minutes.
    private IEnumerable<ServiceChange> PlanStop(ServiceUnit unit)
    {
        foreach (var name in unit.StoppedCronUnits)
            yield return new($"Unmask and start {name} in the middle of a minute", cancel =>
                handover.StartCronAsync(name, cancel)
            );
        foreach (var name in unit.MaskedCronUnits.Except(unit.StoppedCronUnits))
            yield return new($"Unmask {name}, which was not running before", cancel =>
                machine.RunSystemctlAsync(cancel, ["unmask", name])
            );
        var jobs = unit.ReplacesCron
            ? "this waits for running jobs that cannot continue without it ('dcron job kill' ends one)"
            : "jobs that outlast dcron.node.drain-timeout are killed";
        yield return new($"Stop and disable {UnitName}; {jobs}", async cancel =>
        {
            await machine.RunSystemctlAsync(cancel, ["daemon-reload"]);
            if (unit.ReplacesCron)
                await handover.StopNodeAsync(cancel);
            await machine.RunSystemctlAsync(cancel, ["disable", "--now", UnitName]);
        });
    }

    private async Task<ServiceUnit> AddCronUnitsToMaskAsync(ServiceUnit unit)
    {
        foreach (var name in CronUnits)
        {
            var shown = await machine.GetUnitPropertiesAsync(name);
            // The name may be an alias, so use the unit's ID.
            var id = shown["Id"].FirstOrDefault();
            if (id is null || !shown["LoadState"].Contains("loaded"))
                continue;
            var own = shown["FragmentPath"].FirstOrDefault(path => path.StartsWith("/etc/", StringComparison.Ordinal));
            if (own is not null)
                throw CreateConfigurationError(
                    $"systemd cannot mask {id}, because {own} exists. Move that file away, and run 'systemctl daemon-reload'."
                );
            unit = unit with { MaskedCronUnits = [.. unit.MaskedCronUnits.Union([id])] };
            if (shown["ActiveState"].Contains("active"))
                unit = unit with { StoppedCronUnits = [.. unit.StoppedCronUnits.Union([id])] };
        }

        return unit with
        {
            ReplacesCron = true,
        };
    }

    private async Task DeleteFilesAsync(string[] links, CancellationToken cancel)
    {
        var directory = new DirectoryInfo(machine.ResolvePath(InstallDirectory));
        var marker = machine.ResolvePath(UninstallMarker);
        if (directory.Exists)
            await File.WriteAllTextAsync(marker, "", cancel);
        File.Delete(machine.ResolvePath(UnitFile));
        await machine.RunSystemctlAsync(cancel, ["daemon-reload"]);
        foreach (var link in links)
            File.Delete(machine.ResolvePath(link));
        await programs.DeleteUnusedVersionsAsync(cancel);
        if (!directory.Exists || programs.FindVersions() is not [])
            return;
        File.Delete(marker);
        if (directory.GetFileSystemInfos() is [])
            directory.Delete();
    }

    private string DescribeRemoval()
    {
        var kept = programs.FindVersions() is [_, ..] versions
            ? $"\nRunning commands still use {string.Join(" and ", versions)}. Delete that when they have ended."
            : "";
        return $"""
            The service is removed. Its jobs, history and keys remain in {ServiceUnit.DataDir}, and root's token in {machine.TokenFile}.{kept}
            If an open shell no longer finds the crontab command, run: hash -r
            """;
    }
}
