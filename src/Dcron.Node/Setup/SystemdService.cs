using System.Runtime.Versioning;
using Dcron.Runners.Platform;

namespace Dcron.Node.Setup;

/// <summary>
/// Plans the installation of an unpacked archive as a systemd service, and its removal. It changes no file of another
/// package.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class SystemdService(SystemdMachine machine)
{
    private const string Name = "dcrond.service",
        UnitFile = "/etc/systemd/system/" + Name;
    private const string Programs = "/opt/dcron",
        Current = Programs + "/dcrond",
        Bin = "/usr/local/bin";

    private const UnixFileMode PublicMode = (UnixFileMode)0b111_101_101;

    private static readonly string[] CronUnits = ["cron.service", "crond.service", "cronie.service"];

    /// <summary>Running the plan again completes an interrupted installation or upgrades the programs.</summary>
    /// <param name="setup">The step that sets up the node, or null if it is already set up.</param>
    /// <exception cref="StartException">The installation would overwrite a file, or the directory is not a Dcron
    /// archive.</exception>
    public async Task<ServicePlan> PlanInstallAsync(string archive, bool replacesCron, ServiceChange? setup)
    {
        var installed = ServiceUnit.Read(machine.ResolvePath(UnitFile));
        if (
            installed is null
            && (await machine.ShowAsync(Name))["FragmentPath"].FirstOrDefault() is { Length: > 0 } other
        )
            throw Refusal(
                $"{other} already defines the service, from a package or a manual installation. Remove that first."
            );
        var shipped = ReadShippedUnit(archive);
        var unit = installed ?? new ServiceUnit(ReplacesCron: false, [], []);
        if (replacesCron)
            unit = await WithCronUnitsAsync(unit);
        var links = GetLinks(unit);
        if (links.Keys.FirstOrDefault(link => Path.Exists(machine.ResolvePath(link)) && !IsOwnLink(link)) is { } taken)
            throw Refusal($"{taken} already exists. Move it away first.");

        var cron = SystemCron.Detect(machine.Root);
        var version = $"{Current}-{Release.Version}";
        List<ServiceChange> changes = setup is null ? [] : [setup];
        changes.Add(
            ServiceChange.FromAction($"Write {UnitFile}", () =>
                File.WriteAllLines(machine.ResolvePath(UnitFile), unit.Render(shipped, cron))
            )
        );
        changes.Add(
            ServiceChange.FromAction(
                $"Copy the programs to {version}, and create the links {string.Join(", ", links.Keys)}",
                () =>
                {
                    CopyOnce(archive, machine.ResolvePath(version));
                    foreach (var (link, target) in links)
                        ReplaceLink(link, target);
                }
            )
        );
        if (unit.ReplacesCron && !Directory.Exists(machine.ResolvePath(cron.Spool)))
            changes.Add(
                ServiceChange.FromAction($"Create {cron.Spool}", () =>
                    PrivateFile.CreateFolder(machine.ResolvePath(cron.Spool))
                )
            );

        var work = unit.ReplacesCron
            ? $", which runs /etc/crontab, /etc/cron.d and {cron.Spool} as {cron.Flavor.Title} does"
            : "";
        changes.Add(
            new ServiceChange($"Enable and {(installed is null ? "start" : "restart")} {Name}{work}", async cancel =>
            {
                await SystemctlAsync(cancel, ["daemon-reload"], ["enable", Name], ["restart", Name]);
                await machine.WaitForApiAsync($"{Current}/dcron", cancel);
            })
        );
        // Last, so that cron keeps running if the node fails. Until then, cron's lock keeps the node from running the
        // same lines.
        changes.AddRange(
            unit.Masked.Select(name => new ServiceChange(
                $"Stop and mask {name}; its running jobs continue",
                async cancel =>
                {
                    await machine.WaitForHandoverAsync(cancel);
                    await SystemctlAsync(cancel, ["mask", "--now", name]);
                    await machine.WaitForLinesAsync($"{Current}/dcron", cancel);
                }
            ))
        );

        var result = unit.ReplacesCron ? "Dcron now runs this machine's crontabs" : "The Dcron node is running";
        return new ServicePlan(
            changes,
            "'dcrond service uninstall' undoes this.",
            $"{result}. To see its jobs, run as root: dcron job list"
        );
    }

    /// <exception cref="StartException"><c>service install</c> did not install the service.</exception>
    public ServicePlan PlanUninstall()
    {
        var unit = ServiceUnit.Read(machine.ResolvePath(UnitFile))
            ?? throw Refusal(
                "'dcrond service install' has installed no service here. If you installed the deb, remove it with apt."
            );
        var links = GetLinks(unit).Keys.Where(IsOwnLink).ToList();
        List<ServiceChange> changes =
        [
            new($"Stop and disable {Name}; jobs that outlast dcron.node.drain-timeout are killed", async cancel =>
            {
                if (unit.Stopped is not [])
                    await machine.WaitForHandoverAsync(cancel);
                await SystemctlAsync(cancel, ["daemon-reload"], ["disable", "--now", Name]);
            }),
            .. unit.Masked.Select(name =>
                unit.Stopped.Contains(name)
                    ? new ServiceChange($"Unmask and start {name}", cancel =>
                        SystemctlAsync(cancel, ["unmask", name], ["start", name])
                    )
                    : new ServiceChange($"Unmask {name}, which was not running before", cancel =>
                        SystemctlAsync(cancel, ["unmask", name])
                    )
            ),
            new($"Delete {string.Join(", ", [UnitFile, .. links, $"{Current}-*"])}", async cancel =>
            {
                foreach (var path in links.Append(UnitFile))
                    File.Delete(machine.ResolvePath(path));
                await SystemctlAsync(cancel, ["daemon-reload"]);
                DeletePrograms();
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

    private static StartException Refusal(string message) => new(NodeExitCode.Configuration, message);

    private static Dictionary<string, string> GetLinks(ServiceUnit unit)
    {
        var links = new Dictionary<string, string>
        {
            // A node and its shims load libraries for as long as they run, so an upgrade only moves this link.
            [Current] = $"{Current}-{Release.Version}",
            [$"{Bin}/dcron"] = $"{Current}/dcron",
            [$"{Bin}/dcrond"] = $"{Current}/dcrond",
        };
        if (unit.ReplacesCron)
            links[$"{Bin}/crontab"] = $"{Current}/dcrond";
        return links;
    }

    private static string[] ReadShippedUnit(string archive)
    {
        if (!File.Exists(Path.Join(archive, Name)))
            throw Refusal($"{archive} has no {Name}. Run this command from an unpacked Linux archive of Dcron.");
        if (!File.GetUnixFileMode(Path.Join(archive, "dcrond")).HasFlag(UnixFileMode.OtherExecute))
            throw Refusal(
                $"Other users cannot run the programs in {archive}. Unpack the archive again, with umask 022."
            );
        return File.ReadAllLines(Path.Join(archive, Name));
    }

    // The copy is owned by root, unlike an archive in a home directory.
    private static void CopyOnce(string archive, string target)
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

        static UnixFileMode RestrictedMode(FileSystemInfo entry) => entry.UnixFileMode & PublicMode;
    }

    // Sets the mode explicitly, so that root's umask has no effect.
    private static void CreatePublicDirectory(string directory)
    {
        if (!Directory.Exists(directory))
            Directory.CreateDirectory(directory).UnixFileMode = PublicMode;
    }

    private async Task<ServiceUnit> WithCronUnitsAsync(ServiceUnit unit)
    {
        foreach (var name in CronUnits)
        {
            var shown = await machine.ShowAsync(name);
            // The name may be an alias, so use the unit's ID.
            if (
                shown["Id"].FirstOrDefault() is not { } id
                || !shown["LoadState"].Contains("loaded")
                || unit.Masked.Contains(id)
            )
                continue;
            if (
                shown["FragmentPath"].FirstOrDefault(path => path.StartsWith("/etc/", StringComparison.Ordinal)) is
                { } own
            )
                throw Refusal(
                    $"systemd cannot mask {id}, because {own} exists. Move that file away, and run 'systemctl daemon-reload'."
                );
            unit = unit with
            {
                Masked = [.. unit.Masked, id],
                Stopped = shown["ActiveState"].Contains("active") ? [.. unit.Stopped, id] : unit.Stopped,
            };
        }

        return unit with
        {
            ReplacesCron = true,
        };
    }

    private bool IsOwnLink(string link) =>
        new FileInfo(machine.ResolvePath(link)).LinkTarget?.StartsWith(Current, StringComparison.Ordinal) == true;

    private void ReplaceLink(string link, string target)
    {
        var path = machine.ResolvePath(link);
        CreatePublicDirectory(Path.GetDirectoryName(path)!);
        File.Delete(path);
        File.CreateSymbolicLink(path, target);
    }

    private void DeletePrograms()
    {
        var programs = new DirectoryInfo(machine.ResolvePath(Programs));
        if (!programs.Exists)
            return;
        foreach (var version in programs.GetDirectories("dcrond-*"))
            version.Delete(recursive: true);
        if (programs.GetFileSystemInfos() is [])
            programs.Delete();
    }

    private async Task SystemctlAsync(CancellationToken cancel, params string[][] calls)
    {
        foreach (var arguments in calls)
            await machine.RunAsync(["systemctl", .. arguments], cancel);
    }
}
