using System.Text.Json;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Operation;

/// <summary>Periodically pauses one team's jobs, or all jobs, for a few seconds.</summary>
/// <param name="jobFaultLock">Held while all jobs are paused. When a fault holds it, a team is paused instead.</param>
internal sealed class GroupPauser(Requests requests, int seed, SemaphoreSlim jobFaultLock)
{
    private static readonly TimeSpan CooldownAfterRetry = TimeSpan.FromSeconds(90);

    private readonly Random random = new(seed);

    /// <summary>Returns after cancellation, once its pauses have been lifted.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await Wait.ForAsync(TimeSpan.FromSeconds(random.Next(5, 20)), stop);
            if (stop.IsCancellationRequested)
                return;
            var team = $"t{random.Next(Mix.Teams)}";
            var pausesAll = random.Next(4) == 0 && await jobFaultLock.WaitAsync(0, CancellationToken.None);
            var answeredAtOnce = await PauseForAWhileAsync(pausesAll ? null : team, stop);
            if (pausesAll)
                jobFaultLock.Release();
            if (!answeredAtOnce)
                await Wait.ForAsync(CooldownAfterRetry, stop);
        }
    }

    // Nothing else lifts the pause, so the pause and resume requests are retried until they get a response, even when
    // the run is ending.
    private async Task<bool> PauseForAWhileAsync(string? team, CancellationToken stop)
    {
        var (pause, paused) = await requests.SendWithRetryAsync(ClientRequest.PauseMany(team), CancellationToken.None);
        await Wait.ForAsync(TimeSpan.FromSeconds(random.Next(2, 8)), stop);
        var (_, resumed) = await requests.SendWithRetryAsync(
            ClientRequest.ResumeMany(team, GetPauseId(pause)),
            CancellationToken.None
        );
        return paused && resumed;
    }

    private static string GetPauseId(ClientCall pause) =>
        JsonSerializer
            .Deserialize<JsonElement>(pause.Response[(pause.Response.IndexOf(' ', StringComparison.Ordinal) + 1)..])
            .GetProperty("id")
            .GetString()!;
}
