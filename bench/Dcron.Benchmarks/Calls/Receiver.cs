using System.Diagnostics;
using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>An nginx on loopback that answers the calls. Its access log judges how late they were, whatever the scheduler believes.</summary>
internal sealed class Receiver : IAsyncDisposable
{
    private const string Body = """
        {"status":"accepted","id":"$request_id","queue":"default","position":17,"estimate":"PT2S","links":{"self":"/tasks/17"}}
        """;

    private static readonly TimeSpan StartWithin = TimeSpan.FromSeconds(30), Step = TimeSpan.FromMilliseconds(100);

    // Longer than nginx buffers its log.
    private static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(2);

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-bench-nginx-").FullName;
    private readonly int port = FreePorts.Next();
    private Process? server;

    public string Url => $"http://127.0.0.1:{port}";

    private string Configuration => $$"""
        daemon off; master_process off; pid {{folder}}/pid; worker_rlimit_nofile 20000;
        events { worker_connections 10000; }
        http {
          client_body_temp_path {{folder}}; proxy_temp_path {{folder}}; fastcgi_temp_path {{folder}}; uwsgi_temp_path {{folder}}; scgi_temp_path {{folder}};
          log_format arrival '$msec $uri';
          access_log {{folder}}/arrivals arrival buffer=256k flush=1s;
          default_type application/json;
          server {
            listen 127.0.0.1:{{port}} backlog=4096;
            location /ok/ { return 200 '{{Body}}'; }
            location /error/ { return 500 '{"error":"the database is unavailable"}'; }
            location /alerts { access_log off; return 200; }
          }
        }
        """;

    /// <exception cref="BenchException">It is not installed, or does not start.</exception>
    public async Task StartAsync()
    {
        var program = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin".Split(':').Select(path => Path.Combine(path, "nginx"))
            .FirstOrDefault(File.Exists) ?? throw new BenchException("nginx is not installed; run ./build.sh deps");
        await File.WriteAllTextAsync($"{folder}/nginx.conf", Configuration);
        server = Process.Start(new ProcessStartInfo(program, ["-c", $"{folder}/nginx.conf", "-e", $"{folder}/errors"]) { UseShellExecute = false })!;

        // It writes that file when it listens.
        for (var since = TimeProvider.System.GetTimestamp(); !File.Exists($"{folder}/pid"); await Task.Delay(Step, TimeProvider.System))
        {
            if (server.HasExited || TimeProvider.System.GetElapsedTime(since) > StartWithin)
                throw new BenchException($"nginx did not start: {await File.ReadAllTextAsync($"{folder}/errors")}");
        }
    }

    /// <summary>Waits until all calls that were due in the window have arrived, or no more do.</summary>
    public async Task<Arrivals> ReadAsync(Workload work, Window window)
    {
        var (expected, arrivals) = (work.CountIn(window), new Arrivals([], 0));
        for (var before = -1; arrivals.Lateness.Count < expected && arrivals.Lateness.Count > before; arrivals = Read(work, window))
        {
            before = arrivals.Lateness.Count;
            await Task.Delay(LookAgain, TimeProvider.System);
        }

        return arrivals;
    }

    public async ValueTask DisposeAsync()
    {
        if (server is not null)
        {
            server.Kill();
            await server.WaitForExitAsync();
            server.Dispose();
        }

        Directory.Delete(folder, recursive: true);
    }

    // A call does not name its due time, so one that is a whole period late counts as missing, and as a repeat of the next.
    private Arrivals Read(Workload work, Window window)
    {
        var (late, seen, repeats) = (new List<double>(), new HashSet<(int, long)>(), 0);
        foreach (var line in File.ReadLines($"{folder}/arrivals"))
        {
            if (line.Split(' ', '/') is not [var at, _, _, [_, ..] number]) continue;

            var (millis, job) = ((long)(decimal.Parse(at, CultureInfo.InvariantCulture) * 1000), int.Parse(number, CultureInfo.InvariantCulture));
            var due = work.DueOf(job, millis / 1000);
            if (due < window.From || due >= window.To) continue;

            if (seen.Add((job, due))) late.Add(millis - (due * 1000));
            else repeats++;
        }

        late.Sort();
        return new Arrivals(late, repeats);
    }
}

/// <param name="Lateness">In milliseconds, ascending.</param>
/// <param name="Repeats">Further calls for a due time.</param>
internal sealed record Arrivals(IReadOnlyList<double> Lateness, int Repeats)
{
    public double Percentile(double part) => Lateness.Count == 0 ? double.PositiveInfinity : Measures.Percentile(Lateness, part);
}
