using System.Collections.Concurrent;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Operation;

/// <summary>The simulated client. It creates the jobs, then edits, pauses, resumes, deletes, recreates, backfills, runs
/// and kills them during the faults, and records every request. An unacknowledged request is retried, and the job then
/// gets no requests for a while. The first request could still take effect late, which would make the job's later state
/// unknown.</summary>
internal sealed class Operator(ApiClient api, Requests requests, Ledger ledger, int seed)
{
    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(700);
    private static readonly TimeSpan CooldownAfterRetry = TimeSpan.FromSeconds(90);

    private readonly Random random = new(seed);
    private readonly ConcurrentDictionary<string, ChaosJob> jobs = [];
    private readonly ConcurrentDictionary<string, bool> busy = [];
    private readonly ConcurrentDictionary<string, bool> paused = [];

    /// <exception cref="ChaosException">A job or a calendar was refused.</exception>
    public async Task PutAllAsync(IEnumerable<ChaosJob> mix, CancellationToken stop)
    {
        foreach (var exclusion in Exclusion.All)
            await api.PutAsync($"api/calendars/{exclusion.Calendar}", exclusion.ToDocument());
        await ForEachJobAsync(mix, PutAsync, stop);
    }

    /// <summary>Sends random requests until cancelled: sequentially for each job, and concurrently across
    /// jobs.</summary>
    public async Task RunRandomActionsAsync(CancellationToken stop)
    {
        var underWay = new List<Task>();
        while (!stop.IsCancellationRequested)
        {
            await Wait.ForAsync(RequestInterval, stop);
            underWay.RemoveAll(t => t.IsCompletedSuccessfully);
            var names = jobs.Keys.Where(n => !busy.ContainsKey(n)).Order(StringComparer.Ordinal).ToList();
            if (stop.IsCancellationRequested || names.Count == 0)
                continue;
            var job = jobs[names[random.Next(names.Count)]];
            busy[job.Name] = true;
            underWay.Add(PerformActionWithCooldownAsync(job, random.Next(100), new Random(random.Next()), stop));
        }

        await Task.WhenAll(underWay);
    }

    /// <summary>Resumes the jobs that this client has paused.</summary>
    public Task ResumeAllAsync(CancellationToken stop) =>
        ForEachJobAsync(
            jobs.Values.Where(j => paused.ContainsKey(j.Name)),
            (job, ended) => requests.SendWithRetryAsync(ClientRequest.Resume(job.Name), ended),
            stop
        );

    /// <summary>Pauses all jobs except dependent jobs, which stop running with their upstream jobs.</summary>
    public Task PauseAllAsync(CancellationToken stop) =>
        ForEachJobAsync(
            jobs.Values.Where(j => j.After is null),
            (job, ended) => requests.SendWithRetryAsync(ClientRequest.Pause(job.Name), ended),
            stop
        );

    private static Task ForEachJobAsync(
        IEnumerable<ChaosJob> each,
        Func<ChaosJob, CancellationToken, Task> action,
        CancellationToken stop
    ) =>
        Parallel.ForEachAsync(
            each.ToList(),
            new ParallelOptions { MaxDegreeOfParallelism = 12, CancellationToken = stop },
            async (job, ended) => await action(job, ended)
        );

    private async Task PerformActionWithCooldownAsync(ChaosJob job, int roll, Random own, CancellationToken stop)
    {
        try
        {
            var known = await PerformActionAsync(job, roll, own, stop);
            if (!known)
                await Wait.ForAsync(CooldownAfterRetry, stop);
        }
        catch (OperationCanceledException)
        {
            // Cancellation is expected when the chaos run ends.
        }

        busy.TryRemove(job.Name, out _);
    }

    private async Task<bool> PerformActionAsync(ChaosJob job, int roll, Random own, CancellationToken stop)
    {
        if (roll < 22 || job is { Schedule: null, After: null })
            return await RunAsync(job, own, stop);
        if (roll < 35)
            return await KillAsync(job, own, stop);
        if (roll < 45)
            return await PutAsync(job, stop);
        if (roll < 55)
            return await PutAsync(job with { Description = $"described anew {own.Next()}" }, stop);
        if (roll < 72)
            return await EditAsync(job, own, stop);
        if (roll < 92 || job.HasDependents || job.After is not null)
            return await PauseForAWhileAsync(job, own, stop);
        return await DeleteAndPutAsync(job, own, stop);
    }

    private Task<bool> EditAsync(ChaosJob job, Random own, CancellationToken stop)
    {
        var beat =
            job.HasDependents ? job.Schedule
            : job.Schedule is { } old ? Mix.CreateRandomSchedule(own, old.Period, 10, 30)
            : null;
        return PutAsync(job with { Edition = job.Edition + 1, Schedule = beat }, stop);
    }

    private async Task<bool> PutAsync(ChaosJob job, CancellationToken stop)
    {
        jobs[job.Name] = job;
        return (await requests.SendWithRetryAsync(ClientRequest.Put(job, ledger.DirectoryPath), stop)).AtOnce;
    }

    private async Task<bool> PauseForAWhileAsync(ChaosJob job, Random own, CancellationToken stop)
    {
        paused[job.Name] = true;
        var (pause, atOnce) = await requests.SendWithRetryAsync(ClientRequest.Pause(job.Name), stop);
        if (!atOnce)
            return false;
        await Wait.ForAsync(TimeSpan.FromSeconds(own.Next(1, 25)), stop);
        (var resume, atOnce) = await requests.SendWithRetryAsync(
            ClientRequest.Resume(job.Name),
            CancellationToken.None
        );
        // A resume is rejected while a group pause applies. The job then stays paused until the run ends.
        if (!atOnce || resume.Refused)
            return atOnce;
        paused.TryRemove(job.Name, out _);
        // Backfill the due times that the job's misfire policy may have skipped during the pause.
        if (job.Schedule is not null)
            await requests.SendOnceAsync(ClientRequest.Backfill(job.Name, pause.Sent, resume.Sent), stop);
        return true;
    }

    private async Task<bool> DeleteAndPutAsync(ChaosJob job, Random own, CancellationToken stop)
    {
        jobs.TryRemove(job.Name, out _);
        if (!(await requests.SendWithRetryAsync(ClientRequest.Delete(job.Name), CancellationToken.None)).AtOnce)
            return false;
        paused.TryRemove(job.Name, out _);
        if (own.Next(4) == 0)
            return true;
        await Wait.ForAsync(TimeSpan.FromSeconds(own.Next(0, 10)), stop);
        stop.ThrowIfCancellationRequested();
        return await PutAsync(job with { Edition = job.Edition + 1 }, stop);
    }

    // A request without an idempotency key is sent only once, because each retry would start another run. Always
    // returns true, because a run request never leaves the job's state unknown.
    private async Task<bool> RunAsync(ChaosJob job, Random own, CancellationToken stop)
    {
        var way = own.Next(3);
        if (way == 0)
            await requests.SendOnceAsync(ClientRequest.Run(job.Name), stop);
        else
            await requests.SendWithRetryAsync(
                ClientRequest.Run(job.Name, $"chaos-{own.Next()}-{own.Next()}", forced: way == 1),
                stop
            );
        return true;
    }

    private async Task<bool> KillAsync(ChaosJob job, Random own, CancellationToken stop)
    {
        var open = await api.GetOpenExecutionsAsync(job.Name, stop);
        if (open.Count == 0)
            return true;
        var (call, atOnce) = await requests.SendWithRetryAsync(
            ClientRequest.Kill(job.Name, open[own.Next(open.Count)]),
            stop
        );
        return atOnce || call.Refused;
    }
}
