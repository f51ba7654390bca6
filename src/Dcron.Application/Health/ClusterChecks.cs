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
        return new(check, "no-response", Severity.Critical, why, remedy);
    }

    public static Finding CheckMembership(ImmutableArray<NodeView> nodes)
    {
        var up = nodes.Count(node => node.Status == NodeStatus.Up);
        var detail = $"{up} of {nodes.Length} nodes are up";
        return up == 0 ? CreateNoResponseFinding("cluster", detail) with { Code = "not-joined" }
            : nodes.Any(NodeChecks.IsUnreachableOrDown)
                ? new Finding("cluster", "nodes-away", Severity.Warning, detail, "")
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
        return CreateNoResponseFinding("journal", cause) with { Code = "journal-down" };
    }

    public static Finding CheckStoreHealth(StoreStatus store)
    {
        if (store.IsHealthy)
            return Finding.Ok("store", store.Description);
        var severity = store.IsCritical ? Severity.Critical : Severity.Warning;
        return new("store", "store-unhealthy", severity, store.Description, store.Remedy);
    }

    public static Finding CreateUnknownFormatFinding(string why)
    {
        const string remedy = $"{StoreRemedy} and this node's connection to it.";
        return new(
            "format",
            "store-unreachable",
            Severity.Warning,
            $"The store {why}, so its format is unknown",
            remedy
        );
    }

    public static Finding CheckHistory(ImmutableArray<HistoryHealth> found)
    {
        const string remedy =
            "Jobs still run, but their history may be incomplete. See docs/operate/history-retention.md.";
        if (found.IsEmpty)
            return Warning("history-unreachable", "No history writer is responding");
        if (found.FirstOrDefault(one => one.Failing is not null) is { } failing)
            return Warning(
                "history-failing",
                $"History writes have been failing since {failing.Since:u}. {failing.Failing}"
            );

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
            : Warning("history-incomplete", warnings.Aggregate((a, b) => $"{a.TrimEnd('.')}. {b}"));

        IEnumerable<string> First(Func<HistoryHealth, string> warning) =>
            found.Select(warning).Where(text => text.Length > 0).Take(1);

        static Finding Warning(string code, string cause) => new("history", code, Severity.Warning, cause, remedy);
    }

    public static Finding CheckSettings(ImmutableArray<NodeView> nodes) =>
        nodes.Where(node => node.Disagreement is not null).ToList() is { Count: > 0 } differing
            ? new Finding(
                "settings",
                "settings-differ",
                Severity.Warning,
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
                : new Finding("pause", "all-paused", Severity.Warning, DescribePause(pause), remedy)
                {
                    Since = pause.At,
                };
    }

    public static IEnumerable<Finding> CheckNodesAwaitingRestart(IEnumerable<AwaitedNode> nodes) =>
        from node in nodes
        let attempts = DisplayText.Pluralize(node.AttemptCount, "attempt waits", "attempts wait")
        select new Finding(
            "awaited",
            "node-awaited",
            Severity.Warning,
            $"{node.Name} is offline, and {attempts} for it until {Instants.Format(node.AwaitedUntil)}",
            $"Start dcrond there. Run 'dcron cluster down {node.Name}' only if the machine is dead, because commands may still be running on it."
        ).ForNodes(node.Name);

    public static IEnumerable<Finding> CheckStalls(ClusterView cluster)
    {
        const string unsupported = "stalls are not detected by the release of the active scheduler";
        if (cluster.Stalls is not { } stalls)
            return [new("work", "stalls-unknown", Severity.Warning, unsupported, "Upgrade all nodes.")];
        return from stall in stalls
            let finding = new Finding("work", stall.Cause, Severity.Critical, stall.Summary, stall.Remedy)
            {
                Since = stall.Since,
            }
            select finding.ForNodes(stall.Node);
    }

    private static string DescribePause(PauseRule pause)
    {
        var until = pause.Until is { } end ? $" until {Instants.Format(end)}" : "";
        var by = pause.By.Length > 0 ? $" by {pause.By}" : "";
        var reason = pause.Reason.Length > 0 ? $": {StoredReason.ToDisplayText(pause.Reason)}" : "";
        return $"All jobs are paused since {Instants.Format(pause.At)}{until}{by}{reason}";
    }
}
