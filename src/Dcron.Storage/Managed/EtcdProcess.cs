using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Dcron.Runners.Platform;
using Dcron.Runners.Sidecars;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;

namespace Dcron.Storage.Managed;

/// <summary>The process of this node's member: how it is called, and what it said last.</summary>
/// <param name="authority">Its name. A process that was started under another one is of no use.</param>
public sealed class EtcdProcess(StorageOptions config, EtcdProgram program, string authority)
{
    private const int LongestLog = 8 * 1024 * 1024;

    // A leader hands over first, and waits for that in vain where all stop together. What it has answered is on the disk anyway.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    private readonly ManagedEtcdSettings settings = ManagedEtcdSettings.Of(config);
    private SidecarProcess? running;
    private long logBefore;

    public int? Pid => running is { IsAlive: true } ? running.Pid : null;

    private StoreFolder Folder => settings.Folder;

    /// <exception cref="StartException">With the key to change.</exception>
    public static void CheckPorts(StorageOptions config)
    {
        var (settings, address) = (ManagedEtcdSettings.Of(config), PortCheck.RemotingAddress(config.RemotingHost));
        try
        {
            const string hostKey = "akka.remote.dot-netty.tcp.hostname";
            PortCheck.Try(new IPEndPoint(address, settings.ClientPort), "etcd client", ManagedEtcdKeys.ClientPortKey, hostKey);
            PortCheck.Try(new IPEndPoint(address, settings.PeerPort), "etcd peer", ManagedEtcdKeys.PeerPortKey, hostKey);
        }
        catch (StartException e) when (e.InnerException is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse })
        {
            throw new StartException(e.Code,
                $"{e.Message} If an unused etcd service from a system package holds the port, run 'systemctl disable --now etcd'.", e);
        }
    }

    /// <summary>Ends what a crashed dcrond has left.</summary>
    public static Task StopLeftAsync(StoreFolder folder) => SidecarProcess.Find(folder.Pid)?.StopAsync(Grace, TimeProvider.System) ?? Task.CompletedTask;

    /// <summary>Takes over what a crashed dcrond has left, if it runs as it would be started now; else ends it.</summary>
    public async Task<bool> AdoptAsync()
    {
        running = SidecarProcess.Find(Folder.Pid);
        if (running?.Mark == Mark(Arguments(Folder.Data)) && Folder.HasData) return true;
        await StopAsync();
        return false;
    }

    /// <param name="more">How it finds its cluster, where its data does not say so.</param>
    public void Start(string data, params string[] more)
    {
        var arguments = Arguments(data);
        var call = EtcdProgram.Call(program.File, [.. arguments, .. more]);
        call.WorkingDirectory = Folder.Root;
        logBefore = File.Exists(Folder.Log) ? new FileInfo(Folder.Log).Length : 0;
        running = SidecarProcess.Start(call, Folder.Log, Folder.Pid, Mark(arguments));
    }

    public Task StopAsync() => running?.StopAsync(Grace, TimeProvider.System) ?? Task.CompletedTask;

    /// <summary>Why it has ended, as far as its log tells.</summary>
    public string LastWords()
    {
        using var file = OpenLog();
        file.Position = Math.Min(logBefore, file.Length);
        using var reader = new StreamReader(file);
        string[] signs = ["\"level\":\"fatal\"", "panic: ", "fatal error: ", "permanently removed", "flag provided but"];
        var line = reader.ReadToEnd().Split('\n').FirstOrDefault(l => signs.Any(s => l.Contains(s, StringComparison.Ordinal)));
        if (line is null) return "no reason given";
        try
        {
            using var entry = JsonDocument.Parse(line);
            return string.Join(": ", entry.RootElement.EnumerateObject().Where(p => p.Name is "msg" or "error").Select(p => p.Value));
        }
        catch (JsonException)
        {
            return line;
        }
    }

    /// <summary>etcd 3.4 cannot do that by itself. It appends, so the file may be emptied under it.</summary>
    public void RotateLog()
    {
        using var file = OpenLog();
        if (file.Length < LongestLog) return;
        using (var before = StoreFolder.CreateFile(Folder.Log + ".1")) file.CopyTo(before);
        file.SetLength(logBefore = 0);
    }

    private FileStream OpenLog() => new(Folder.Log, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);

    private string Mark(string[] arguments) => string.Join(' ', [authority, program.File, .. arguments]);

    private string[] Arguments(string data)
    {
        var bound = PortCheck.RemotingAddress(config.RemotingHost).ToString();
        return
        [
            $"--name={config.Name}", $"--data-dir={data}",
            $"--listen-client-urls={ManagedEtcdSettings.Url(bound, settings.ClientPort)}", $"--advertise-client-urls={settings.ClientUrl}",
            $"--listen-peer-urls={ManagedEtcdSettings.Url(bound, settings.PeerPort)}", $"--initial-advertise-peer-urls={settings.PeerUrl}",
            "--client-cert-auth", $"--trusted-ca-file={Folder.Trusted}", $"--cert-file={Folder.Certificate}", $"--key-file={Folder.Certificate}",
            "--peer-client-cert-auth", $"--peer-trusted-ca-file={Folder.Trusted}",
            $"--peer-cert-file={Folder.Certificate}", $"--peer-key-file={Folder.Certificate}",
            // Behind NAT, or with several addresses, a member calls from another one than its certificate names.
            $"--{(program.Version < new Version(3, 6) ? "experimental-" : "")}peer-skip-client-san-verification",
            // A member that was cut off does not depose the leader when it is back.
            "--pre-vote",
            // So many writes stay in memory; 3.4 and 3.5 would keep ten times as many, outputs among them.
            "--snapshot-count=10000",
            $"--quota-backend-bytes={config.Etcd!.Settings.Quota}", "--enable-grpc-gateway=false",
            "--logger=zap", $"--log-outputs={(OperatingSystem.IsWindows() ? Path.GetFileName(Folder.Log) : "stderr")}",
        ];
    }
}
