using Dcron.Core.Audit;

namespace Dcron.Actors.Audit;

/// <summary>The audit as a node that faces people writes and reads it. It checks no rights.</summary>
public interface IAudit
{
    /// <summary>False: this node records nothing.</summary>
    bool IsOn { get; }

    /// <summary>Makes durable what is asked for, then does it, then records how it ended. So nothing is changed that the audit does not know of.</summary>
    /// <param name="ended">Gives the entry its outcome.</param>
    /// <exception cref="Dcron.Actors.Protocol.SchedulerUnavailableException">It could not be recorded, and was not done.</exception>
    Task<T> RecordAsync<T>(AuditEntry asked, Func<Task<T>> change, Func<AuditEntry, T, AuditEntry> ended, CancellationToken cancel);

    /// <summary>Records, without waiting, what has its outcome and changed nothing: a refusal, a sign-in. Many of them are counted.</summary>
    void Note(AuditEntry entry);

    /// <summary>Newest first. A page may be shorter than asked for: only one without a next is the last.</summary>
    /// <exception cref="Dcron.Actors.Protocol.SchedulerUnavailableException"/>
    Task<Page<AuditEntry>> ListAsync(AuditQuery query, string? cursor, int limit, CancellationToken cancel);
}
