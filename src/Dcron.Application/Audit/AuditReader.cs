using Dcron.Actors.Audit;
using Dcron.Application.Access;
using Dcron.Core.Audit;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;

namespace Dcron.Application.Audit;

/// <summary>The audit as far as the caller of a <see cref="CallerContext"/> may read it. Only a page without a next is the last.</summary>
public sealed class AuditReader(IAudit audit, CallerContext access)
{
    public bool IsOn => audit.IsOn;

    public async Task<Page<AuditEntry>> ListAsync(AuditQuery query, string? cursor, int limit, CancellationToken cancel)
    {
        access.Demand(Right.Administer);
        return await audit.ListAsync(query, cursor, limit, cancel);
    }

    /// <summary>By the labels that the job had at the time: its name may have been another's. Addresses, tokens and refusals are for administrators.</summary>
    public async Task<Page<AuditEntry>> ListOfJobAsync(JobId job, string? cursor, int limit, CancellationToken cancel)
    {
        var caller = access.Demand(Right.See);
        var page = await audit.ListAsync(new AuditQuery { Thing = AuditObserver.JobPrefix + job.Value }, cursor, limit, cancel);
        if (caller.May(Right.Administer)) return page;
        var seen = page.Items.Where(entry =>
            entry.Outcome != AuditOutcome.Denied && caller.Covers([.. entry.Labels.Select(label => new JobLabel(label.Key, label.Value))]));
        return page with { Items = [.. seen.Select(entry => entry with { Who = entry.Who with { From = "", TokenId = "" } })] };
    }
}
