using System.Collections.Concurrent;

namespace Dcron.Application.Access;

/// <summary>Sends each <see cref="AdminTokenFile"/> on a scheduler node to the token store, and deletes the file once
/// the token is in the journal.</summary>
/// <param name="getTokenClient">Resolved lazily, because it does not exist until the actors have started.</param>
public sealed class AdminTokenImporter(
    string dataDir,
    Func<ITokenClient> getTokenClient,
    TimeProvider clock,
    ILogger<AdminTokenImporter> log
) : BackgroundService
{
    private readonly ConcurrentDictionary<string, bool> failedTokenIds = new();

    /// <summary>Does nothing if there is no file for that token id.</summary>
    /// <exception cref="SchedulerUnavailableException">The file is kept for the next attempt.</exception>
    public async Task ImportAsync(string id, CancellationToken cancel)
    {
        var path = AdminTokenFile.GetPath(dataDir, id);
        if (failedTokenIds.ContainsKey(id) || !File.Exists(path))
            return;
        try
        {
            await getTokenClient().SendAsync(await AdminTokenFile.ReadAdoptCommandAsync(dataDir, id, cancel), cancel);
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // If the file is gone, a concurrent request has imported it.
            if (File.Exists(path) && failedTokenIds.TryAdd(id, true))
                log.LogWarning(
                    "Cannot import and delete {Path}: {Reason} Delete the file and run 'dcrond admin-token' again",
                    path,
                    e.Message
                );
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                foreach (var id in AdminTokenFile.ListPendingTokenIds(dataDir))
                    await ImportAsync(id, stoppingToken);
            }
            catch (Exception e) when (e is SchedulerUnavailableException or IOException or OperationCanceledException)
            {
                log.LogDebug("Cannot import the admin token yet: {Reason}", e.Message);
            }

            await Task.Delay(clock.GetTimeUntilNextTick(), clock, stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
