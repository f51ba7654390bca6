using System.Globalization;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Housekeeping;

/// <summary>Checks the health of etcd. All members are queried concurrently, so the check returns quickly even when
/// etcd is down.</summary>
internal sealed class HealthCheck(EtcdConnection connection, EtcdKeys keys, EtcdSettings settings)
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(2);

    private static readonly AlarmRequest ListAlarmsRequest = new() { Action = AlarmRequest.Types.AlarmAction.Get };

    private readonly TimeSpan timeout = settings.AttemptTimeout < MaxTimeout ? settings.AttemptTimeout : MaxTimeout;

    public async Task<EtcdHealth> RunAsync(CancellationToken stop)
    {
        var serving = CheckQuorumReadAsync("Health check", stop);
        var listing = connection.TryCallAnyEndpointAsync(
            "Listing alarms",
            timeout,
            (e, o) => e.Maintenance.AlarmAsync(ListAlarmsRequest, o),
            stop
        );
        var states = await Task.WhenAll(connection.Endpoints.Select(e => GetMemberStateAsync(e, stop)));
        var failure = await serving;
        var alarms = (await listing).Answer?.Alarms ?? [];

        var members = states.Select(s => s.Member).ToList();
        var problems = alarms
            .Select(a => DescribeAlarm(a, Array.Find(states, s => s.Id == a.MemberID)?.Member))
            .Concat(members.Select(m => m.Problem).Where(p => p.Length > 0))
            .ToList();
        if (failure is not null && !problems.Contains(failure.Message))
            problems.Add(failure.Message);
        else if (failure is null && alarms.Count == 0 && Array.Exists(states, s => !s.IsServing))
            problems.Add("The other members are still serving requests.");

        var condition =
            failure is not null || alarms.Count > 0 ? EtcdCondition.Unhealthy
            : problems.Count > 0 ? EtcdCondition.Degraded
            : EtcdCondition.Healthy;
        var hint = Array.Exists(states, s => s.IsStatusPermissionDenied)
            ? "etcd reports its database size only to root, so this client cannot warn before it fills up. "
                + $"Grant {settings.UserDescription} the root role (etcdctl user grant-role), or monitor etcd's metric etcd_mvcc_db_total_size_in_bytes."
            : "";
        var description = problems.Count > 0 ? string.Join(' ', problems) : DescribeHealthyCluster(members);
        return new EtcdHealth(condition, description, members) { Hint = hint };
    }

    /// <summary>Returns the failure of a quorum read, or null if the read succeeds.</summary>
    public async Task<EtcdException?> CheckQuorumReadAsync(string what, CancellationToken stop)
    {
        var read = new RangeRequest { Key = keys.PersistenceIdsPrefix, KeysOnly = true };
        var result = await connection.TryCallAnyEndpointAsync(what, timeout, (e, o) => e.Kv.RangeAsync(read, o), stop);
        return result.Failure;
    }

    private async Task<MemberState> GetMemberStateAsync(EtcdEndpoint endpoint, CancellationToken stop)
    {
        var (status, failure) = await connection.TryCallEndpointAsync(
            "Status",
            endpoint,
            timeout,
            (e, o) => e.Maintenance.StatusAsync(new StatusRequest(), o),
            stop
        );

        // Some releases show their status only to root. A permission error proves the member is up.
        if (failure?.Fault == EtcdFault.Permission)
            return new(UnknownMember(problem: ""), 0, IsServing: true, IsStatusPermissionDenied: true);
        if (status is null)
            return new(UnknownMember(failure!.Message), 0, IsServing: false, IsStatusPermissionDenied: false);

        var unable = GetUnavailabilityReason(endpoint, status);
        var isLeader = status.Leader == status.Header.MemberId;
        var warning = unable ?? GetQuotaWarning(endpoint, status) ?? "";
        var member = new EtcdMember(
            endpoint.Address,
            status.Version,
            isLeader,
            warning,
            status.DbSize,
            status.DbSizeInUse
        );
        return new(member, status.Header.MemberId, IsServing: unable is null, IsStatusPermissionDenied: false);

        EtcdMember UnknownMember(string problem) => new(endpoint.Address, "", IsLeader: false, problem, 0, 0);
    }

    private static string? GetUnavailabilityReason(EtcdEndpoint endpoint, StatusResponse status)
    {
        if (status.IsLearner)
            return $"etcd at {endpoint} is a learner and cannot serve requests yet. "
                + $"Promote it (etcdctl member promote {FormatMemberId(status.Header.MemberId)}), or remove it from the endpoints until it is promoted.";
        if (status.Leader == 0)
            return $"etcd at {endpoint} has no leader: it cannot reach a majority of the members. "
                + "Check that they are running and reachable from it.";
        return null;
    }

    // etcd applies its quota to the file size, even if much of the file is free space.
    private string? GetQuotaWarning(EtcdEndpoint endpoint, StatusResponse status)
    {
        const double WarningRatio = 0.8;
        var quota = status.DbSizeQuota > 0 ? status.DbSizeQuota : settings.Quota;
        if (status.DbSize < quota * WarningRatio)
            return null;
        var remedy =
            status.DbSizeInUse < quota * WarningRatio / 2
                ? "Most of the file is free space: run 'etcdctl defrag' on each member, one at a time."
                : "Check that compaction is enabled and what is using the space, then run 'etcdctl defrag' on each member; or raise --quota-backend-bytes.";
        return $"The etcd database at {endpoint} is at {100 * status.DbSize / quota}% of its {FormatMebibytes(quota)} quota. "
            + $"When it is full, all members reject writes. {remedy}";
    }

    private static string DescribeAlarm(AlarmMember alarm, EtcdMember? member)
    {
        var where = member is null
            ? $"member {FormatMemberId(alarm.MemberID)}"
            : $"etcd at {member.Endpoint.GetLeftPart(UriPartial.Authority)}";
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

    private static string DescribeHealthyCluster(List<EtcdMember> members)
    {
        var largest = members.Max(m => m.DatabaseSize);
        var sizes =
            largest == 0
                ? ""
                : $"; the largest database is {FormatMebibytes(largest)}, with {FormatMebibytes(members.Max(m => m.DatabaseSizeInUse))} in use";
        return string.Create(CultureInfo.InvariantCulture, $"All {members.Count} etcd endpoints are healthy{sizes}.");
    }

    private static string FormatMebibytes(long bytes) =>
        string.Create(CultureInfo.InvariantCulture, $"{bytes / 1048576.0:0.0} MiB");

    private static string FormatMemberId(ulong member) => member.ToString("x", CultureInfo.InvariantCulture);

    private sealed record MemberState(EtcdMember Member, ulong Id, bool IsServing, bool IsStatusPermissionDenied);
}
