using Dcron.Actors.Audit;
using Dcron.Application.Access;
using Dcron.Application.Nodes;

namespace Dcron.Application.Health;

/// <summary>Reads the time of the last backup, and the cluster's certificates and tokens that expire.</summary>
public sealed class ResilienceReader(
    IAudit audit,
    NodeAdmission admission,
    TokenService tokens,
    CallerContext access,
    TimeProvider clock
)
{
    /// <returns>Null if the audit log records none.</returns>
    public async Task<DateTimeOffset?> FindLastBackupAsync(CancellationToken cancel)
    {
        access.RequirePermission(Right.See);
        var query = new AuditQuery
        {
            Thing = "cluster",
            Action = "backup.create",
            Outcome = AuditOutcome.Done,
        };
        return (await audit.ListAsync(query, null, 1, cancel)).Items.FirstOrDefault()?.At;
    }

    public async Task<List<(string Name, DateTimeOffset At)>> ListExpiriesAsync(CancellationToken cancel)
    {
        var nodes = (await admission.ListAsync(cancel)).Nodes.Where(node => node.State == "valid");
        var all =
            access.Caller is { Kind: not CallerKind.Anonymous } caller && caller.HasRight(Right.Administer)
                ? await tokens.ListAsync(cancel)
                : [];
        var valid = all.Where(token =>
            token is { Use: TokenUse.Api, RevokedAt: null } && token.ExpiresAt > clock.GetUtcNow()
        );
        return
        [
            .. nodes.Select(node => ($"the certificate of {node.Name}", node.ExpiresAt!.Value)),
            .. valid.Select(token => ($"the token '{token.Holder.Name}'", token.ExpiresAt!.Value)),
        ];
    }
}
