using System.ComponentModel;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Dcron.Storage.EtcdMembers;

namespace Dcron.Storage.Managed;

/// <summary>The etcd that is installed on this machine.</summary>
public sealed partial record EtcdProgram(string ExecutablePath, Version Version)
{
    private const string InstallHint =
        "Install it (Debian, Ubuntu: 'apt install etcd-server etcd-client && systemctl disable --now etcd'; Fedora: "
        + $"'dnf install etcd'; macOS: 'brew install etcd'; otherwise https://etcd.io), or set its path in {ManagedEtcdKeys.ProgramKey}.";

    // The first version that supports learners.
    private static readonly Version MinimumVersion = new(3, 4);

    // Earlier 3.5 releases can keep removed members in their database, which reappear in 3.6.
    private static readonly Version MinVersionForUpgradeTo36 = new(3, 5, 26);

    /// <exception cref="StartException">No suitable etcd was found.</exception>
    public static async Task<EtcdProgram> FindAsync(string name)
    {
        var file = FindExecutable(name)
            ?? throw ConfigurationError(
                $"This node uses etcd as its store, but the executable '{name}' was not found. {InstallHint}"
            );
        var (_, said) = await RunAsync(file, ["--version"]);
        if (VersionLineRegex().Match(said) is not { Success: true } line)
            throw ConfigurationError($"{file} does not appear to be etcd: --version printed '{said}'. {InstallHint}");
        var version = Version.Parse(line.Groups["version"].Value);
        return version >= MinimumVersion
            ? new EtcdProgram(file, version)
            : throw ConfigurationError(
                $"{file} is etcd {version.ToString(2)}; Dcron needs {MinimumVersion} or later. {InstallHint}"
            );
    }

    /// <summary>The version that a member reports, without a pre-release suffix.</summary>
    public static Version? ParseVersion(string text) =>
        Version.TryParse(text.Split('-', '+')[0], out var version) ? version : null;

    /// <summary>Removes etcd, Dcron, systemd and proxy variables from the environment. Members connect to each other
    /// directly.</summary>
    public static ProcessStartInfo CreateStartInfo(string file, IEnumerable<string> arguments)
    {
        var call = new ProcessStartInfo(file, arguments) { UseShellExecute = false };
        var excluded = call.Environment.Keys.Where(n =>
            n != "ETCD_UNSUPPORTED_ARCH" && ExcludedVariableRegex().IsMatch(n)
        );
        foreach (var name in excluded.ToList())
            call.Environment.Remove(name);
        return call;
    }

    /// <param name="store">The etcd version of the store to join, or null if unknown.</param>
    /// <exception cref="StartException">The versions are incompatible.</exception>
    public void EnsureCompatible(Version? store)
    {
        if (store is null || (Version.Major == store.Major && Version.Minor - store.Minor is 0 or 1))
            return;
        throw ConfigurationError(
            $"{ExecutablePath} is etcd {Version.ToString(2)}, but the cluster's store runs etcd {store.ToString(2)}: "
                + $"a new member needs that version or the next minor release. Install it from https://etcd.io and set its path in {ManagedEtcdKeys.ProgramKey}."
        );
    }

    /// <param name="oldest">The oldest etcd version among the members, or null if unknown.</param>
    /// <returns>Null if the upgrade is safe.</returns>
    public string? GetUpgradeWarning(Version? oldest) =>
        Version >= new Version(3, 6) && oldest is { Major: 3, Minor: 5 } && oldest < MinVersionForUpgradeTo36
            ? $"{ExecutablePath} is etcd {Version}, but a member was last seen with etcd {oldest}. Upgrade every member to {MinVersionForUpgradeTo36} or a later 3.5 release "
                + "before 3.6, or removed members can reappear and break the quorum."
            : null;

    /// <summary>Restores a snapshot into a new data directory with etcdutl or etcdctl.</summary>
    /// <exception cref="StartException">Neither tool is installed, or the snapshot was rejected.</exception>
    public async Task RestoreSnapshotAsync(string snapshot, IEnumerable<string> arguments)
    {
        // From etcd 3.6, only etcdutl can restore.
        string[] names = ["etcdutl", "etcdctl"];
        var besideEtcd = names.Select(name => Path.Combine(Path.GetDirectoryName(ExecutablePath)!, name));
        var tool = besideEtcd.Concat(names).Select(FindExecutable).FirstOrDefault(f => f is not null)
            ?? throw ConfigurationError(
                "This command requires etcdutl or etcdctl, but neither was found. They ship with etcd (Debian, Ubuntu: 'apt install etcd-client')."
            );
        var (succeeded, said) = await RunAsync(tool, ["snapshot", "restore", snapshot, .. arguments]);
        if (!succeeded)
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"{tool} cannot restore {snapshot}: {said.Split('\n')[^1]}. Try another snapshot."
            );
    }

    private static string? FindExecutable(string name)
    {
        var file = OperatingSystem.IsWindows() && !Path.HasExtension(name) ? name + ".exe" : name;
        var path = Path.GetFileName(name) != name ? "." : Environment.GetEnvironmentVariable("PATH") ?? "";
        var folders = path.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        return folders.Select(folder => Path.GetFullPath(Path.Combine(folder, file))).FirstOrDefault(File.Exists);
    }

    private static async Task<(bool Succeeded, string Said)> RunAsync(string file, string[] arguments)
    {
        var call = CreateStartInfo(file, arguments);
        call.RedirectStandardInput = call.RedirectStandardOutput = call.RedirectStandardError = true;
        try
        {
            using var process = Process.Start(call)!;
            process.StandardInput.Close();
            var output = process.StandardOutput.ReadToEndAsync();
            var said = await Task.WhenAll(output, process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync();
            return (process.ExitCode == 0, string.Concat(said).Trim());
        }
        catch (Win32Exception e)
        {
            var reason = new Win32Exception(e.NativeErrorCode).Message;
            throw ConfigurationError($"Cannot run {file}: {reason}. {InstallHint}");
        }
    }

    private static StartException ConfigurationError(string message) => new(NodeExitCode.ConfigurationError, message);

    [GeneratedRegex(@"etcd Version: (?<version>\d{1,4}\.\d{1,4}(?:\.\d{1,4})?)", RegexOptions.NonBacktracking)]
    private static partial Regex VersionLineRegex();

    [GeneratedRegex("^ETCD|^DCRON_|^NOTIFY_SOCKET$|_PROXY$", RegexOptions.NonBacktracking | RegexOptions.IgnoreCase)]
    private static partial Regex ExcludedVariableRegex();
}
