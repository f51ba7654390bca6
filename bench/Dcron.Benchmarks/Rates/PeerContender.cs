using System.Diagnostics;
using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>Another scheduler, in a process of bench/Dcron.Peers, which answers a line with a line.</summary>
internal sealed class PeerContender(string name, bool durable) : IContender
{
    // They arm nothing ahead: once their code is compiled, a further step shows at once.
    private static readonly TimeSpan WhenWarm = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private PostgresProcess? postgres;
    private Process? process;
    private bool isWarm;

    private Spent ByServer => postgres is null ? default : Spent.ByFamily(postgres.ProcessId);

    public async Task StartAsync()
    {
        var program = NodeUnderTest.Executable("Dcron.Peers.dll");
        if (!File.Exists(program)) throw new BenchException($"{program} is not there: ./build.sh bench peers builds it");
        postgres = durable ? await PostgresProcess.StartAsync() : null;
        process = Process.Start(new ProcessStartInfo("dotnet", [program, name])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["PEER_DATABASE"] = postgres?.ConnectionString },
        });
    }

    public async Task<Load> MeasureAsync(int jobs, Timing timing)
    {
        await AskAsync($"jobs {jobs}");
        var window = (isWarm && timing.Settle > WhenWarm ? timing with { Settle = WhenWarm } : timing).NextWindow();
        var fires = jobs * (long)timing.Seconds;
        isWarm = true;

        await window.BeginsAsync();
        var (own, server) = (Spent.By(process!.Id), ByServer);
        await window.EndsAsync();
        (own, server) = (Spent.By(process.Id).Since(own, fires), ByServer.Since(server, fires));
        var resident = Measures.ResidentMiB(process.Id);

        await Task.Delay(TimeSpan.FromMilliseconds(Load.InTimeMillis), TimeProvider.System);
        var late = (await AskAsync($"late {window.From} {window.To}")).Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(millis => double.Parse(millis, CultureInfo.InvariantCulture)).Order().ToList();
        return new Load(new Runs(late.Count, At(0.5), At(0.99), At(1)), late.Count(ms => ms < Load.InTimeMillis) >= fires * 0.99, own, server, resident);

        double At(double part) => late.Count == 0 ? double.PositiveInfinity : Measures.Percentile(late, part);
    }

    public async ValueTask DisposeAsync()
    {
        if (process is not null)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        if (postgres is not null) await postgres.DisposeAsync();
    }

    private async Task<string> AskAsync(string line)
    {
        using var deadline = new CancellationTokenSource(Patience, TimeProvider.System);
        await process!.StandardInput.WriteLineAsync(line);
        return await process.StandardOutput.ReadLineAsync(deadline.Token) ?? throw new BenchException($"{name} ended when it was told '{line}'");
    }
}
