using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Dcron.Testing.Servers;

/// <summary>One etcd process on loopback, with its data in a temporary directory. It can be killed, frozen and
/// restarted.</summary>
public sealed partial class EtcdServer : IAsyncDisposable
{
    private const int SigKill = 9;
    private const int SigCont = 18;
    private const int SigStop = 19;

    private readonly EtcdOptions options;
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("etcd-test-");
    private readonly LastLines log = new(40);
    private readonly int clientPort = FreePorts.Next();
    private readonly int peerPort = FreePorts.Next();
    private Process? process;

    public EtcdServer(string name, EtcdOptions options)
    {
        Name = name;
        this.options = options;
    }

    public string Name { get; }

    public string Endpoint => $"{(options.Tls is null ? "http" : "https")}://127.0.0.1:{clientPort}";

    /// <summary>This member's <c>name=address</c> entry for <c>--initial-cluster</c>.</summary>
    public string Peer => $"{Name}=http://127.0.0.1:{peerPort}";

    /// <summary>Starts a single-member cluster and waits until it is ready.</summary>
    public static async Task<EtcdServer> StartAsync(EtcdOptions? options = null)
    {
        var server = new EtcdServer("m1", options ?? new EtcdOptions());
        server.Launch(server.Peer);
        await server.UntilReadyAsync();
        return server;
    }

    /// <summary>Starts the process, keeping any data from a previous run.</summary>
    public void Launch(string cluster)
    {
        var start = new ProcessStartInfo("etcd")
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        string[] arguments =
        [
            "--name",
            Name,
            "--data-dir",
            Path.Combine(folder.FullName, "data"),
            "--listen-client-urls",
            Endpoint,
            "--advertise-client-urls",
            Endpoint,
            "--listen-peer-urls",
            $"http://127.0.0.1:{peerPort}",
            "--initial-advertise-peer-urls",
            $"http://127.0.0.1:{peerPort}",
            "--initial-cluster",
            cluster,
            "--initial-cluster-state",
            "new",
            "--initial-cluster-token",
            "test",
            .. options.QuotaBytes is { } quota ? [$"--quota-backend-bytes={quota}"] : (string[])[],
            .. options.Tls is { } tls
                ? ["--cert-file", tls.ServerCertificate, "--key-file", tls.ServerKey]
                : (string[])[],
            .. options.Arguments,
        ];
        foreach (var argument in arguments)
            start.ArgumentList.Add(argument);
        process = Process.Start(start) ?? throw new InvalidOperationException("etcd did not start.");
        process.OutputDataReceived += (_, line) => log.Add(line.Data);
        process.ErrorDataReceived += (_, line) => log.Add(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    /// <summary>Waits until a read succeeds, which requires a leader.</summary>
    public async Task UntilReadyAsync()
    {
        using var probe = new Probe(Endpoint, options.Tls);
        using var timeout = new CancellationTokenSource(Until.Patience, TimeProvider.System);
        while (!await probe.IsServingAsync(timeout.Token))
        {
            if (process!.HasExited || timeout.IsCancellationRequested)
                throw new InvalidOperationException($"etcd {Name} does not serve:\n{log}");
        }
    }

    /// <summary>Sends SIGKILL and waits for the exit.</summary>
    public async Task KillAsync()
    {
        Signal(SigKill);
        await process!.WaitForExitAsync();
    }

    /// <summary>Sends SIGSTOP, so connections stay open but get no response.</summary>
    public void Freeze()
    {
        Signal(SigStop);
        // On a busy machine, some threads keep running briefly and may still respond.
        SpinWait.SpinUntil(IsStopped);
    }

    /// <summary>Sends SIGCONT.</summary>
    public void Thaw() => Signal(SigCont);

    public async ValueTask DisposeAsync()
    {
        if (process is { HasExited: false })
            await KillAsync();
        process?.Dispose();
        folder.Delete(recursive: true);
    }

    // In a thread's stat file, the state follows the name, which is in parentheses.
    private bool IsStopped()
    {
        try
        {
            return Directory
                .GetDirectories($"/proc/{process!.Id}/task")
                .All(thread => File.ReadAllText(Path.Combine(thread, "stat")).Split(") ")[^1][0] == 'T');
        }
        catch (IOException)
        {
            return false; // A thread has just exited.
        }
    }

    private void Signal(int signal)
    {
        if (Kill(process!.Id, signal) != 0)
            throw new Win32Exception();
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Kill(int process, int signal);
}
