using System.Collections.Concurrent;
using Dcron.Actors.Access;
using Dcron.Actors.Protocol;

namespace Dcron.Application.Access;

/// <summary>Sends each <see cref="AdminTokenFile"/> on a scheduler node to the token store, and deletes the file once the token is in the journal.</summary>
/// <param name="keeper">Resolved lazily, because it does not exist until the actors have started.</param>
public sealed class AdminTokenIntake(string dataDir, Func<ITokenClient> keeper, TimeProvider clock, ILogger<AdminTokenIntake> log) : BackgroundService
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, bool> givenUp = new();

    /// <summary>Does nothing if there is no file for that token id.</summary>
    /// <exception cref="SchedulerUnavailableException">The file is kept for the next attempt.</exception>
    public async Task TakeInAsync(string id, CancellationToken cancel)
    {
        var path = AdminTokenFile.PathOf(dataDir, id);
        if (givenUp.ContainsKey(id) || !File.Exists(path)) return;
        try
        {
            await keeper().SendAsync(await AdminTokenFile.ReadAsync(dataDir, id, cancel), cancel);
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // If the file is gone, a concurrent request has imported it.
            if (File.Exists(path) && givenUp.TryAdd(id, true))
                log.LogWarning("Cannot import and delete {Path}: {Reason} Delete the file and run 'dcrond admin-token' again", path, e.Message);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                foreach (var id in AdminTokenFile.Waiting(dataDir)) await TakeInAsync(id, stoppingToken);
            }
            catch (Exception e) when (e is SchedulerUnavailableException or IOException or OperationCanceledException)
            {
                log.LogDebug("Cannot import the admin token yet: {Reason}", e.Message);
            }

            await Task.Delay(LookEvery, clock, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
