namespace Dcron.Application.Health;

/// <summary>Pure functions that compute findings about the scheduler and its store.</summary>
internal static class ClusterChecks
{
    private const string StoreRemedy = "Check the store (disk, database or etcd)";

    public static Finding CreateNoResponseFinding(string check, string why)
    {
        var remedy = check switch
        {
            "cluster" => "Check that node's log for the seed nodes that it cannot join.",
            "scheduler" => "Start a node with the scheduler role. After a crash, a standby takes over within seconds.",
            "journal" => $"{StoreRemedy} and the log of the active scheduler.",
            _ => "Check the log of the active scheduler.",
        };
        var code = check switch
        {
            "scheduler" => FindingCode.SchedulerSilent,
            "alerts" or "channels" => FindingCode.AlertsSilent,
            _ => FindingCode.NoResponse,
        };
        return new(code, why, remedy) { CheckName = check };
    }

    public static Finding CheckMembership(ImmutableArray<NodeView> nodes, int absent = 0)
    {
        var up = nodes.Count(node => node.Status == NodeStatus.Up);
        var detail = $"{up} of {nodes.Length + absent} nodes are up";
        return up == 0 ? CreateNoResponseFinding("cluster", detail) with { Code = FindingCode.NotJoined }
            : nodes.Any(NodeChecks.IsUnreachableOrDown) ? new Finding(FindingCode.NodesAway, detail)
            : Finding.Ok("cluster", detail);
    }

    // A pause is not a fault, but it explains why nothing runs.
    public static Finding CheckScheduler(ClusterView cluster)
    {
        var scopes = cluster.Pauses.Select(pause => pause.ScopeDescription);
        var paused = cluster.Pauses.IsEmpty ? "" : "; paused: " + string.Join(", ", scopes);
        return Finding.Ok("scheduler", $"{cluster.SchedulerNode} is the active scheduler, term {cluster.Term}{paused}");
    }

    public static Finding CheckJournal(ClusterView cluster)
    {
        if (cluster.PartitionsDown == 0)
            return Finding.Ok("journal", $"All {cluster.Partitions} partitions can write");
        var cause =
            $"{cluster.PartitionsDown} of {cluster.Partitions} partitions cannot write to the journal. "
            + "Armed attempts still run, but their jobs make no other progress";
        var streams = cluster.Problems.Where(one => one.Code == FindingCode.JournalDown.Name).ToList();
        if (streams.Find(one => one.Remedy.Length > 0) is { } damaged)
            return new(
                FindingCode.JournalDown,
                $"The jobs of {cluster.PartitionsDown} of {cluster.Partitions} partitions have stopped. {damaged.Cause}",
                damaged.Remedy
            );
        if (streams is [var stream, ..])
            cause += $". {stream.Cause}";
        return CreateNoResponseFinding("journal", cause) with { Code = FindingCode.JournalDown };
    }

    // While the whole journal is down, its finding explains these.
    public static IEnumerable<Finding> CheckSchedulerProblems(ClusterView cluster) =>
        from problem in cluster.PartitionsDown < cluster.Partitions ? cluster.Problems : []
        let code = FindingCode.All.FirstOrDefault(one => one.Name == problem.Code, FindingCode.NodeProblem)
        where code != FindingCode.JournalDown
        let remedy = problem.Remedy is "" ? $"{StoreRemedy} and the log of the active scheduler." : problem.Remedy
        select new Finding(code, problem.Cause, remedy) { Detail = problem.Key is "" ? problem.Cause : problem.Key };

    public static Finding CheckStoreHealth(StoreStatus store)
    {
        if (store.IsHealthy)
            return Finding.Ok("store", store.Description);
        var code = store.IsCritical ? FindingCode.StoreDown : FindingCode.StoreAtRisk;
        return new(code, store.Description, store.Remedy) { PublicText = store.PublicText };
    }

    public static Finding CreateUnknownFormatFinding(string why)
    {
        const string remedy = $"{StoreRemedy} and this node's connection to it.";
        return new(FindingCode.StoreUnreachable, $"The store {why}, so its format is unknown", remedy);
    }

    public static Finding CheckHistory(ImmutableArray<HistoryHealth> found)
    {
        const string remedy =
            "Jobs still run, but their history may be incomplete. See docs/operate/history-retention.md.";
        if (found.IsEmpty)
            return new(FindingCode.HistoryUnreachable, "No history writer is responding", $"{StoreRemedy}.");
        if (found.FirstOrDefault(one => one.Failing is not null) is { } failing)
            return CreateHistoryFailure($"History writes have been failing since {failing.Since:u}. {failing.Failing}");

        // Show all warnings: a rejected record or an eviction is reported for a long time, and must not hide a later
        // problem.
        string[] warnings =
        [
            .. First(one => one.CleanupFailure),
            .. First(one =>
                one.Refused > 0
                    ? $"The store rejected {found.Sum(each => each.Refused)} records. Latest error: {one.LatestRefusal}"
                    : ""
            ),
            .. First(one => one.LowSpace),
            .. First(one => one.Eviction),
        ];
        return warnings.Length == 0
            ? Finding.Ok("history", "Results are being recorded")
            : new(FindingCode.HistoryIncomplete, warnings.Aggregate((a, b) => $"{a.TrimEnd('.')}. {b}"), remedy)
            {
                Detail = $"{found.Any(one => one.LowSpace.Length > 0)}",
            };

        IEnumerable<string> First(Func<HistoryHealth, string> warning) =>
            found.Select(warning).Where(text => text.Length > 0).Take(1);
    }

    public static Finding CreateHistoryFailure(string why) =>
        new(FindingCode.HistoryFailing, Redaction.RedactText(why), $"{StoreRemedy}.");

    public static Finding CheckSettings(ImmutableArray<NodeView> nodes) =>
        nodes.Where(node => node.Disagreement is not null).ToList() is { Count: > 0 } differing
            ? new Finding(
                FindingCode.SettingsDiffer,
                string.Join("; ", differing.Select(node => $"node {node.Name}: {node.Disagreement}")),
                "Use the same values for these settings on all nodes, and reload or restart the nodes that you change."
            )
            : Finding.Ok("settings", "Cluster-wide settings match on all nodes");

    public static IEnumerable<Finding> CheckPauses(ClusterView cluster)
    {
        const string remedy = "Run 'dcron cluster resume' to resume them.";
        return from pause in cluster.Pauses
            where pause.Label is null
            select pause.By == ClusterFindings.RestorePauseAuthor
                ? ClusterFindings.UnfinishedRestore(pause.Reason)
                : new Finding(FindingCode.AllPaused, DescribePause(pause), remedy) { Since = pause.At };
    }

    public static IEnumerable<Finding> CheckNodesAwaitingRestart(
        IEnumerable<AwaitedNode> nodes,
        ImmutableArray<NodeView> members
    ) =>
        from node in nodes
        let attempts = DisplayText.Pluralize(node.AttemptCount, "attempt waits", "attempts wait")
        let isReplaced = members.Any(one => one.Name == node.Name && one.Status == NodeStatus.Up)
        select new Finding(
            FindingCode.NodeAwaited,
            $"{(isReplaced ? "An earlier process of " : "")}{node.Name} is offline, and {attempts} for it until {Instants.Format(node.AwaitedUntil)}",
            isReplaced
                ? "They are then recorded as lost."
                : $"Start dcrond there. Run 'dcron cluster down {node.Name}' only if the machine is dead, because commands may still be running on it."
        ).ForNodes(node.Name);

    public static IEnumerable<Finding> CheckStalls(ClusterView cluster)
    {
        const string unsupported = "stalls are not detected by the release of the active scheduler";
        if (cluster.Stalls is not { } stalls)
            return [new(FindingCode.StallsUnknown, unsupported, "Upgrade all nodes.")];
        return stalls.Select(ClusterFindings.FromStall);
    }

    private static string DescribePause(PauseRule pause)
    {
        var until = pause.Until is { } end ? $" until {Instants.Format(end)}" : "";
        var by = pause.By.Length > 0 ? $" by {pause.By}" : "";
        var reason = pause.Reason.Length > 0 ? $": {StoredReason.ToDisplayText(pause.Reason)}" : "";
        return $"All jobs are paused since {Instants.Format(pause.At)}{until}{by}{reason}";
    }
}
