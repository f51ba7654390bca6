using Akka.Persistence.Etcd.Housekeeping;

namespace Dcron.Storage.EtcdMembers;

/// <summary>How the store is and what to do about it, for the log, the health check and <c>dcrond store status</c>.</summary>
public sealed record StoreReport(string Text, bool Warns)
{
    /// <summary>The store has no quorum.</summary>
    public bool IsDown { get; private init; }

    public static StoreReport Of(IReadOnlyList<StoreMember> members)
    {
        var voters = members.Where(m => m.Votes).ToList();
        var away = members.Where(m => !m.Answers && m.ClientUrl is not null).ToList();
        var bears = voters.Count(m => m.Answers) - (voters.Count / 2) - 1;
        var survives = bears > 0 ? $"the loss of {bears}" : members.Count < 3 ? "no loss yet: that takes three scheduler nodes" : "no loss now";
        var names = string.Join(", ", voters.Select(m => m.Name));
        string[] sentences =
        [
            $"The store has {voters.Count} voting {(voters.Count == 1 ? "member" : "members")} ({names}) and survives {survives}.",
            .. members.Where(m => !m.Votes).Select(m => m.ClientUrl is null
                ? $"{m.Name} is joining; the others must reach it at {m.PeerUrl}."
                : $"{m.Name} is a learner: it keeps a copy, and votes when that makes the number odd."),
            .. away.Select(m => $"{m.Name} does not answer at {m.ClientUrl}: start dcrond there, or if it runs, check its disk space and log; "
                + $"if it is gone for good, 'dcron node revoke {m.Name}', and 'dcron node invite' for a machine in its place."),
        ];
        return new StoreReport(string.Join(' ', sentences), away.Count > 0);
    }

    public static StoreReport WithoutMajority(Remembered known) => new(
        $"The store does not answer: it needs {(known.Voters.Length / 2) + 1} of {string.Join(", ", known.Voters)}. Start dcrond there, and see that these "
        + "nodes reach each other. If their addresses have changed, restore the old ones and change one node at a time. "
        + "If too many are gone for good: stop dcrond, and 'dcrond store recover' on one scheduler node that is left.",
        Warns: true) { IsDown = true };

    /// <summary>What to do about a member that keeps crashing. On a full disk etcd cannot log the reason, and its data is intact.</summary>
    /// <param name="diskTrouble">Null: the disk has room.</param>
    public static string CrashAdvice(string crash, string? diskTrouble, StoreFolder folder) =>
        diskTrouble is not null ? $"{diskTrouble} {crash}"
        : Array.Exists(["no space left", "disk quota"], sign => crash.Contains(sign, StringComparison.OrdinalIgnoreCase))
            ? $"{crash} Free up space on the disk of {folder.Root}."
            : $"{crash} Unless this node was revoked: stop dcrond, delete {folder.Data} and start it, and it gets a new copy from the others.";

    /// <param name="trouble">Null: none.</param>
    public StoreReport And(string? trouble) => trouble is null ? this : this with { Text = $"{trouble} {Text}", Warns = true };

    /// <summary>The plugin knows of sizes and alarms, but not of nodes. Without a quorum it only adds an error for each endpoint.</summary>
    public EtcdHealth Over(EtcdHealth? plugin) => IsDown || plugin is null or { Condition: EtcdCondition.Healthy }
        ? new EtcdHealth(IsDown ? EtcdCondition.Unhealthy : Warns ? EtcdCondition.Degraded : EtcdCondition.Healthy, Text, plugin?.Members ?? [])
        : plugin with { Description = $"{Text} {plugin.Description}" };
}
