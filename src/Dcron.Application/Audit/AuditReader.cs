using Dcron.Actors.Audit;
using Dcron.Application.Access;

namespace Dcron.Application.Audit;

/// <summary>Reads the audit log entries that the current caller may see. A page may be short; only one without a next
/// cursor is the last.</summary>
public sealed class AuditReader(IAudit audit, CallerContext access)
{
    public bool IsEnabled => audit.IsEnabled;

    public async Task<Page<AuditEntry>> ListAsync(AuditQuery query, string? cursor, int limit, CancellationToken cancel)
    {
        access.RequirePermission(Right.Administer);
        return await audit.ListAsync(query, cursor, limit, cancel);
    }

    /// <summary>Filters by the labels that the job had at the time, because its name may have been reused. Only
    /// administrators see addresses, token ids and denials.</summary>
    public async Task<Page<AuditEntry>> ListForJobAsync(JobId job, string? cursor, int limit, CancellationToken cancel)
    {
        var caller = access.RequirePermission(Right.See);
        var query = new AuditQuery { Thing = AuditObserver.JobResourcePrefix + job.Value };
        var page = await audit.ListAsync(query, cursor, limit, cancel);
        if (caller.HasRight(Right.Administer))
            return page;
        var seen = page.Items.Where(entry =>
            entry.Outcome != AuditOutcome.Denied
            && caller.CanAccessJobsWithLabels([.. entry.Labels.Select(label => new JobLabel(label.Key, label.Value))])
        );
        return page with
        {
            Items = [.. seen.Select(entry => entry with { Who = entry.Who with { From = "", TokenId = "" } })],
        };
    }
}
