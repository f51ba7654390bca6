using System.Runtime.Serialization;
using Dcron.Actors.Stores;
using Dcron.Core.Alerts;
using Dcron.Storage.Copy;
using Dcron.Storage.Options;

namespace Dcron.Storage;

/// <summary>Sets damaged alert state aside. Nodes may be running, because no scheduler writes a stream that it cannot
/// read.</summary>
public static class AlertStateReset
{
    /// <returns>False if the state is readable, in which case nothing is changed.</returns>
    public static async Task<bool> RunAsync(StorageOptions config, DateTimeOffset now, CancellationToken cancel)
    {
        if (!config.IsScheduler || !Directory.Exists(config.DataDir))
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"{config.DataDir} is not the data directory of a scheduler node. Check --data-dir."
            );
        await using var journal = new TargetJournal(config, createsTables: false);
        try
        {
            // This read fails if the store is down, which is no damage.
            await journal.ReadEventsAsync(StoredStreams.Alerts, 0, 0, cancel);
            if (await IsReadableAsync(journal, cancel))
                return false;
            await journal.ReplaceStateAsync(
                StoredStreams.Alerts,
                new ClusterStateSnapshot(0, new AlertEntry()),
                now,
                cancel
            );
            return true;
        }
        catch (Exception e) when (e is StoreUnavailableException or TimeoutException)
        {
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"Cannot reset the alerts. Check that the store is running: {e.GetBaseException().Message}",
                e
            );
        }
    }

    private static async Task<bool> IsReadableAsync(TargetJournal journal, CancellationToken cancel)
    {
        try
        {
            var entries = await journal.ReadStateAsync(StoredStreams.Alerts, cancel);
            return entries.TrueForAll(entry =>
                entry is AlertEntry or TermEntered or ClusterStateSnapshot { State: AlertEntry }
            );
        }
        catch (Exception e) when (e is StoreUnavailableException or SerializationException)
        {
            return false;
        }
    }
}
