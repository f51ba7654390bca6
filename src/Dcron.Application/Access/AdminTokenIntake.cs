using System.Collections.Concurrent;
using Dcron.Actors.Access;
using Dcron.Actors.Protocol;

namespace Dcron.Application.Access;

/// <summary>Hands each <see cref="AdminTokenFile"/> of a scheduler node to the keeper of tokens, and deletes it when that has it in the journal.</summary>
/// <param name="keeper">There is none before the actors have started.</param>
public sealed class AdminTokenIntake(string dataDir, Func<ITokenClient> keeper, TimeProvider clock, ILogger<AdminTokenIntake> log) : BackgroundService
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, bool> givenUp = new();

    /// <summary>Does nothing where no file waits for a token of that id.</summary>
    /// <exception cref="SchedulerUnavailableException">The file waits on.</exception>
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
            // Where it is gone, another request has taken it in.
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
