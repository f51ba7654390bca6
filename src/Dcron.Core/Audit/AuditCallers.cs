using Dcron.Core.Identity;

namespace Dcron.Core.Audit;

public static class AuditCallers
{
    /// <param name="caller">Null if the caller is unknown.</param>
    public static AuditCaller ToAuditCaller(this Caller? caller, string from, string clientInterface) =>
        new(
            (caller?.Kind ?? CallerKind.Anonymous).ToString().ToLowerInvariant(),
            caller?.Name ?? "",
            caller?.TokenId ?? "",
            from,
            clientInterface
        );

    /// <param name="creator">As in <see cref="TokenState.FindCreatorName"/>.</param>
    public static AuditEntry WithTokenCreator(this AuditEntry entry, string? creator)
    {
        if (creator is null)
            return entry;
        var detail = entry.Detail.Length > 0 ? $"; {entry.Detail}" : "";
        return entry with { Detail = $"token created by {creator}{detail}" };
    }
}
