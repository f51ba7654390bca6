using System.Diagnostics;
using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>A third-party scheduler in a child process, from bench/Dcron.Peers. It replies to each command with one
/// line.</summary>
/// <param name="kind">The argument of Dcron.Peers, or <see cref="Graphile"/>.</param>
internal sealed class PeerContender(string name, string kind, bool usesPostgres) : IContender
{
    public const string Graphile = "graphile";

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(20);

    // Peers do not arm attempts ahead, so once the JIT is warm a step needs little warm-up.
    private static readonly TimeSpan WarmUpForLaterSteps = TimeSpan.FromSeconds(3);

    private PostgresProcess? postgres;
    private Process? process;
    private bool isWarmedUp;

    public string Name => name;

    public int ProcessId =>
        process is { HasExited: false } ? process.Id : throw new BenchException($"{name} has ended");

    public ProcessResourceUsage StoreServerUsage =>
        postgres is null ? default : ProcessResourceUsage.ForProcessAndChildren(postgres.ProcessId);

    /// <summary>The time allowed for loading the jobs: three of the workload's periods, plus startup time.</summary>
    public static TimeSpan GetLoadTimeout(Workload work) => TimeSpan.FromSeconds((3 * work.PeriodSeconds) + 20);

    public async Task StartAsync(string? receiverUrl = null)
    {
        var host = DcronBuild.Current.FindProgram("Dcron.Peers.dll");
        if (!File.Exists(host))
            throw new BenchException($"{host} is not there: ./build.sh bench peers builds it");

        var (runtime, program) = kind == Graphile ? ("node", await InstallGraphileAsync(host)) : ("dotnet", host);
        postgres = usesPostgres ? await PostgresProcess.StartAsync() : null;
        process = Process.Start(
            new ProcessStartInfo(runtime, [program, kind])
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                Environment = { ["PEER_DATABASE"] = postgres?.ConnectionString },
            }
        );
    }

    public async Task<bool> AddHttpJobsAsync(Workload work, string receiverUrl)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllLinesAsync(
                file,
                work.JobNumbers.Select(job => $"{work.GetDueSecond(job)} {receiverUrl}{work.GetUrlPath(job)}")
            );
            return await TrySendCommandAsync($"calls {work.PeriodSeconds} {file}", GetLoadTimeout(work)) is not null;
        }
        finally
        {
            File.Delete(file);
        }
    }

    public async Task<Window> AddNoopJobsAsync(int jobs, Timing timing)
    {
        await SendCommandAsync($"jobs {jobs}");
        if (isWarmedUp && timing.WarmUpTime > WarmUpForLaterSteps)
            timing = timing with { WarmUpTime = WarmUpForLaterSteps };
        isWarmedUp = true;
        return timing.CreateNextWindow();
    }

    public async Task<(Runs Runs, bool SustainedLoad)> WaitForNoopRunsAsync(Window window, int jobs)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(LoadResult.MaxLatenessMillis), TimeProvider.System);
        var late = (await SendCommandAsync($"late {window.StartUnixSeconds} {window.EndUnixSeconds}"))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(millis => double.Parse(millis, CultureInfo.InvariantCulture))
            .Order()
            .ToList();
        return (
            new Runs(late.Count, LatenessPercentile(0.5), LatenessPercentile(0.99), LatenessPercentile(1)),
            late.Count(ms => ms < LoadResult.MaxLatenessMillis) >= 0.99 * jobs * window.DurationSeconds
        );

        double LatenessPercentile(double part) =>
            late.Count == 0 ? double.PositiveInfinity : ProcessStats.Percentile(late, part);
    }

    public Task<Metrics?> ScrapeMetricsAsync() => Task.FromResult<Metrics?>(null);

    public async ValueTask DisposeAsync()
    {
        if (process is not null)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        if (postgres is not null)
            await postgres.DisposeAsync();
    }

    // Returns the path of the script that runs it.
    private static async Task<string> InstallGraphileAsync(string host)
    {
        var folder = Path.Combine(Path.GetDirectoryName(host)!, "graphile");
        using var npm = Process.Start("env", ["npm", "install", "--silent", "--prefix", folder]);
        await npm.WaitForExitAsync();
        return npm.ExitCode == 0
            ? Path.Combine(folder, "graphile.mjs")
            : throw new BenchException(
                $"npm could not install Graphile Worker in {folder}; it needs Node.js 26 or later"
            );
    }

    private async Task<string> SendCommandAsync(string line) =>
        await TrySendCommandAsync(line, ReplyTimeout)
        ?? throw new BenchException(
            $"{name} did not answer the command '{line}' within {ReplyTimeout.TotalMinutes} minutes"
        );

    // Returns null on timeout. The process must not be sent another command after that.
    private async Task<string?> TrySendCommandAsync(string line, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout, TimeProvider.System);
        await process!.StandardInput.WriteLineAsync(line);
        try
        {
            return await process.StandardOutput.ReadLineAsync(deadline.Token)
                ?? throw new BenchException($"{name} exited during the command '{line}'");
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
