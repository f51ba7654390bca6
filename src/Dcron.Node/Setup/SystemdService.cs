namespace Dcron.Node.Setup;

/// <summary>Plans the installation of an unpacked archive as a systemd service, and its removal. It changes no file of
/// another package.</summary>
[SupportedOSPlatform("linux")]
internal sealed class SystemdService(SystemdMachine machine)
{
    private const string UnitName = "dcrond.service",
        UnitFile = "/etc/systemd/system/" + UnitName;
    private const string InstallDirectory = "/opt/dcron",
        CurrentVersionLink = InstallDirectory + "/dcrond",
        BinDirectory = "/usr/local/bin";

    private const UnixFileMode WorldReadableMode = (UnixFileMode)0b111_101_101;

    private static readonly string[] CronUnits = ["cron.service", "crond.service", "cronie.service"];

    /// <summary>Running the plan again completes an interrupted installation or upgrades the programs.</summary>
    /// <param name="setup">The step that sets up the node, or null if it is already set up.</param>
    /// <exception cref="StartException">The installation would overwrite a file, or the directory is not a Dcron
    /// archive.</exception>
    public async Task<ServicePlan> PlanInstallAsync(string archive, bool replacesCron, ServiceChange? setup)
    {
        var installed = ServiceUnit.Read(machine.ResolvePath(UnitFile));
        var defined = installed is null ? await machine.GetUnitPropertiesAsync(UnitName) : null;
        if (defined?["FragmentPath"].FirstOrDefault() is { Length: > 0 } other)
            throw CreateConfigurationError(
                $"{other} already defines the service, from a package or a manual installation. Remove that first."
            );
        var shipped = ReadShippedUnit(archive);
        var unit = installed ?? new ServiceUnit(ReplacesCron: false, [], []);
        if (replacesCron)
            unit = await AddCronUnitsToMaskAsync(unit);
        var links = GetSymlinkTargets(unit);
        var taken = links.Keys.FirstOrDefault(link => Path.Exists(machine.ResolvePath(link)) && !IsDcronSymlink(link));
        if (taken is not null)
            throw CreateConfigurationError($"{taken} already exists. Move it away first.");

        var cron = SystemCron.Detect(machine.FileSystemRoot);
        var version = $"{CurrentVersionLink}-{Release.Version}";
        List<ServiceChange> changes = setup is null ? [] : [setup];
        AddChange($"Write {UnitFile}", () =>
            File.WriteAllLines(machine.ResolvePath(UnitFile), unit.Render(shipped, cron))
        );
        AddChange($"Copy the programs to {version}, and create the links {string.Join(", ", links.Keys)}", () =>
        {
            CopyArchiveIfMissing(archive, machine.ResolvePath(version));
            foreach (var (link, target) in links)
                ReplaceLink(link, target);
        });
        var spool = machine.ResolvePath(cron.SpoolDirectory);
        if (unit.ReplacesCron && !Directory.Exists(spool))
            AddChange($"Create {cron.SpoolDirectory}", () => PrivateFile.CreateFolder(spool));

        var work = unit.ReplacesCron
            ? $", which runs /etc/crontab, /etc/cron.d and {cron.SpoolDirectory} as {cron.Flavor.DisplayName} does"
            : "";
        changes.Add(new($"Enable and {(installed is null ? "start" : "restart")} {UnitName}{work}", StartAsync));
        // Stop cron last, so that it keeps running if the node fails to start. Until cron stops, its lock keeps the
        // node from running the same lines.
        changes.AddRange(
            unit.MaskedCronUnits.Select(name => new ServiceChange(
                $"Stop and mask {name}; its running jobs continue",
                async cancel =>
                {
                    await machine.WaitForSafeCronHandoverTimeAsync(cancel);
                    await RunSystemctlAsync(cancel, ["mask", "--now", name]);
                    await machine.WaitForCrontabJobsAsync($"{CurrentVersionLink}/dcron", cancel);
                }
            ))
        );

        var result = unit.ReplacesCron ? "Dcron now runs this machine's crontabs" : "The Dcron node is running";
        var success = $"{result}. To see its jobs, run as root: dcron job list";
        const string undo = "'dcrond service uninstall' undoes this, but keeps the node's data and settings.";
        return new ServicePlan(changes, undo, success);

        void AddChange(string description, Action make) => changes.Add(ServiceChange.FromAction(description, make));

        async Task StartAsync(CancellationToken cancel)
        {
            await RunSystemctlAsync(cancel, ["daemon-reload"], ["enable", UnitName], ["restart", UnitName]);
            await machine.WaitForApiAsync($"{CurrentVersionLink}/dcron", cancel);
        }
    }

    /// <exception cref="StartException"><c>service install</c> did not install the service.</exception>
    public ServicePlan PlanUninstall()
    {
        var unit = ServiceUnit.Read(machine.ResolvePath(UnitFile))
            ?? throw CreateConfigurationError(
                "'dcrond service install' has installed no service here. If you installed the deb, remove it with apt."
            );
        var links = GetSymlinkTargets(unit).Keys.Where(IsDcronSymlink).ToList();
        List<ServiceChange> changes =
        [
            new($"Stop and disable {UnitName}; jobs that outlast dcron.node.drain-timeout are killed", async cancel =>
            {
                if (unit.StoppedCronUnits is not [])
                    await machine.WaitForSafeCronHandoverTimeAsync(cancel);
                await RunSystemctlAsync(cancel, ["daemon-reload"], ["disable", "--now", UnitName]);
            }),
            .. unit.MaskedCronUnits.Select(name =>
                unit.StoppedCronUnits.Contains(name)
                    ? new ServiceChange($"Unmask and start {name}", cancel =>
                        RunSystemctlAsync(cancel, ["unmask", name], ["start", name])
                    )
                    : new ServiceChange($"Unmask {name}, which was not running before", cancel =>
                        RunSystemctlAsync(cancel, ["unmask", name])
                    )
            ),
            new($"Delete {string.Join(", ", [UnitFile, .. links, $"{CurrentVersionLink}-*"])}", async cancel =>
            {
                foreach (var path in links.Append(UnitFile))
                    File.Delete(machine.ResolvePath(path));
                await RunSystemctlAsync(cancel, ["daemon-reload"]);
                DeleteInstalledVersions();
            }),
        ];
        var caveat = unit.ReplacesCron
            ? "cron runs paused lines again, and once lines on every machine. It may ignore a file that has Dcron's own syntax, such as @every."
            : "The node's jobs stop running.";
        return new ServicePlan(
            changes,
            caveat,
            $"""
            The service is removed. Its jobs, history and keys remain in {ServiceUnit.DataDir}, and root's token in {machine.TokenFile}.
            If an open shell no longer finds the crontab command, run: hash -r
            """
        );
    }

    private static StartException CreateConfigurationError(string message) =>
        new(NodeExitCode.ConfigurationError, message);

    private static Dictionary<string, string> GetSymlinkTargets(ServiceUnit unit)
    {
        var links = new Dictionary<string, string>
        {
            // An upgrade only repoints this link and leaves the old files in place, because a node and its shims load
            // libraries for as long as they run.
            [CurrentVersionLink] = $"{CurrentVersionLink}-{Release.Version}",
            [$"{BinDirectory}/dcron"] = $"{CurrentVersionLink}/dcron",
            [$"{BinDirectory}/dcrond"] = $"{CurrentVersionLink}/dcrond",
        };
        if (unit.ReplacesCron)
            links[$"{BinDirectory}/crontab"] = $"{CurrentVersionLink}/dcrond";
        return links;
    }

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

    // The service runs from a copy of the archive, because the copy is owned by root, unlike an archive in a home
    // directory.
    private static void CopyArchiveIfMissing(string archive, string target)
    {
        if (Directory.Exists(target))
            return;
        var partial = target + ".partial";
        if (Directory.Exists(partial))
            Directory.Delete(partial, recursive: true);
        CreatePublicDirectory(Path.GetDirectoryName(target)!);
        Copy(new DirectoryInfo(archive), partial);
        Directory.Move(partial, target);

        static void Copy(DirectoryInfo from, string to)
        {
            Directory.CreateDirectory(to);
            File.SetUnixFileMode(to, RestrictedMode(from));
            foreach (var file in from.GetFiles())
                file.CopyTo(Path.Join(to, file.Name)).UnixFileMode = RestrictedMode(file);
            // Skip the data directory left by a trial run in the archive's directory.
            foreach (var directory in from.GetDirectories().Where(directory => directory.Name != "data"))
                Copy(directory, Path.Join(to, directory.Name));
        }

        static UnixFileMode RestrictedMode(FileSystemInfo entry) => entry.UnixFileMode & WorldReadableMode;
    }

    // Sets the mode explicitly, so that root's umask has no effect.
    private static void CreatePublicDirectory(string directory)
    {
        if (!Directory.Exists(directory))
            Directory.CreateDirectory(directory).UnixFileMode = WorldReadableMode;
    }

    private async Task<ServiceUnit> AddCronUnitsToMaskAsync(ServiceUnit unit)
    {
        foreach (var name in CronUnits)
        {
            var shown = await machine.GetUnitPropertiesAsync(name);
            // The name may be an alias, so use the unit's ID.
            var id = shown["Id"].FirstOrDefault();
            if (id is null || !shown["LoadState"].Contains("loaded") || unit.MaskedCronUnits.Contains(id))
                continue;
            var own = shown["FragmentPath"].FirstOrDefault(path => path.StartsWith("/etc/", StringComparison.Ordinal));
            if (own is not null)
                throw CreateConfigurationError(
                    $"systemd cannot mask {id}, because {own} exists. Move that file away, and run 'systemctl daemon-reload'."
                );
            unit = unit with { MaskedCronUnits = [.. unit.MaskedCronUnits, id] };
            if (shown["ActiveState"].Contains("active"))
                unit = unit with { StoppedCronUnits = [.. unit.StoppedCronUnits, id] };
        }

        return unit with
        {
            ReplacesCron = true,
        };
    }

    private bool IsDcronSymlink(string link) =>
        new FileInfo(machine.ResolvePath(link)).LinkTarget?.StartsWith(CurrentVersionLink, StringComparison.Ordinal)
        == true;

    private void ReplaceLink(string link, string target)
    {
        var path = machine.ResolvePath(link);
        CreatePublicDirectory(Path.GetDirectoryName(path)!);
        File.Delete(path);
        File.CreateSymbolicLink(path, target);
    }

    private void DeleteInstalledVersions()
    {
        var programs = new DirectoryInfo(machine.ResolvePath(InstallDirectory));
        if (!programs.Exists)
            return;
        foreach (var version in programs.GetDirectories("dcrond-*"))
            version.Delete(recursive: true);
        if (programs.GetFileSystemInfos() is [])
            programs.Delete();
    }

    private async Task RunSystemctlAsync(CancellationToken cancel, params string[][] calls)
    {
        foreach (var arguments in calls)
            await machine.RunCommandAsync(["systemctl", .. arguments], cancel);
    }
}
