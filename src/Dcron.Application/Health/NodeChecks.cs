using Dcron.Actors.Executor;
using Dcron.Core.Membership;

namespace Dcron.Application.Health;

/// <summary>Pure functions that compute findings about nodes.</summary>
internal static class NodeChecks
{
    // The warning expires, because a node that was replaced under another name never returns.
    private const int DownedWarningHours = 24;

    /// <summary>Checks the crontabs of the responding node.</summary>
    /// <param name="hidesCause">Set for label-restricted callers, because crontab problems name every team's
    /// files.</param>
    public static IEnumerable<Finding> CheckCrontabs(NodeCrontabs crontabs, bool hidesCause)
    {
        if (crontabs.WhyNoLineRuns is { } why)
            return
            [
                new(
                    "cron",
                    "no-valid-line",
                    Severity.Critical,
                    $"The crontab has no valid line{(hidesCause ? "" : $": {why}")}",
                    "Correct the file."
                ),
            ];
        if (crontabs.Settings.StandaloneCrontabPath is not null)
            return [];

        var behavior = $"This node runs crontabs as {crontabs.Settings.Flavor.Title} does";
        if (crontabs.Settings.SuggestedFlavor is { } own)
        {
            var remedy = $"Set dcron.crontabs.flavor = {own.Name}, and restart the node.";
            return [new("cron", "cron-flavor", Severity.Advice, $"{behavior}, but its system has {own.Title}", remedy)];
        }

        if (crontabs.MisnamedFiles is [] || hidesCause)
            return [Finding.Ok("cron", behavior)];
        var skipped = $"{behavior}, and so skips {string.Join(", ", crontabs.MisnamedFiles)}";
        return
        [
            new(
                "cron",
                "file-skipped",
                Severity.Advice,
                skipped,
                "To run a file, use only letters, digits, '_' and '-' in its name."
            ),
        ];
    }

    public static bool IsUnreachableOrDown(NodeView node) => node.Status is NodeStatus.Unreachable or NodeStatus.Down;

    /// <param name="list">The membership table. Null if the cluster has none, or no scheduler responds.</param>
    public static IEnumerable<Finding> CheckNodes(ImmutableArray<NodeView> all, MemberList? list, DateTimeOffset now)
    {
        List<NodeView> nodes = [.. all];
        var members = CheckMembers(nodes)
            ?? CheckDownedNodes(nodes, list, now)
            ?? Finding.Ok("nodes", $"{nodes.Count} of {nodes.Count} reachable");
        return
        [
            members,
            CheckClocks(nodes),
            CheckVersions(nodes),
            .. CheckReportedProblems(nodes),
            .. GetConfigurationAdvice(nodes),
        ];
    }

    private static Finding? CheckMembers(List<NodeView> nodes)
    {
        if (nodes.FindAll(IsUnreachableOrDown) is { Count: > 0 } away)
            return CreateWarningFinding(
                "nodes",
                "node-unreachable",
                away,
                names => $"{names} cannot be reached",
                "Restart them, or check the network between the nodes."
            );
        return nodes.Exists(IsExecutor) ? null : ClusterFindings.NoExecutor;
    }

    // A failed node disappears from the members once it is downed, so only the membership table shows that it is
    // missing.
    private static Finding? CheckDownedNodes(List<NodeView> nodes, MemberList? list, DateTimeOffset now)
    {
        var changes = (list?.Changes ?? []).SelectMany(
            change => change.Nodes,
            (change, node) => (node.Name, Change: change)
        );
        List<string> missing =
        [
            .. from ofNode in changes.GroupBy(one => one.Name, one => one.Change)
            let last = ofNode.Last()
            where
                last is { Kind: ListChangeKind.TakenOut, Why: ListChange.CrashedReason or ListChange.LostContactReason }
            where
                now - last.At < TimeSpan.FromHours(DownedWarningHours) && !nodes.Exists(node => node.Name == ofNode.Key)
            select ofNode.Key,
        ];
        return missing.Count == 0
            ? null
            : new Finding(
                "nodes",
                "node-downed",
                Severity.Warning,
                $"downed after a failure and still missing: {NameList.Summarize(missing)}",
                $"Run 'dcron cluster status' for the cause, then restart dcrond there. Otherwise, this warning expires after {DownedWarningHours} hours."
            ).ForNodes(missing);
    }

    private static Finding CheckClocks(List<NodeView> nodes)
    {
        if (nodes.FindAll(node => node.ClockOffset?.Duration() > NodeView.MaxClockOffset) is { Count: > 0 } wrong)
        {
            var each = string.Join(
                "; ",
                wrong.Select(node => $"{node.Name} is off by {(long)node.ClockOffset!.Value.TotalMilliseconds}ms")
            );
            return CreateWarningFinding(
                "clocks",
                "clock-skew",
                wrong,
                _ => each,
                "Synchronize the clocks with NTP. Each node starts jobs by its own clock."
            );
        }

        // Only executors report their time, once they have found the scheduler's node. A single node cannot have clock
        // skew.
        const string remedy =
            "A new node is measured within seconds. If this persists, check that the node is reachable.";
        return
            nodes.FindAll(node => nodes.Count > 1 && IsExecutor(node) && node.ClockOffset is null)
                is { Count: > 0 } unknown
            ? CreateWarningFinding("clocks", "clock-unknown", unknown, names => $"not measured on {names}", remedy)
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
        var each = string.Join(
            "; ",
            versions.Select(same => $"{same.Key} on {NameList.Summarize(GetNodeNames(same))}")
        );
        return new(
            "versions",
            "versions-differ",
            Severity.Warning,
            each,
            "This is expected during an upgrade. Otherwise, upgrade the remaining nodes."
        );
    }

    // Reports every problem key, including unknown ones from a later release.
    private static IEnumerable<Finding> CheckReportedProblems(List<NodeView> nodes) =>
        nodes
            .SelectMany(node => node.Problems.Keys)
            .Distinct()
            .SelectMany(check =>
                DescribeReportedProblem(check, nodes.FindAll(node => node.Problems.ContainsKey(check)))
            );

    private static IEnumerable<Finding> DescribeReportedProblem(string check, List<NodeView> affected)
    {
        // These problems concern each node's own files, so list every distinct one.
        if (check is "crontabs" or NodeProblems.SecurityKey)
        {
            // A node with a security problem still runs work, so this is only advice.
            var severity = check == NodeProblems.SecurityKey ? Severity.Advice : Severity.Warning;
            return from same in NodeProblems.GroupNodesByProblem(
                    affected.Select(node => (node.Name, (string?)node.Problems[check]))
                )
                select new Finding(
                    check,
                    $"{check}-problem",
                    severity,
                    $"on {NameList.Summarize([.. same])}: {same.Key}",
                    ""
                ).ForNodes([.. same]);
        }

        if (check == NodeProblems.NameClashKey)
        {
            return affected.Select(node =>
                CreateWarningFinding(
                    check,
                    "name-clash",
                    [node],
                    name => $"a second machine uses the node name {name}, as a clone of it would",
                    node.Problems[check]
                )
            );
        }

        var summary = check switch
        {
            "reload" => "the reloaded configuration is not in effect",
            "shim" => "the shim that runs the commands has a problem",
            _ => "there is a problem",
        };
        var example = affected.Find(node => node.Problems[check].Length > 0);
        var remedy = example is null ? "Check their logs." : $"On {example.Name}: {example.Problems[check]}";
        return [CreateWarningFinding(check, $"{check}-problem", affected, names => $"{summary} on {names}", remedy)];
    }

    private static IEnumerable<Finding> GetConfigurationAdvice(List<NodeView> nodes)
    {
        if (nodes.FindAll(node => node.InheritsAllVariables) is { Count: > 0 } open)
        {
            yield return CreateWarningFinding(
                "environment",
                "environment-inherited",
                open,
                names => $"jobs on {names} inherit the node's environment, including any passwords in it",
                "List the variables that they need in dcron.executor.inherit-environment."
            ) with
            {
                Severity = Severity.Advice,
            };
        }

        if (nodes.FindAll(node => node.CouldAdopt) is { Count: > 0 } exposed)
        {
            yield return CreateWarningFinding(
                "adoption",
                "adoption-off",
                exposed,
                names => $"running commands on {names} lose their results when the node crashes or restarts",
                "Set dcron.executor.orphans = adopt there, and restart the node."
            ) with
            {
                Severity = Severity.Advice,
            };
        }
    }

    private static Finding CreateWarningFinding(
        string check,
        string code,
        List<NodeView> nodes,
        Func<string, string> cause,
        string remedy
    ) =>
        new Finding(check, code, Severity.Warning, cause(NameList.Summarize(GetNodeNames(nodes))), remedy).ForNodes(
            GetNodeNames(nodes)
        );

    private static bool IsExecutor(NodeView node) => node.Roles.Contains(NodeRoles.Executor);

    private static List<string> GetNodeNames(IEnumerable<NodeView> nodes) => [.. nodes.Select(node => node.Name)];
}
