using System.Security.Cryptography;
using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Core.Audit;

namespace Dcron.Actors.Audit;

/// <summary>
/// <see cref="IAudit"/> of one node. Outcomes and notes that cannot be written are kept and tried again; what cannot be kept either goes into
/// the node's log.
/// </summary>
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

    /// <summary>The node stops: one last try.</summary>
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
            return; // it stays owed
        }

        lock (gate)
        {
            // Its count may have grown meanwhile.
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
