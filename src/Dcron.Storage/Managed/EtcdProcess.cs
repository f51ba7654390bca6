using System.Net;
using System.Net.Sockets;
using Dcron.Runners.Sidecars;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;

namespace Dcron.Storage.Managed;

/// <summary>Starts, adopts and stops this node's etcd process, and reads its log. A process that was started with
/// another CA cannot be adopted.</summary>
public sealed class EtcdProcess(StorageOptions config, EtcdProgram program, string caSubjectName)
{
    private const int MaxLogBytes = 8 * 1024 * 1024;

    // The grace period is short, because a stopping leader waits to transfer leadership, which hangs if all members
    // stop together. Killing etcd is safe, because acknowledged writes are already on disk.
    private static readonly TimeSpan StopGracePeriod = TimeSpan.FromSeconds(3);

    private readonly ManagedEtcdSettings settings = ManagedEtcdSettings.From(config);
    private SidecarProcess? sidecarProcess;
    private long logStartOffset;

    public int? Pid => sidecarProcess is { IsAlive: true } ? sidecarProcess.Pid : null;

    private StoreFolder Folder => settings.Folder;

    /// <exception cref="StartException">A port is unavailable. The message names the setting to change.</exception>
    public static void EnsurePortsAvailable(StorageOptions config)
    {
        var settings = ManagedEtcdSettings.From(config);
        var address = PortCheck.ResolveRemotingAddress(config.RemotingHost);
        try
        {
            const string hostKey = "akka.remote.dot-netty.tcp.hostname";
            var client = new IPEndPoint(address, settings.ClientPort);
            PortCheck.EnsureBindable(client, "etcd client", ManagedEtcdKeys.ClientPortKey, hostKey);
            var peer = new IPEndPoint(address, settings.PeerPort);
            PortCheck.EnsureBindable(peer, "etcd peer", ManagedEtcdKeys.PeerPortKey, hostKey);
        }
        catch (StartException e)
            when (e.InnerException is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse })
        {
            throw new StartException(
                e.ExitCode,
                $"{e.Message} If an unused etcd service from a system package holds the port, run 'systemctl disable --now etcd'.",
                e
            );
        }
    }

    /// <summary>Stops an etcd process that a crashed dcrond left running.</summary>
    public static Task StopOrphanAsync(StoreFolder folder) =>
        SidecarProcess.Find(folder.PidFile)?.StopAsync(StopGracePeriod, TimeProvider.System) ?? Task.CompletedTask;

    /// <summary>Adopts the etcd process of a crashed dcrond if its arguments are still current. Otherwise stops
    /// it.</summary>
    public async Task<bool> AdoptAsync()
    {
        sidecarProcess = SidecarProcess.Find(Folder.PidFile);
        var fingerprint = GetLaunchFingerprint(BuildArguments(Folder.EtcdDataDirectory));
        if (sidecarProcess?.ConfigurationFingerprint == fingerprint && Folder.HasEtcdData)
            return true;
        await StopAsync();
        return false;
    }

    /// <param name="extraArguments">Bootstrap arguments, for when the data directory does not identify the
    /// cluster.</param>
    public void Start(string data, params string[] extraArguments)
    {
        var arguments = BuildArguments(data);
        var call = EtcdProgram.CreateStartInfo(program.ExecutablePath, [.. arguments, .. extraArguments]);
        call.WorkingDirectory = Folder.Root;
        logStartOffset = File.Exists(Folder.LogFile) ? new FileInfo(Folder.LogFile).Length : 0;
        sidecarProcess = SidecarProcess.Start(call, Folder.LogFile, Folder.PidFile, GetLaunchFingerprint(arguments));
    }

    public Task StopAsync() => sidecarProcess?.StopAsync(StopGracePeriod, TimeProvider.System) ?? Task.CompletedTask;

    public string ReadExitReason()
    {
        using var file = OpenLog();
        file.Position = Math.Min(logStartOffset, file.Length);
        using var reader = new StreamReader(file);
        string[] signs =
        [
            "\"level\":\"fatal\"",
            "panic: ",
            "fatal error: ",
            "permanently removed",
            "flag provided but",
        ];
        var lines = reader.ReadToEnd().Split('\n');
        var line = lines.FirstOrDefault(l => signs.Any(s => l.Contains(s, StringComparison.Ordinal)));
        if (line is null)
            return "no reason given";
        try
        {
            using var entry = JsonDocument.Parse(line);
            var fields = entry.RootElement.EnumerateObject().Where(p => p.Name is "msg" or "error");
            return string.Join(": ", fields.Select(p => p.Value));
        }
        catch (JsonException)
        {
            return line;
        }
    }

    /// <summary>etcd 3.4 cannot rotate its log. It opens the file for appending, so truncation is safe.</summary>
    public void RotateLog()
    {
        using var file = OpenLog();
        if (file.Length < MaxLogBytes)
            return;
        using (var before = StoreFolder.CreatePrivateFile(Folder.LogFile + ".1"))
            file.CopyTo(before);
        file.SetLength(logStartOffset = 0);
    }

    private FileStream OpenLog() =>
        new(Folder.LogFile, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);

    private string GetLaunchFingerprint(string[] arguments) =>
        string.Join(' ', [caSubjectName, program.ExecutablePath, .. arguments]);

    private string[] BuildArguments(string data)
    {
        var bound = PortCheck.ResolveRemotingAddress(config.RemotingHost).ToString();
        return
        [
            $"--name={config.NodeName}",
            $"--data-dir={data}",
            $"--listen-client-urls={ManagedEtcdSettings.FormatUrl(bound, settings.ClientPort)}",
            $"--advertise-client-urls={settings.ClientUrl}",
            $"--listen-peer-urls={ManagedEtcdSettings.FormatUrl(bound, settings.PeerPort)}",
            $"--initial-advertise-peer-urls={settings.PeerUrl}",
            "--client-cert-auth",
            $"--trusted-ca-file={Folder.TrustedCaFile}",
            $"--cert-file={Folder.MemberCertificateFile}",
            $"--key-file={Folder.MemberCertificateFile}",
            "--peer-client-cert-auth",
            $"--peer-trusted-ca-file={Folder.TrustedCaFile}",
            $"--peer-cert-file={Folder.MemberCertificateFile}",
            $"--peer-key-file={Folder.MemberCertificateFile}",
            // Behind NAT or on a multi-homed host, a peer's source address differs from the one in its certificate.
            $"--{(program.Version < new Version(3, 6) ? "experimental-" : "")}peer-skip-client-san-verification",
            // Prevents a member that returns from a partition from forcing an election.
            "--pre-vote",
            // Limits the writes held in memory, which include job output. etcd 3.4 and 3.5 default to ten times as
            // many.
            "--snapshot-count=10000",
            $"--quota-backend-bytes={config.Etcd!.Settings.Quota}",
            "--enable-grpc-gateway=false",
            "--logger=zap",
            $"--log-outputs={(OperatingSystem.IsWindows() ? Path.GetFileName(Folder.LogFile) : "stderr")}",
        ];
    }
}
