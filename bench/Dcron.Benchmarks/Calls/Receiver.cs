using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Dcron.Benchmarks;

/// <summary>An nginx on loopback that receives the jobs' requests, and delays each response as its URL says. Its access
/// log measures lateness independently of the scheduler.</summary>
internal sealed class Receiver : IAsyncDisposable
{
    private const string ResponseBody = """
        {"status":"accepted","id":"$request_id","queue":"default","position":17,"estimate":"PT2S","links":{"self":"/tasks/17"}}
        """;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30),
        StartPollInterval = TimeSpan.FromMilliseconds(100);

    // Longer than nginx's log flush interval.
    private static readonly TimeSpan LogFlushTime = TimeSpan.FromSeconds(1.5);

    private readonly string directory = Directory.CreateTempSubdirectory("dcron-bench-nginx-").FullName;
    private readonly int port = FreePorts.Next();
    private Process? nginxProcess;
    private long logOffset;

    public string Url => $"http://127.0.0.1:{port}";

    private string AccessLogPath => $"{directory}/arrivals";

    private string NginxConfiguration =>
        $$"""
            load_module modules/ngx_http_echo_module.so;
            daemon off; master_process off; pid {{directory}}/pid; worker_rlimit_nofile 20000;
            events { worker_connections 10000; }
            http {
              client_body_temp_path {{directory}}; proxy_temp_path {{directory}}; fastcgi_temp_path {{directory}}; uwsgi_temp_path {{directory}}; scgi_temp_path {{directory}};
              log_format arrival '$msec $request_time $uri';
              access_log {{AccessLogPath}} arrival buffer=256k flush=1s;
              default_type application/json;
              server {
                listen 127.0.0.1:{{port}} backlog=4096;
                location /ok/ { echo_sleep $arg_wait; echo_exec @ok; }
                location /error/ { echo_sleep $arg_wait; echo_exec @error; }
                location @ok { return 200 '{{ResponseBody}}'; }
                location @error { return 500 '{"error":"the database is unavailable"}'; }
                location /alerts { access_log off; return 200; }
              }
            }
            """;

    /// <exception cref="BenchException">nginx or its echo module is not installed, or nginx does not
    /// start.</exception>
    public async Task StartAsync()
    {
        var program = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin"
            .Split(':')
            .Select(path => Path.Combine(path, "nginx"))
            .FirstOrDefault(File.Exists)
            ?? throw new BenchException("nginx is not installed; run ./build.sh deps");
        await File.WriteAllTextAsync($"{directory}/nginx.conf", NginxConfiguration);
        nginxProcess = Process.Start(
            new ProcessStartInfo(program, ["-c", $"{directory}/nginx.conf", "-e", $"{directory}/errors"])
            {
                UseShellExecute = false,
            }
        )!;

        // nginx writes its PID file once it is listening.
        for (
            var since = TimeProvider.System.GetTimestamp();
            !File.Exists($"{directory}/pid");
            await Task.Delay(StartPollInterval, TimeProvider.System)
        )
        {
            if (nginxProcess.HasExited || TimeProvider.System.GetElapsedTime(since) > StartTimeout)
                throw new BenchException($"nginx did not start: {await File.ReadAllTextAsync($"{directory}/errors")}");
        }
    }

    /// <summary>Waits until all calls due in the window have arrived, or until calls stop arriving.</summary>
    public async Task<Arrivals> WaitForArrivalsAsync(Workload work, Window window)
    {
        var expected = work.CountDueTimesIn(window);
        var arrivals = new Arrivals([], 0, 0);
        for (
            var before = -1;
            arrivals.SortedLatenessMillis.Count < expected && arrivals.SortedLatenessMillis.Count > before;
            arrivals = ReadArrivals(work, window)
        )
        {
            before = arrivals.SortedLatenessMillis.Count;
            // A call is logged only after its response.
            await Task.Delay(TimeSpan.FromMilliseconds(work.MaxResponseMillis) + LogFlushTime, TimeProvider.System);
        }

        return arrivals;
    }

    /// <summary>Counts the calls that arrived during the window, regardless of their due times.</summary>
    public int CountArrivalsIn(Window window) =>
        ParseAccessLog(File.ReadLines(AccessLogPath))
            .Count(call =>
                call.ArrivalUnixMillis >= window.StartUnixSeconds * 1000
                && call.ArrivalUnixMillis < window.EndUnixSeconds * 1000
            );

    /// <summary>Returns the arrivals logged since the previous read.</summary>
    public IEnumerable<Arrival> ReadNewArrivals()
    {
        using var file = File.OpenHandle(AccessLogPath, share: FileShare.ReadWrite);
        var bytes = new byte[RandomAccess.GetLength(file) - logOffset];
        var completeLength = bytes.AsSpan(0, RandomAccess.Read(file, bytes, logOffset)).LastIndexOf((byte)'\n') + 1;
        logOffset += completeLength;
        return ParseAccessLog(Encoding.ASCII.GetString(bytes, 0, completeLength).Split('\n'));
    }

    public async ValueTask DisposeAsync()
    {
        if (nginxProcess is not null)
        {
            nginxProcess.Kill();
            await nginxProcess.WaitForExitAsync();
            nginxProcess.Dispose();
        }

        Directory.Delete(directory, recursive: true);
    }

    // A call that is a full period late counts as missing, and as a duplicate for the next due time.
    private Arrivals ReadArrivals(Workload work, Window window)
    {
        var late = new List<double>();
        var seen = new HashSet<(int, long)>();
        var repeats = 0;
        foreach (
            var call in ParseAccessLog(File.ReadLines(AccessLogPath)).Where(call => work.ContainsJob(call.JobNumber))
        )
        {
            var due = work.GetLatestDueTime(call.JobNumber, call.ArrivalUnixMillis / 1000);
            if (due < window.StartUnixSeconds || due >= window.EndUnixSeconds)
                continue;

            if (seen.Add((call.JobNumber, due)))
                late.Add(work.GetLateness(call));
            else
                repeats++;
        }

        late.Sort();
        return new Arrivals(late, repeats, work.CountDueTimesIn(window) - late.Count);
    }

    private static IEnumerable<Arrival> ParseAccessLog(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            if (line.Split(' ', '/') is [var respondedAt, var duration, _, _, [_, ..] number])
                yield return new Arrival(
                    int.Parse(number, CultureInfo.InvariantCulture),
                    ParseMillis(respondedAt) - ParseMillis(duration)
                );
        }

        static long ParseMillis(string seconds) => (long)(decimal.Parse(seconds, CultureInfo.InvariantCulture) * 1000);
    }
}

internal readonly record struct Arrival(int JobNumber, long ArrivalUnixMillis);

internal sealed record Arrivals(IReadOnlyList<double> SortedLatenessMillis, int DuplicateCount, long MissingCount)
{
    /// <summary>A missing call counts as infinitely late.</summary>
    public double GetLatenessPercentile(double part)
    {
        var rank = (int)Math.Ceiling(part * (SortedLatenessMillis.Count + MissingCount));
        return rank > 0 && rank <= SortedLatenessMillis.Count
            ? SortedLatenessMillis[rank - 1]
            : double.PositiveInfinity;
    }
}
