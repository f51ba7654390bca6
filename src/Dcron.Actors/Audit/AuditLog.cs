using System.Security.Cryptography;
using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Core.Audit;

namespace Dcron.Actors.Audit;

/// <summary>A node's <see cref="IAudit"/>. Outcomes and events that cannot be written are buffered and retried. If the buffer is full, they go to the node's log.</summary>
public sealed class AuditLog : IAudit, IDisposable
{
    public static readonly TimeSpan RepeatEvery = TimeSpan.FromSeconds(5);

    private const int MaxOwed = 2000;

    private readonly AuditLink link;
    private readonly string node;
    private readonly TimeProvider clock;
    private readonly ILoggingAdapter log;
    private readonly ITimer repeating;
    private readonly string process = RandomNumberGenerator.GetHexString(8, lowercase: true);
    private readonly Lock gate = new();
    private readonly AuditTally tally = new();
    private readonly Dictionary<string, AuditEntry> owed = [];
    private uint number;

    public AuditLog(AuditLink link, string node, TimeProvider clock, ILoggingAdapter log)
    {
        (this.link, this.node, this.clock, this.log) = (link, node, clock, log);
        repeating = clock.CreateTimer(state => _ = RepeatAsync(), null, RepeatEvery, RepeatEvery);
    }

    public bool IsOn => true;

    public async Task<T> RecordAsync<T>(AuditEntry asked, Func<Task<T>> change, Func<AuditEntry, T, AuditEntry> ended, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var entry = Stamped(asked with { Outcome = AuditOutcome.Unknown });
        try
        {
            await link.WriteAsync(entry);
        }
        catch (SchedulerUnavailableException fault)
        {
            Owe(entry.Ended(AuditOutcome.Failed, "the audit log was unavailable"));
            throw new SchedulerUnavailableException(
                $"Nothing was changed because the request could not be audited; it is safe to retry. {fault.Message}", fault) { ChangedNothing = true };
        }

        try
        {
            var answer = await change();
            await KeepAsync(AuditSize.Bounded(ended(entry, answer)));
            return answer;
        }
        catch (Exception fault) when (fault is not (SchedulerUnavailableException or OperationCanceledException))
        {
            await KeepAsync(AuditSize.Bounded(entry.Ended(AuditOutcome.Failed, fault.Message)));
            throw;
        }
    }

    public void Note(AuditEntry entry)
    {
        lock (gate)
        {
            var counted = tally.Add(Stamped(entry));
            if (counted.Count == 1) _ = KeepAsync(counted);
            else Owe(counted);
        }
    }

    public async Task<Page<AuditEntry>> ListAsync(AuditQuery query, string? cursor, int limit, CancellationToken cancel)
    {
        var answer = await link.AskAsync(new ReadAudit(query, cursor, limit), cancel);
        return new Page<AuditEntry>(answer.Entries, answer.Next);
    }

    /// <summary>Retries pending entries once at shutdown, and logs those that remain.</summary>
    public async Task CloseAsync(TimeSpan within)
    {
        await RepeatAsync().WaitAsync(within, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (gate)
        {
            foreach (var entry in owed.Values) GiveUp(entry);
            owed.Clear();
        }
    }

    public void Dispose() => repeating.Dispose();

    private AuditEntry Stamped(AuditEntry entry)
    {
        var now = clock.Now();
        return AuditSize.Bounded(entry) with { Id = $"{AuditEntry.IdFrom(now)}-{process}{Interlocked.Increment(ref number):x8}", At = now, Node = node };
    }

    private Task RepeatAsync()
    {
        lock (gate) return Task.WhenAll(owed.Values.ToList().ConvertAll(KeepAsync));
    }

    private async Task KeepAsync(AuditEntry entry)
    {
        Owe(entry);
        try
        {
            await link.WriteAsync(entry);
        }
        catch (SchedulerUnavailableException)
        {
            return; // The entry stays buffered for the next retry.
        }

        lock (gate)
        {
            // The buffered entry may have been replaced by one with a higher count.
            if (ReferenceEquals(owed.GetValueOrDefault(entry.Id), entry)) owed.Remove(entry.Id);
        }
    }

    private void Owe(AuditEntry entry)
    {
        lock (gate)
        {
            if (owed.Count < MaxOwed || owed.ContainsKey(entry.Id)) owed[entry.Id] = entry;
            else GiveUp(entry);
        }
    }

    private void GiveUp(AuditEntry entry) =>
        log.Warning("This entry or its outcome may be missing from the audit log: {0}", AuditJson.ToText(entry with { Before = null, After = null }));
}
