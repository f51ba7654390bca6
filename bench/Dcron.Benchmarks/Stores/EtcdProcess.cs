using System.Diagnostics;
using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;

namespace Dcron.Benchmarks;

/// <summary>An etcd server on loopback, with its data in a temporary directory.</summary>
internal sealed class EtcdProcess : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly string directory = Directory.CreateTempSubdirectory("dcron-bench-etcd-").FullName;
    private readonly GrpcChannel channel;
    private readonly Process process;

    private EtcdProcess(int[] ports, string[] more)
    {
        Endpoint = $"http://127.0.0.1:{ports[0]}";
        var peer = $"http://127.0.0.1:{ports[1]}";
        channel = GrpcChannel.ForAddress(Endpoint);
        string[] arguments =
        [
            "--name",
            "bench",
            "--data-dir",
            Path.Combine(directory, "data"),
            "--listen-client-urls",
            Endpoint,
            "--advertise-client-urls",
            Endpoint,
            "--listen-peer-urls",
            peer,
            "--initial-advertise-peer-urls",
            peer,
            "--initial-cluster",
            $"bench={peer}",
            .. more,
        ];
        process = Process.Start(
            new ProcessStartInfo("etcd", arguments)
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                UseShellExecute = false,
            }
        ) ?? throw new BenchException("etcd did not start.");
        // Discard the output, or etcd would block on a full pipe.
        process.OutputDataReceived += (_, _) => { };
        process.ErrorDataReceived += (_, _) => { };
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public string Endpoint { get; }

    public int ProcessId => process.Id;

    /// <param name="more">Additional etcd arguments.</param>
    /// <exception cref="BenchException">etcd is not installed, or does not become ready.</exception>
    public static async Task<EtcdProcess> StartAsync(params string[] more)
    {
        EtcdProcess etcd;
        try
        {
            etcd = new EtcdProcess(FreePorts.Next(2), more);
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new BenchException($"etcd cannot be started ({e.Message}): ./build.sh deps installs it");
        }

        var since = TimeProvider.System.GetTimestamp();
        while (!await etcd.IsReadyAsync())
        {
            if (etcd.process.HasExited || TimeProvider.System.GetElapsedTime(since) > StartTimeout)
                throw new BenchException("etcd does not serve");
            await Task.Delay(PollInterval, TimeProvider.System);
        }

        return etcd;
    }

    /// <summary>Returns the total and the used size of the database file, in MiB.</summary>
    public async Task<(double Size, double InUse)> GetDatabaseSizeAsync()
    {
        var status = await new Maintenance.MaintenanceClient(channel).StatusAsync(new StatusRequest());
        return (status.DbSize / 1048576.0, status.DbSizeInUse / 1048576.0);
    }

    public async ValueTask DisposeAsync()
    {
        channel.Dispose();
        if (!process.HasExited)
            process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
        Directory.Delete(directory, recursive: true);
    }

    private async Task<bool> IsReadyAsync()
    {
        try
        {
            await new KV.KVClient(channel).RangeAsync(
                new RangeRequest { Key = Google.Protobuf.ByteString.CopyFromUtf8("x") }
            );
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
