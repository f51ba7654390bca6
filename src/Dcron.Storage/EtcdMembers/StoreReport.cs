using Akka.Persistence.Etcd.Housekeeping;

namespace Dcron.Storage.EtcdMembers;

/// <summary>The store's status and remedy, for the log, the health check and <c>dcrond store status</c>.</summary>
public sealed record StoreReport(string Text, bool IsWarning)
{
    public bool IsQuorumLost { get; private init; }

    public int TolerableFailures { get; private init; }

    private string UnreachableUrls { get; init; } = "";

    public static StoreReport FromMembers(IReadOnlyList<StoreMember> members)
    {
        var voters = members.Where(m => m.IsVoter).ToList();
        var away = members.Where(m => !m.IsHealthy && m.ClientUrl is not null).ToList();
        var tolerableFailures = voters.Count(m => m.IsHealthy) - (voters.Count / 2) - 1;
        var survives =
            tolerableFailures > 0 ? $"can tolerate {DisplayText.Pluralize(tolerableFailures, "failure")}"
            : members.Count < 3 ? "cannot tolerate a failure yet: that requires three scheduler nodes"
            : "cannot tolerate another failure";
        var names = string.Join(", ", voters.Select(m => m.Name));
        string[] sentences =
        [
            $"The store has {DisplayText.Pluralize(voters.Count, "voting member")} ({names}) and {survives}.",
            .. members
                .Where(m => !m.IsVoter)
                .Select(m =>
                    m.ClientUrl is null
                        ? $"{m.Name} is joining; the others must reach it at {m.PeerUrl}."
                        : $"{m.Name} is a learner: it replicates the data and is promoted when that gives an odd number of voters."
                ),
            .. away.Select(m =>
                $"{m.Name} is unreachable at {m.ClientUrl}. Start dcrond there, or check its disk space and log if it is running. "
                + $"If it is permanently gone, run 'dcron node revoke {m.Name}', then 'dcron node invite' to add a replacement."
            ),
        ];
        return new StoreReport(string.Join(' ', sentences), away.Count > 0)
        {
            TolerableFailures = tolerableFailures,
            UnreachableUrls = string.Concat(away.Select(m => new Uri($"{m.ClientUrl}"))),
        };
    }

    public static StoreReport ForLostQuorum(SavedMembership known) =>
        new(
            $"The store has no quorum: it needs {(known.Voters.Length / 2) + 1} of {string.Join(", ", known.Voters)}. Start dcrond on these nodes and check that "
                + "they can reach each other. If their addresses have changed, restore the old ones and change one node at a time. "
                + "If too many are permanently gone, stop dcrond and run 'dcrond store recover' on one surviving scheduler node.",
            IsWarning: true
        )
        {
            IsQuorumLost = true,
        };

    /// <summary>What to do about a member that keeps crashing. On a full disk etcd cannot log the reason, and its data
    /// is intact.</summary>
    /// <param name="diskWarning">Null if the disk has enough free space.</param>
    public static string FormatCrashAdvice(string crash, string? diskWarning, StoreFolder folder)
    {
        if (diskWarning is not null)
            return $"{diskWarning} {crash}";
        string[] diskFullSigns = ["no space left", "disk quota"];
        if (diskFullSigns.Any(sign => crash.Contains(sign, StringComparison.OrdinalIgnoreCase)))
            return $"{crash} Free up space on the disk of {folder.Root}.";
        return $"{crash} Unless this node was revoked, stop dcrond, delete {folder.EtcdDataDirectory} and start it again to resync from the other members.";
    }

    public StoreReport WithWarning(string? warning) =>
        warning is null ? this : this with { Text = $"{warning} {Text}", IsWarning = true };

    /// <summary>Adds the etcd plugin's report of sizes and alarms. Without a quorum that report is omitted, because it
    /// only lists an error per endpoint.</summary>
    public EtcdHealth CombineWith(EtcdHealth? plugin)
    {
        if (IsQuorumLost)
            return new EtcdHealth(EtcdCondition.Unhealthy, Text, plugin?.Members ?? []);
        if (plugin is { Condition: not EtcdCondition.Healthy })
        {
            // This report already explains its unreachable members, without the client library's terms.
            var rest = plugin
                .Members.Where(m =>
                    m.Problem.Length > 0 && UnreachableUrls.Contains($"{m.Endpoint}", StringComparison.Ordinal)
                )
                .Aggregate(plugin.Description, (text, m) => text.Replace(m.Problem, "", StringComparison.Ordinal));
            return plugin with { Description = $"{Text} {rest.Trim()}" };
        }

        return new EtcdHealth(IsWarning ? EtcdCondition.Degraded : EtcdCondition.Healthy, Text, plugin?.Members ?? []);
    }
}
