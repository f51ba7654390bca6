using Dcron.Actors.Executor;
using Dcron.Core.Membership;

namespace Dcron.Application.Health;

/// <summary>Pure functions that compute findings about nodes.</summary>
internal static class NodeChecks
{
    // An older failure is reported like any other absence.
    private const int DownedWarningHours = 24;

    // A restart does not degrade the cluster.
    private static readonly TimeSpan RestartPeriod = TimeSpan.FromMinutes(1);

    /// <summary>Checks the crontabs of the responding node.</summary>
    /// <param name="hidesCause">Set for label-restricted callers, because crontab problems name every team's
    /// files.</param>
    public static IEnumerable<Finding> CheckCrontabs(NodeCrontabs crontabs, bool hidesCause)
    {
        if (crontabs.InvalidCrontabError is { } why)
        {
            var cause = $"The crontab has no valid line{(hidesCause ? "" : $": {why}")}";
            return [new(FindingCode.NoValidLine, cause, "Correct the file.")];
        }
        if (crontabs.Settings.StandaloneCrontabPath is not null)
            return [];

        var behavior = $"This node runs crontabs as {crontabs.Settings.Flavor.DisplayName} does";
        if (crontabs.Settings.SuggestedFlavor is { } own)
        {
            var remedy = $"Set dcron.crontabs.flavor = {own.Name}, and restart the node.";
            return [new(FindingCode.CronFlavor, $"{behavior}, but its system has {own.DisplayName}", remedy)];
        }

        if (crontabs.MisnamedFiles is [] || hidesCause)
            return [Finding.Ok("cron", behavior)];
        var skipped = $"{behavior}, and so skips {string.Join(", ", crontabs.MisnamedFiles)}";
        const string rename = "To run a file, use only letters, digits, '_' and '-' in its name.";
        return [new(FindingCode.FileSkipped, skipped, rename)];
    }

    public static bool IsUnreachableOrDown(NodeView node) => node.Status is NodeStatus.Unreachable or NodeStatus.Down;

    /// <param name="cluster">Null if no scheduler responds.</param>
    public static IEnumerable<Finding> CheckNodes(
        ImmutableArray<NodeView> all,
        ClusterView? cluster,
        DateTimeOffset now
    )
    {
        List<NodeView> nodes = [.. all];
        var absent = cluster?.GetAbsentNodes() ?? [];
        var members = CheckReachabilityAndExecutors(nodes)
            ?? CheckDownedNodes(nodes, cluster, now)
            ?? CheckAbsentNodes(absent, now)
            ?? Finding.Ok("nodes", $"{nodes.Count} of {nodes.Count + absent.Count} reachable");
        return
        [
            members,
            CheckClocks(nodes),
            CheckVersions(nodes),
            .. CheckReportedProblems(nodes),
            .. GetConfigurationAdvice(nodes),
        ];
    }

    private static Finding? CheckReachabilityAndExecutors(List<NodeView> nodes)
    {
        const string remedy = "Restart them, or check the network between the nodes.";
        if (nodes.FindAll(IsUnreachableOrDown) is { Count: > 0 } away)
            return CreateFinding(FindingCode.NodeUnreachable, away, names => $"{names} cannot be reached", remedy);
        return nodes.Exists(IsExecutor) ? null : ClusterFindings.NoExecutor;
    }

    private static Finding? CheckAbsentNodes(List<NodeRecord> absent, DateTimeOffset now)
    {
        var missing = absent.FindAll(node => node.IsMissing && now - node.Since >= RestartPeriod);
        if (missing.Count == 0)
            return null;
        var names = missing.ConvertAll(node => node.Name);
        var cause = missing is [var one]
            ? $"{one.Name} is absent since {Instants.Format(one.Since)}: {one.Reason}"
            : $"{NameList.Summarize(names)} are absent";
        var remedy = $"Start dcrond there. {AdviseRemoval(names[0], missing[0])}";
        return new Finding(FindingCode.NodeAbsent, cause, remedy) { Since = missing.Min(node => node.Since) }.ForNodes(
            names
        );
    }

    // A member's failure is reported at once, even under a scheduler without node records.
    private static Finding? CheckDownedNodes(List<NodeView> nodes, ClusterView? cluster, DateTimeOffset now)
    {
        var changes = (cluster?.List?.Changes ?? []).SelectMany(
            change => change.Nodes,
            (change, node) => (node.Name, Change: change)
        );
        List<string> missing =
        [
            .. from ofNode in changes.GroupBy(one => one.Name, one => one.Change)
            let last = ofNode.Last()
            where
                last
                    is {
                        Kind: ListChangeKind.TakenOut,
                        Why: ListChange.CrashedReason or ListChange.LostContactReason or ListChange.SplitReason
                    }
            where
                now - last.At < TimeSpan.FromHours(DownedWarningHours) && !nodes.Exists(node => node.Name == ofNode.Key)
            where cluster?.OfflineNodes?.Any(node => node.Name == ofNode.Key && node.IsMissing) != false
            select ofNode.Key,
        ];
        if (missing.Count == 0)
            return null;
        var cause = $"downed after a failure and still missing: {NameList.Summarize(missing)}";
        var remedy =
            "Run 'dcron cluster status' for the cause, then restart dcrond there. "
            + AdviseRemoval(missing[0], cluster?.OfflineNodes?.FirstOrDefault(node => node.Name == missing[0]));
        return new Finding(FindingCode.NodeDowned, cause, remedy).ForNodes(missing);
    }

    // Revoking also retires the node, and only that removes its member from the managed etcd.
    private static string AdviseRemoval(string name, NodeRecord? record)
    {
        var verb = record is { Key.Length: > 0 } && record.Roles.Contains(NodeRoles.Scheduler) ? "revoke" : "retire";
        return $"If it is gone for good, run 'dcron node {verb} {name}'.";
    }

    private static Finding CheckClocks(List<NodeView> nodes)
    {
        if (nodes.FindAll(node => node.ClockOffset?.Duration() > NodeView.MaxClockOffset) is { Count: > 0 } wrong)
        {
            var offsets = wrong.Select(node =>
                $"{node.Name} is off by {(long)node.ClockOffset!.Value.TotalMilliseconds}ms"
            );
            const string synchronize = "Synchronize the clocks with NTP. Each node starts jobs by its own clock.";
            return CreateFinding(FindingCode.ClockSkew, wrong, _ => string.Join("; ", offsets), synchronize);
        }

        // Warn about unmeasured clocks only for executors, because only they report their time, once they have found
        // the scheduler's node. A single node cannot have clock skew.
        const string remedy =
            "A new node is measured within seconds. If this persists, check that the node is reachable.";
        var unknown = nodes.FindAll(node => nodes.Count > 1 && IsExecutor(node) && node.ClockOffset is null);
        return unknown.Count > 0
            ? CreateFinding(FindingCode.ClockUnknown, unknown, names => $"not measured on {names}", remedy)
            : Finding.Ok("clocks", "all executor clocks agree within half a second");
    }

    private static Finding CheckVersions(List<NodeView> nodes)
    {
        var versions = nodes
            .Where(node => node.Version is not null)
            .GroupBy(node => node.Version!)
            .OrderBy(same => same.Key, StringComparer.Ordinal)
            .ToList();
        if (versions.Count <= 1)
            return Finding.Ok("versions", $"{versions.FirstOrDefault()?.Key ?? Release.Version} on all nodes");
        var each = versions.Select(same => $"{same.Key} on {NameList.Summarize(GetNodeNames(same))}");
        const string remedy = "This is expected during an upgrade. Otherwise, upgrade the remaining nodes.";
        return new(FindingCode.VersionsDiffer, string.Join("; ", each), remedy);
    }

    // Reports every problem key, including unknown ones from a later release.
    private static IEnumerable<Finding> CheckReportedProblems(List<NodeView> nodes) =>
        from check in nodes.SelectMany(node => node.Problems.Keys).Distinct()
        from finding in DescribeReportedProblem(check, nodes.FindAll(node => node.Problems.ContainsKey(check)))
        select finding;

    private static IEnumerable<Finding> DescribeReportedProblem(string check, List<NodeView> affected)
    {
        // These problems concern each node's own files, so list every distinct one.
        var (code, fix) = check switch
        {
            "crontabs" => (
                FindingCode.CrontabsProblem,
                "If a file is named, correct it, and test it with 'dcron check FILE'."
            ),
            "certificates" => (FindingCode.CertificateExpiring, "Renew it, as docs/operate/tls.md describes."),
            _ => (check == NodeProblems.SecurityKey ? FindingCode.SecurityProblem : null, ""),
        };
        var problems = affected.Select(node => (node.Name, (string?)node.Problems[check]));
        if (code is not null)
            return from same in NodeProblems.GroupNodesByProblem(problems)
                let cause = $"on {NameList.Summarize([.. same])}: {same.Key}"
                select new Finding(code, cause, fix) { Detail = same.Key }.ForNodes([.. same]);

        if (check == NodeProblems.NameClashKey)
        {
            static string Cause(string name) => $"a second machine uses the node name {name}, as a clone of it would";
            return affected.Select(node => CreateFinding(FindingCode.NameClash, [node], Cause, node.Problems[check]));
        }

        (code, var summary) = check switch
        {
            "reload" => (FindingCode.ReloadProblem, "the reloaded configuration is not in effect"),
            "shim" => (FindingCode.ShimProblem, "the shim that runs the commands has a problem"),
            _ => (FindingCode.NodeProblem, "there is a problem"),
        };
        var example = affected.Find(node => node.Problems[check].Length > 0);
        var remedy = example is null ? "Check their logs." : $"On {example.Name}: {example.Problems[check]}";
        return [CreateFinding(code, affected, names => $"{summary} on {names}", remedy) with { CheckName = check }];
    }

    private static IEnumerable<Finding> GetConfigurationAdvice(List<NodeView> nodes)
    {
        if (nodes.FindAll(node => node.InheritsAllVariables) is { Count: > 0 } open)
            yield return CreateFinding(
                FindingCode.EnvironmentInherited,
                open,
                names => $"jobs on {names} inherit the node's environment, including any passwords in it",
                "List the variables that they need in dcron.executor.inherit-environment."
            );
        if (nodes.FindAll(node => node.CouldAdopt) is { Count: > 0 } exposed)
            yield return CreateFinding(
                FindingCode.AdoptionOff,
                exposed,
                names => $"running commands on {names} lose their results when the node crashes or restarts",
                "Set dcron.executor.orphans = adopt there, and restart the node."
            );
    }

    private static Finding CreateFinding(FindingCode code, List<NodeView> on, Func<string, string> cause, string fix) =>
        new Finding(code, cause(NameList.Summarize(GetNodeNames(on))), fix).ForNodes(GetNodeNames(on));

    private static bool IsExecutor(NodeView node) => node.Roles.Contains(NodeRoles.Executor);

    private static List<string> GetNodeNames(IEnumerable<NodeView> nodes) => [.. nodes.Select(node => node.Name)];
}
