using Dcron.Actors.Client;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Backups;

/// <summary>Sends the requests of a backup or restore to the scheduler, and retries them during a failover.</summary>
internal sealed class BackupRequests(IActorRef scheduler, IDcronClient client, TimeSpan timeout)
{
    // This many attempts outlast a failover. Retrying is safe, because all backup and restore requests are idempotent.
    private const int MaxAttempts = 6;

    // Requires every scheduler node to run this node's release. An older scheduler would not respond, or would restore
    // jobs without their state. A newer one may send job fields that this node would drop.
    public async Task<ClusterView> EnsureSchedulersRunSameReleaseAsync(CancellationToken cancel)
    {
        var cluster = await client.GetClusterStatusAsync(cancel);
        var own = BackupFile.CurrentRelease.ToString();
        var schedulers = cluster.Members.Where(node => node.Roles.Contains(NodeRoles.Scheduler));
        if (schedulers.FirstOrDefault(node => node.Version != own) is not { } other)
            return cluster;
        var mismatch = $"Scheduler node {other.Name} runs release {other.Version}, but this node runs {own}.";
        throw new BackupRefusedException($"{mismatch} Finish the upgrade first.");
    }

    // Reads the pauses from the pause actor, because the scheduler's own copy of them is empty just after a failover.
    public async Task<ImmutableArray<PauseRule>> ReadPausesAsync(CancellationToken cancel) =>
        (await AskAsync<BackupPage>(new ReadBackup(BackupPart.Pauses), cancel)).Pauses;

    public async Task<ImmutableArray<AccessToken>> ReadTokensAsync(CancellationToken cancel) =>
        (await AskAsync<TokenAnswer>(new TokenCommand.List(Caller.Anonymous), cancel)).Tokens;

    public async Task<T> AskAsync<T>(object message, CancellationToken cancel)
    {
        var answer = await RetryAsync(() => scheduler.Ask<object>(message, timeout, cancel));
        // The scheduler refuses to send a backup page if one of the page's jobs is too large for a message.
        return answer is not T && answer is JobReply.Refused refused
            ? throw new BackupRefusedException(refused.Reason)
            : (T)answer;
    }

    public async Task<T> RetryAsync<T>(Func<Task<T>> ask)
    {
        for (var tried = 1; ; tried++)
        {
            try
            {
                return await ask();
            }
            catch (Exception e) when (e is AskTimeoutException or SchedulerUnavailableException)
            {
                var seconds = MaxAttempts * timeout.TotalSeconds;
                if (tried == MaxAttempts)
                    throw new SchedulerUnavailableException($"No scheduler responded within {seconds:0} s.", e);
            }
        }
    }
}
