using Dcron.Actors.Protocol;

namespace Dcron.Actors.Audit;

/// <summary>Sends audit requests to the first scheduler node that responds. Entries that arrive during a write are
/// batched into the next.</summary>
public sealed class AuditClient(Func<IReadOnlyList<ICanTell>> listAuditActors, TimeSpan timeout)
{
    private const int MaxEntriesPerBatch = 200;

    private readonly Lock gate = new();
    private Dictionary<string, AuditEntry> pendingEntries = [];
    private Task lastWrite = Task.CompletedTask;
    private volatile ICanTell? lastResponder;

    /// <summary>Completes when the entry is durable.</summary>
    /// <exception cref="SchedulerUnavailableException">The entry may or may not have been written.</exception>
    public Task WriteAsync(AuditEntry entry)
    {
        lock (gate)
        {
            if (pendingEntries.Count == 0)
                lastWrite = FlushAfterPreviousWriteAsync(lastWrite);
            pendingEntries[entry.Id] = entry;
            return lastWrite;
        }
    }

    /// <exception cref="SchedulerUnavailableException"/>
    public async Task<AuditAnswer> AskAsync(object message, CancellationToken cancel)
    {
        var why = "no scheduler node is up.";
        foreach (var audit in listAuditActors().OrderByDescending(audit => audit.Equals(lastResponder)))
        {
            try
            {
                var answer = await audit.Ask<AuditAnswer>(message, timeout, cancel);
                if (answer.Failure is null)
                {
                    lastResponder = audit;
                    return answer;
                }

                why = answer.Failure;
            }
            catch (AskTimeoutException)
            {
                why = $"no scheduler node responded within {timeout.TotalSeconds:0} s.";
            }
        }

        throw new SchedulerUnavailableException($"The audit log is unavailable: {why}");
    }

    private async Task FlushAfterPreviousWriteAsync(Task earlier)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        Dictionary<string, AuditEntry> taken;
        lock (gate)
        {
            taken = pendingEntries;
            pendingEntries = [];
        }
        foreach (var batch in AuditSizeLimits.SplitIntoBatches(taken.Values, MaxEntriesPerBatch))
            await AskAsync(new WriteAudit([.. batch]), CancellationToken.None);
    }
}
