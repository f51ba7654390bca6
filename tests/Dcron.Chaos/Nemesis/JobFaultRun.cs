using System.Net;
using System.Text.Json;
using Dcron.Chaos.Checker;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Nemesis;

/// <summary>Runs one of the <see cref="JobFaults"/> on one executor: creates its jobs and a healthy job, and deletes
/// them afterwards.</summary>
internal sealed class JobFaultRun(FaultContext arena, string kind, string node, string folder, CancellationToken stop)
{
    private static readonly TimeSpan SetupTimeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly List<string> jobs = [];
    private readonly DateTimeOffset began = Now;

    public string Node => node;

    /// <summary>Hung jobs wait for a lock on this file, which is held until the fault ends.</summary>
    public string GateFile => Path.Combine(folder, "gate");

    public string HungStartsFile => Path.Combine(folder, "hung");

    private string HealthyStartsFile => Path.Combine(folder, "healthy");

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public static async Task RunAsync(
        FaultContext arena,
        Random random,
        string kind,
        Func<JobFaultRun, Task> inject,
        CancellationToken stop
    )
    {
        await arena.JobFaultLock.WaitAsync(stop);
        var node = arena
            .Cluster.Nodes.Where(n => !n.IsScheduler)
            .OrderBy(_ => random.Next())
            .FirstOrDefault(n => n.TryReserve());
        try
        {
            if (node is null)
                return;
            using var span = arena.BeginFault(kind, node.Name);
            var folder = Directory
                .CreateDirectory(Path.Combine(arena.RunDirectory, "job-faults", $"{kind}-{Now:HHmmss.fff}"))
                .FullName;
            await new JobFaultRun(arena, kind, node.Name, folder, stop).RunAsync(inject);
        }
        finally
        {
            node?.Release();
            arena.JobFaultLock.Release();
        }
    }

    public Task PutAsync(int count, Func<object> document) =>
        Parallel.ForAsync(
            0,
            count,
            new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = stop },
            async (i, _) => await PutAsync($"{kind}-{i}", document())
        );

    /// <summary>Returns false if too few hung attempts start in time, for example because another fault has isolated
    /// the node.</summary>
    public Task<bool> WaitForHungAttemptsAsync(int count) => WaitForStartsAsync(HungStartsFile, count);

    /// <summary>Waits for two more starts of the healthy job, because one may already be in progress.</summary>
    public Task ProbeHealthyAsync()
    {
        var before = CountStarts(HealthyStartsFile);
        return ProbeAsync(Expectation.HealthyJobStarts, () =>
            Task.FromResult(CountStarts(HealthyStartsFile) >= before + 2)
        );
    }

    public Task ProbeStallAsync() => ProbeAsync(Expectation.StallIsReported, IsStallReportedAsync);

    private async Task RunAsync(Func<JobFaultRun, Task> inject)
    {
        try
        {
            // On Linux, FileShare.None is an exclusive flock.
            await using var gate = new FileStream(GateFile, FileMode.Create, FileAccess.Write, FileShare.None);
            await PutAsync(HostileJobs.Canary, HostileJobs.Healthy(node, HealthyStartsFile));
            if (await WaitForStartsAsync(HealthyStartsFile, 1))
                await inject(this);
        }
        finally
        {
            await Parallel.ForEachAsync(jobs, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (job, _) =>
                await arena.Api.DeleteAsync($"api/jobs/{job}")
            );
        }
    }

    private Task PutAsync(string job, object document)
    {
        lock (jobs)
            jobs.Add(job);
        return arena.Api.PutAsync($"api/jobs/{job}", document);
    }

    private async Task<bool> WaitForStartsAsync(string file, int count)
    {
        if (await Wait.TryUntilAsync(SetupTimeout, () => Task.FromResult(CountStarts(file) >= count), stop))
            return true;
        arena.Log(
            $"{kind} on {node} is abandoned: only {CountStarts(file)} of {count} {Path.GetFileName(file)} attempts started"
        );
        return false;
    }

    // Polls until the expectation is met, the checker's time limit has passed or the run ends.
    private async Task ProbeAsync(Expectation expectation, Func<Task<bool>> isMet)
    {
        var from = Now;
        var calmSince = Now;
        var met = false;
        try
        {
            while (
                !(met = await isMet())
                && !stop.IsCancellationRequested
                && Now - calmSince <= IsolationRules.Recovery + IsolationRules.Limit + PollInterval
            )
            {
                if (arena.ActiveFaults != $"{kind} {node}")
                    calmSince = Now;
                await Wait.ForAsync(PollInterval, stop);
            }
        }
        finally
        {
            arena.RecordProbe(new IsolationProbe(expectation, kind, node, began, from, Now, met));
        }
    }

    private async Task<bool> IsStallReportedAsync()
    {
        var (status, body) = await arena.Api.TrySendAsync(HttpMethod.Get, "api/cluster", document: null, stop);
        return status == HttpStatusCode.OK
            && JsonSerializer.Deserialize<JsonElement>(body).TryGetProperty("stalls", out var stalls)
            && stalls
                .EnumerateArray()
                .Any(stall => stall.TryGetProperty("node", out var stalled) && stalled.GetString() == node);
    }

    private static long CountStarts(string file) => File.Exists(file) ? new FileInfo(file).Length : 0;
}
