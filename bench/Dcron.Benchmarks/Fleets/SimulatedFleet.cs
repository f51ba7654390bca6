using System.Net;
using System.Net.Http.Json;
using System.Text.Json;

namespace Dcron.Benchmarks;

/// <summary>Simulated executors that enrol by invitation, connect with TLS, and can be replaced.</summary>
internal sealed class SimulatedFleet(NodeUnderTest apiNode, bool watchesCrontab) : IDisposable
{
    /// <summary>With three connections and a lock file each, a process stays below 4,096 open files.</summary>
    private const int NodesPerProcess = 900;

    /// <summary>More TLS handshakes at once would starve the connected executors of CPU.</summary>
    private const int StartBatchSize = 100;

    private readonly List<SimulatedExecutors> processes = [];
    private readonly Queue<(int Number, SimulatedExecutors Process)> running = [];

    // In memory, because one disk cannot flush for thousands of machines.
    private readonly string folder = Directory.CreateDirectory($"/dev/shm/dcron-bench-{Guid.NewGuid():N}").FullName;
    private string? sharedInvitation;
    private int nextNumber;

    /// <summary>When each node was connected, in Unix seconds.</summary>
    public Dictionary<string, (long From, long Until)> Lifetimes { get; } = [];

    private static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

    /// <param name="spare">The number of later replacements.</param>
    public async Task StartAsync(int count, int spare = 0)
    {
        await DeployCrontabAsync("# no lines yet\n");
        sharedInvitation = await InviteAsync(new { roles = "executor", uses = count + spare });
        foreach (var share in Enumerable.Range(0, count).Chunk(NodesPerProcess))
        {
            processes.Add(new SimulatedExecutors(apiNode));
            if (watchesCrontab)
                await processes[^1].WatchCrontabAsync(folder);
            foreach (var batch in share.Chunk(StartBatchSize))
                await AddAsync(processes[^1], batch.Length);
        }
    }

    public async Task DeployCrontabAsync(string text)
    {
        await File.WriteAllTextAsync(Path.Combine(folder, SimulatedCrontab.FileName), text);

        // A watcher accepts a file only after it has stayed the same for a moment.
        foreach (var process in processes)
            await process.ScanCrontabsAsync();
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
        foreach (var process in processes)
            await process.ScanCrontabsAsync();
    }

    /// <summary>Stops and revokes the oldest nodes, and enrols new ones.</summary>
    public async Task ReplaceOldestAsync(int count)
    {
        var host = running.Peek().Process;
        List<Task> revocations = [];
        while (revocations.Count < count)
        {
            var (number, process) = running.Dequeue();
            var name = SimulatedNode.GetName(number);
            Lifetimes[name] = (Lifetimes[name].From, Now);
            await process.StopAsync(number);
            revocations.Add(apiNode.UntilAsync($"{name} is revoked", Schedulers.WaitTimeout, () => RevokeAsync(name)));
        }

        await Task.WhenAll([AddAsync(host, count), .. revocations]);

        async Task<bool> RevokeAsync(string name)
        {
            using var answer = await apiNode.Http.PostAsync($"api/nodes/{name}/revoke", null);
            return answer.IsSuccessStatusCode;
        }
    }

    /// <summary>Kills the active scheduler, and waits until its successor has reached every node.</summary>
    public async Task FailOverAsync(NodeUnderTest activeScheduler)
    {
        foreach (var process in processes)
            await process.ResetHellosAsync();
        await activeScheduler.KillAsync();
        foreach (var process in processes)
            await process.WaitForAllHellosAsync();
    }

    public async Task<List<SimulatedStart>> ReadStartsAsync() =>
        [.. (await Task.WhenAll(processes.Select(process => process.ReadStartsAsync()))).SelectMany(some => some)];

    public void Dispose()
    {
        processes.ForEach(process => process.Dispose());
        Directory.Delete(folder, recursive: true);
    }

    private async Task AddAsync(SimulatedExecutors process, int count)
    {
        var numbers = Enumerable.Range(nextNumber, count).ToList();
        nextNumber += count;
        foreach (var number in numbers)
        {
            var invitation = sharedInvitation ?? await InviteAsync(new { roles = "executor" });
            await process.JoinAsync(number, invitation ?? throw new BenchException("the invitation was refused"));
        }

        await process.StartAsync(numbers[0], count);
        await process.WaitForAllHellosAsync();
        foreach (var number in numbers)
        {
            running.Enqueue((number, process));
            Lifetimes[SimulatedNode.GetName(number)] = (Now, long.MaxValue);
        }
    }

    // Null if the request is invalid: a baseline of release 0.4.0 has only single-use invitations.
    private async Task<string?> InviteAsync(object request)
    {
        using var answer = await apiNode.Http.PostAsJsonAsync("api/invitations", request);
        if (answer.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.UnprocessableEntity)
            return null;
        var invitation = await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
        return invitation.GetProperty("token").GetString();
    }
}
