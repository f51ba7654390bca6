using System.Globalization;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Housekeeping;

/// <summary>Queries all members concurrently, so that the check returns quickly even when etcd is down.</summary>
internal sealed class HealthCheck(EtcdConnection connection, EtcdKeys keys, EtcdSettings settings)
{
    private static readonly TimeSpan MaxPatience = TimeSpan.FromSeconds(2);

    private static readonly AlarmRequest ListAlarms = new() { Action = AlarmRequest.Types.AlarmAction.Get };

    private readonly TimeSpan patience = settings.AttemptTimeout < MaxPatience ? settings.AttemptTimeout : MaxPatience;

    public async Task<EtcdHealth> RunAsync(CancellationToken stop)
    {
        var serving = ServesAsync("Health check", stop);
        var listing = connection.AskAnyAsync("Listing alarms", patience, (e, o) => e.Maintenance.AlarmAsync(ListAlarms, o), stop);
        var states = await Task.WhenAll(connection.Endpoints.Select(e => MemberAsync(e, stop)));
        var (failure, alarms) = (await serving, (await listing).Answer?.Alarms ?? []);

        var members = states.Select(s => s.Member).ToList();
        var words = alarms.Select(a => Words(a, Array.Find(states, s => s.Id == a.MemberID)?.Member)).Concat(members.Select(m => m.Problem).Where(p => p.Length > 0)).ToList();
        if (failure is not null && !words.Contains(failure.Message)) words.Add(failure.Message);
        else if (failure is null && alarms.Count == 0 && Array.Exists(states, s => !s.Serves)) words.Add("The other members are still serving requests.");

        var condition = failure is not null || alarms.Count > 0 ? EtcdCondition.Unhealthy : words.Count > 0 ? EtcdCondition.Degraded : EtcdCondition.Healthy;
        var hint = Array.Exists(states, s => s.IsSilent)
            ? "etcd reports its database size only to root, so this client cannot warn before it fills up. "
                + $"Grant {settings.UserInWords} the root role (etcdctl user grant-role), or monitor etcd's metric etcd_mvcc_db_total_size_in_bytes."
            : "";
        return new EtcdHealth(condition, words.Count > 0 ? string.Join(' ', words) : Healthy(members), members) { Hint = hint };
    }

    /// <summary>Checks that a quorum read succeeds.</summary>
    /// <returns>The failure, or null on success.</returns>
    public async Task<EtcdException?> ServesAsync(string what, CancellationToken stop)
    {
        var read = new RangeRequest { Key = keys.PersistenceIds, KeysOnly = true };
        return (await connection.AskAnyAsync(what, patience, (e, o) => e.Kv.RangeAsync(read, o), stop)).Failure;
    }

    private async Task<State> MemberAsync(EtcdEndpoint endpoint, CancellationToken stop)
    {
        var (status, failure) = await connection.AskAsync("Status", endpoint, patience, (e, o) => e.Maintenance.StatusAsync(new StatusRequest(), o), stop);

        // Some releases report their status only to root. A permission error proves that the member is up.
        if (failure?.Fault == EtcdFault.Permission) return new State(new EtcdMember(endpoint.Address, "", IsLeader: false, "", 0, 0), 0, Serves: true, IsSilent: true);
        if (status is null) return new State(new EtcdMember(endpoint.Address, "", IsLeader: false, failure!.Message, 0, 0), 0, Serves: false, IsSilent: false);

        var unable = Unable(endpoint, status);
        var member = new EtcdMember(endpoint.Address, status.Version, status.Leader == status.Header.MemberId, unable ?? Filling(endpoint, status) ?? "", status.DbSize, status.DbSizeInUse);
        return new State(member, status.Header.MemberId, Serves: unable is null, IsSilent: false);
    }

    private static string? Unable(EtcdEndpoint endpoint, StatusResponse status)
    {
        if (status.IsLearner)
            return $"etcd at {endpoint} is a learner and cannot serve requests yet. "
                + $"Promote it (etcdctl member promote {Hex(status.Header.MemberId)}), or remove it from the endpoints until it is promoted.";
        if (status.Leader == 0)
            return $"etcd at {endpoint} has no leader: it cannot reach a majority of the members. "
                + "Check that they are running and reachable from it.";
        return null;
    }

    // etcd applies its quota to the file size, even if much of the file is free space.
    private string? Filling(EtcdEndpoint endpoint, StatusResponse status)
    {
        const double Near = 0.8;
        var quota = status.DbSizeQuota > 0 ? status.DbSizeQuota : settings.Quota;
        if (status.DbSize < quota * Near) return null;
        var remedy = status.DbSizeInUse < quota * Near / 2
            ? "Most of the file is free space: run 'etcdctl defrag' on each member, one at a time."
            : "Check that compaction is enabled and what is using the space, then run 'etcdctl defrag' on each member; or raise --quota-backend-bytes.";
        return $"The etcd database at {endpoint} is at {100 * status.DbSize / quota}% of its {MiB(quota)} quota. "
            + $"When it is full, all members reject writes. {remedy}";
    }

    private static string Words(AlarmMember alarm, EtcdMember? member)
    {
        var where = member is null ? $"member {Hex(alarm.MemberID)}" : $"etcd at {member.Endpoint.GetLeftPart(UriPartial.Authority)}";
        return alarm.Alarm switch
        {
            AlarmType.Nospace =>
                $"Alarm NOSPACE: the database of {where} has reached its quota, and all members reject writes. "
                + "Compact it, run 'etcdctl defrag' on every member, then 'etcdctl alarm disarm'; or raise --quota-backend-bytes.",
            AlarmType.Corrupt =>
                $"Alarm CORRUPT: the data of {where} is inconsistent with the other members. Remove that member and add it again with an empty data directory.",
            _ => $"Alarm {alarm.Alarm} on {where}. See its log.",
        };
    }

    private static string Healthy(List<EtcdMember> members)
    {
        var largest = members.Max(m => m.DatabaseSize);
        var sizes = largest == 0 ? "" : $"; the largest database is {MiB(largest)}, with {MiB(members.Max(m => m.DatabaseSizeInUse))} in use";
        return string.Create(CultureInfo.InvariantCulture, $"All {members.Count} etcd endpoints are healthy{sizes}.");
    }

    private static string MiB(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1048576.0:0.0} MiB");

    private static string Hex(ulong member) => member.ToString("x", CultureInfo.InvariantCulture);

    /// <param name="IsSilent">The member responds, but the user may not read its status.</param>
    private sealed record State(EtcdMember Member, ulong Id, bool Serves, bool IsSilent);
}
