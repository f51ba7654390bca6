using Dcron.Core.Access;

namespace Dcron.Core.Audit;

public static class AuditCallers
{
    /// <param name="caller">Null: not known.</param>
    public static AuditCaller ForAudit(this Caller? caller, string from, string door) =>
        new((caller?.Kind ?? CallerKind.Anonymous).ToString().ToLowerInvariant(), caller?.Name ?? "", caller?.TokenId ?? "", from, door);
}
