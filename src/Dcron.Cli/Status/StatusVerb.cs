using Dcron.Cli.Commands;
using Dcron.Cli.Doctor;
using Dcron.Cli.Nodes;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Status;

/// <summary>A one-screen health summary, with the problems that <c>dcron doctor</c> finds.</summary>
internal static class StatusVerb
{
    private const string UnhealthyStatus = "unhealthy";
    private const int MaxQueueItems = 100;

    // Leaves room for the verdict on standard error and for the prompt.
    private const int ScreenLines = 22;

    public static Verb Build(GlobalOptions options)
    {
        var compat = CompatibleRows.CreateOption();
        return new Verb(
            "status",
            "Shows whether the cluster is healthy and due work is starting. Exits with 0 if healthy or degraded, 1 if unhealthy, 3 if unreachable.",
            "dcron status",
            options,
            async (parsed, session, cancel) =>
            {
                var report = await FetchReportAsync(session, parsed.GetValue(compat) is not null, cancel);
                session.Print(json => WriteJson(json, report), [report.Status], () => Print(session.Terminal, report));
                if (report.Status == UnhealthyStatus)
                    throw Failure.CreateRefused("The cluster is unhealthy. Run 'dcron doctor' for all checks.", []);
            }
        )
        {
            compat,
        };
    }

    private static async Task<Report> FetchReportAsync(Session session, bool isCompatible, CancellationToken cancel)
    {
        var api = session.Api;
        var findings = (await ServerFindings.FetchWithEndpointCheckAsync(session, cancel)).Rows;
        if (findings is [{ CheckName: "endpoint", Status: CheckRow.FailStatus } unreachable])
            throw Failure.CreateUnreachable(unreachable.Cause);
        // The scheduler does not list outage alerts, because a node sends them without it.
        List<string> outages = [.. findings.Select(row => row.OutageAlert).OfType<string>().Distinct()];
        if (isCompatible)
            findings = CompatibleRows.ForStatus(findings);
        if (findings.Exists(finding => finding is { CheckName: "scheduler", Status: CheckRow.FailStatus }))
            return new(api.Connection.Endpoint, findings, null, null, outages);

        var cluster = (await FetchOrAddWarningAsync("cluster", () => api.GetClusterAsync(cancel), findings))?.Value;
        if (isCompatible)
        {
            var count = () => api.CountJobsAsync(new JobFilter { Blocked = true }, cancel);
            if (await FetchOrAddWarningAsync(CompatibleRows.JobsCheckName, count, findings) is > 0 and var blocked)
                findings.Add(CompatibleRows.CreateBlockedJobsRow(blocked));
        }

        var alerts = await FetchOrAddWarningAsync("alerts", () => api.GetAlertStatusAsync(cancel), findings);
        var firing = alerts?.Value.OpenCount + outages.Count;
        var queue = await FetchOrAddWarningAsync("queue", () => api.GetQueueAsync(MaxQueueItems, cancel), findings);
        var waiting = queue?.Value.Items.Count ?? 0;
        return new(api.Connection.Endpoint, findings, cluster, firing, outages)
        {
            WaitingExecutionCount = waiting,
            Causes = isCompatible ? [] : await FailureCauses.ReadForTerminalAsync(session, cancel),
        };
    }

    // A failed request becomes a warning, so that the other findings are still shown.
    private static async Task<T?> FetchOrAddWarningAsync<T>(string check, Func<Task<T>> read, List<CheckRow> findings)
    {
        try
        {
            return await read();
        }
        catch (Failure failure)
        {
            // An older release without the alerts or queue API returns 404, and one without a job filter 400.
            if (failure.HttpStatus is not (400 or 404))
                findings.Add(CheckRow.Create(check, "no-response", "warning", failure.Message));
            return default;
        }
    }

    private static void Print(Terminal terminal, Report report)
    {
        var facts = new KeyValueList();
        facts.Add("status", report.Status);
        facts.Add("endpoint", report.Endpoint);
        if (report.Cluster is { } cluster)
        {
            var since = cluster.Scheduler.Since;
            var active =
                $"term {cluster.Scheduler.Term}, "
                + (
                    terminal.OutIsTerminal
                        ? $"began {DisplayText.FormatRelative(since, terminal.Clock.GetUtcNow())}"
                        : $"active since {since.ToDisplayText()}"
                );
            facts.Add("scheduler", $"{cluster.Scheduler.Node} ({active})");
            var away = cluster.Awaited ?? [];
            var nodes = NodeCommands.ListCountedNodes(cluster, terminal);
            var removed = away.Select(node => node.Node).Except(nodes.Select(node => node.Name)).Count();
            var moreOffline = removed == 0 ? "" : $", {removed} more offline";
            facts.Add("nodes", $"{report.NodesUp} of {nodes.Count} up{moreOffline}");
            var absent = NodeCommands.DescribeOffline(cluster.Absent ?? []).ToList();
            facts.Add(
                "absent",
                terminal.OutIsTerminal && absent.Count > 1
                    ? NameList.Summarize([.. cluster.Absent!.Select(node => node.Name)])
                    : string.Join('\n', absent)
            );
            var running = cluster.Members.Sum(node => node.Running ?? 0);
            var queued = cluster.Members.Sum(node => node.Queued ?? 0);
            var limited = report.WaitingExecutionCount;
            var orMore = limited < MaxQueueItems ? "" : " or more";
            var waiting = limited == 0 ? "" : $", {limited}{orMore} waiting for a concurrency limit";
            var awaited = away.Count == 0 ? "" : $", {away.Sum(node => node.Attempts)} on offline nodes";
            facts.Add("attempts", $"{running} running{awaited}, {queued} queued{waiting}");
            facts.Add("paused labels", string.Join(", ", cluster.Pauses.Select(pause => pause.Label).OfType<string>()));
        }

        var outages = report.OutageAlerts is [] ? "" : $", including {string.Join(" and ", report.OutageAlerts)}";
        // A terminal counts as the alert lists do, which have no outage alerts.
        if (terminal.OutIsTerminal && report is { FiringAlertCount: { } all, OutageAlerts: [_, ..] own })
            facts.Add("alerts", $"{all - own.Count} firing, plus {string.Join(" and ", own)}");
        else if (report.FiringAlertCount is { } firing)
            facts.Add("alerts", $"{firing} firing{outages}");
        else if (outages.Length > 0)
            facts.Add("alerts", $"at least {report.OutageAlerts.Count} firing{outages}");
        foreach (var problem in terminal.OutIsTerminal ? [] : report.Problems)
            facts.Add(
                problem.Status == CheckRow.FailStatus ? "problem" : "warning",
                $"{problem.CheckName}: {problem.CauseAndRemedy}"
            );
        facts.Print(terminal);
        if (!terminal.OutIsTerminal || report.Problems.Count == 0)
            return;

        var width = ProblemSummary.GetWidth(terminal);
        terminal.Out.WriteLine();
        ProblemSummary
            .Format(report.Problems, report.Causes, width, ScreenLines - 1 - facts.CountLines(width))
            .ForEach(terminal.Out.WriteLine);
    }

    private static void WriteJson(Utf8JsonWriter json, Report report)
    {
        json.WriteStartObject();
        json.WriteString("status", report.Status);
        json.WriteString("endpoint", report.Endpoint);
        if (report.Cluster is { } cluster)
        {
            json.WriteString("scheduler", cluster.Scheduler.Node);
            json.WriteNumber("nodes", cluster.Members.Count);
            json.WriteNumber("nodesUp", report.NodesUp);
            if (cluster.Absent is { Count: > 0 } absent)
                json.WriteNumber("nodesAbsent", absent.Count);
        }

        if (report.FiringAlertCount is { } firing)
            json.WriteNumber("firingAlerts", firing);
        json.WritePropertyName("problems");
        CheckRow.WriteJsonArray(json, report.Problems);
        json.WriteEndObject();
    }

    private sealed record Report(
        string Endpoint,
        List<CheckRow> Findings,
        ClusterResponse? Cluster,
        int? FiringAlertCount,
        List<string> OutageAlerts
    )
    {
        /// <summary>Executions waiting for a concurrency limit. No node counts them as queued yet.</summary>
        public int WaitingExecutionCount { get; init; }

        public IReadOnlyList<CauseResponse> Causes { get; init; } = [];

        /// <summary>The problems, with failures first.</summary>
        public List<CheckRow> Problems { get; } =
        [.. Findings.Where(one => one.IsProblem).OrderBy(one => one.Status != CheckRow.FailStatus)];

        public string Status =>
            Problems switch
            {
                [] => "healthy",
                [{ Status: CheckRow.FailStatus }, ..] => UnhealthyStatus,
                _ => "degraded",
            };

        public int NodesUp => Cluster?.Members.Count(node => node.Status == "up") ?? 0;
    }
}
