using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Dcron.Benchmarks;

/// <summary>
/// An nginx on loopback that receives the jobs' requests. Its access log measures lateness independently of the
/// scheduler.
/// </summary>
internal sealed class Receiver : IAsyncDisposable
{
    private const string Body = """
        {"status":"accepted","id":"$request_id","queue":"default","position":17,"estimate":"PT2S","links":{"self":"/tasks/17"}}
        """;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30),
        PollInterval = TimeSpan.FromMilliseconds(100);

    // Longer than nginx's log flush interval.
    private static readonly TimeSpan LogPollInterval = TimeSpan.FromSeconds(2);

    private readonly string directory = Directory.CreateTempSubdirectory("dcron-bench-nginx-").FullName;
    private readonly int port = FreePorts.Next();
    private Process? server;
    private long logOffset;

    public string Url => $"http://127.0.0.1:{port}";

    private string AccessLogPath => $"{directory}/arrivals";

    private string Configuration =>
        $$"""
            daemon off; master_process off; pid {{directory}}/pid; worker_rlimit_nofile 20000;
            events { worker_connections 10000; }
            http {
              client_body_temp_path {{directory}}; proxy_temp_path {{directory}}; fastcgi_temp_path {{directory}}; uwsgi_temp_path {{directory}}; scgi_temp_path {{directory}};
              log_format arrival '$msec $uri';
              access_log {{AccessLogPath}} arrival buffer=256k flush=1s;
              default_type application/json;
              server {
                listen 127.0.0.1:{{port}} backlog=4096;
                location /ok/ { return 200 '{{Body}}'; }
                location /error/ { return 500 '{"error":"the database is unavailable"}'; }
                location /alerts { access_log off; return 200; }
              }
            }
            """;

    /// <exception cref="BenchException">nginx is not installed, or does not start.</exception>
    public async Task StartAsync()
    {
        var program = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin"
            .Split(':')
            .Select(path => Path.Combine(path, "nginx"))
            .FirstOrDefault(File.Exists)
            ?? throw new BenchException("nginx is not installed; run ./build.sh deps");
        await File.WriteAllTextAsync($"{directory}/nginx.conf", Configuration);
        server = Process.Start(
            new ProcessStartInfo(program, ["-c", $"{directory}/nginx.conf", "-e", $"{directory}/errors"])
            {
                UseShellExecute = false,
            }
        )!;

        // nginx writes its PID file once it is listening.
        for (
            var since = TimeProvider.System.GetTimestamp();
            !File.Exists($"{directory}/pid");
            await Task.Delay(PollInterval, TimeProvider.System)
        )
        {
            if (server.HasExited || TimeProvider.System.GetElapsedTime(since) > StartTimeout)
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
            arrivals.Lateness.Count < expected && arrivals.Lateness.Count > before;
            arrivals = ReadArrivals(work, window)
        )
        {
            before = arrivals.Lateness.Count;
            await Task.Delay(LogPollInterval, TimeProvider.System);
        }

        return arrivals;
    }

    /// <summary>Counts the calls that arrived during the window, regardless of their due times.</summary>
    public int CountArrivalsIn(Window window) =>
        Parse(File.ReadLines(AccessLogPath))
            .Count(call => call.Millis >= window.From * 1000 && call.Millis < window.To * 1000);

    /// <summary>Returns the arrivals logged since the previous read.</summary>
    public IEnumerable<Arrival> ReadNewArrivals()
    {
        using var file = File.OpenHandle(AccessLogPath, share: FileShare.ReadWrite);
        var bytes = new byte[RandomAccess.GetLength(file) - logOffset];
        var completeLength = bytes.AsSpan(0, RandomAccess.Read(file, bytes, logOffset)).LastIndexOf((byte)'\n') + 1;
        logOffset += completeLength;
        return Parse(Encoding.ASCII.GetString(bytes, 0, completeLength).Split('\n'));
    }

    public async ValueTask DisposeAsync()
    {
        if (server is not null)
        {
            server.Kill();
            await server.WaitForExitAsync();
            server.Dispose();
        }

        Directory.Delete(directory, recursive: true);
    }

    // A call that is a full period late counts as missing, and as a duplicate for the next due time.
    private Arrivals ReadArrivals(Workload work, Window window)
    {
        var late = new List<double>();
        var seen = new HashSet<(int, long)>();
        var repeats = 0;
        foreach (var call in Parse(File.ReadLines(AccessLogPath)).Where(call => work.ContainsJob(call.Job)))
        {
            var due = work.GetLatestDueTime(call.Job, call.Millis / 1000);
            if (due < window.From || due >= window.To)
                continue;

            if (seen.Add((call.Job, due)))
                late.Add(work.GetLateness(call));
            else
                repeats++;
        }

        late.Sort();
        return new Arrivals(late, repeats, work.CountDueTimesIn(window) - late.Count);
    }

    private static IEnumerable<Arrival> Parse(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            if (line.Split(' ', '/') is [var at, _, _, [_, ..] number])
                yield return new Arrival(
                    int.Parse(number, CultureInfo.InvariantCulture),
                    (long)(decimal.Parse(at, CultureInfo.InvariantCulture) * 1000)
                );
        }
    }
}

internal readonly record struct Arrival(int Job, long Millis);

internal sealed record Arrivals(IReadOnlyList<double> Lateness, int Repeats, long Missing)
{
    /// <summary>A missing call counts as infinitely late.</summary>
    public double Percentile(double part)
    {
        var rank = (int)Math.Ceiling(part * (Lateness.Count + Missing));
        return rank > 0 && rank <= Lateness.Count ? Lateness[rank - 1] : double.PositiveInfinity;
    }
}
