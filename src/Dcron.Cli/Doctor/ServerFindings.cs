using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using Dcron.Core.Findings;
using Dcron.Core.Nodes;

namespace Dcron.Cli.Doctor;

/// <summary>The server's findings, plus the client-side checks of connectivity and version.</summary>
/// <param name="RootCause">Null if no check has failed.</param>
internal sealed record ServerFindings(List<CheckRow> Rows, CheckRow? RootCause)
{
    private const string HiddenDetail = "No details, because the node cannot verify your token. See its log.";

    private static string ClientVersion => typeof(ServerFindings).Assembly.GetName().Version!.ToString(fieldCount: 3);

    /// <exception cref="Failure">The server responds, but denies access.</exception>
    public static async Task<ServerFindings> FetchWithEndpointCheckAsync(Session session, CancellationToken cancel)
    {
        var api = session.Api;
        var clock = session.Terminal.Clock;
        var began = clock.GetTimestamp();
        try
        {
            var (rows, root) = await FetchAsync(api, cancel);
            var timing = $"{api.Connection.Endpoint} responded in {clock.GetElapsedTime(began).TotalMilliseconds:0} ms";
            return new([CheckRow.Create("endpoint", "ok", "ok", timing), .. rows], root);
        }
        catch (Failure failure) when (failure.HttpStatus is not (401 or 403))
        {
            var unreachable = CheckRow.Create("endpoint", "no-response", "critical", failure.Message);
            return new([unreachable], unreachable);
        }
    }

    /// <summary>Prints the problems of notification channels. The alert commands call it, because a broken channel
    /// means that alerts are not delivered.</summary>
    public static async Task WarnOfChannelProblemsAsync(Session session, CancellationToken cancel)
    {
        var findings = await FetchWithEndpointCheckAsync(session, cancel);
        foreach (var row in findings.Rows.Where(row => row is { CheckName: "channels", IsProblem: true }))
            session.Terminal.PrintNote(row.CauseAndRemedy);
    }

    private static async Task<ServerFindings> FetchAsync(DcronApiClient api, CancellationToken cancel)
    {
        try
        {
            var report = (await api.GetFindingsAsync(cancel)).Value;
            var findings = report.Findings.Select(finding => ToRow(finding, report.Version));
            return new([.. findings], report.RootCause is { } root ? new CheckRow(root) : null);
        }
        catch (Failure failure) when (failure.HttpStatus is 404 or 503)
        {
            // The server predates the findings API (404), or cannot verify the token without a scheduler (503).
            var health = await api.GetHealthAsync(cancel);
            var rows = health.Value.Checks.Select(check => ToRow(check.Key, check.Value)).ToList();
            if (failure.HttpStatus == 404)
                rows.AddRange(await RunLegacyServerChecksAsync(api, rows, cancel));
            else
                rows.Add(CheckRow.Create("nodes", "no-response", "critical", failure.Message));
            return new(rows, rows.Find(row => row is { Status: CheckRow.FailStatus, Cause: not HiddenDetail }));
        }
    }

    // Runs the only checks besides readiness that can fail on an older server, so that scripts keep getting the same
    // exit codes.
    private static async Task<List<CheckRow>> RunLegacyServerChecksAsync(
        DcronApiClient api,
        List<CheckRow> readiness,
        CancellationToken cancel
    )
    {
        var found = new List<Finding>();
        var nodes = await api.ListNodesAsync(cancel: cancel);
        if (!nodes.Any(node => node.Value.Roles.Contains(NodeRoles.Executor)))
            found.Add(ClusterFindings.NoExecutor);
        if (readiness.Exists(row => row is { CheckName: "scheduler", Status: CheckRow.OkStatus }))
        {
            foreach (var pause in (await api.GetClusterAsync(cancel)).Value.Pauses)
                if (pause.By == ClusterFindings.RestorePauseAuthor && string.IsNullOrEmpty(pause.Label))
                    found.Add(ClusterFindings.UnfinishedRestore(pause.Reason));
        }

        var rows = found.Select(one =>
            CheckRow.Create(one.CheckName, one.Code.Name, "critical", one.Cause, one.Remedy)
        );
        return [.. rows, CreateVersionWarning("this node runs an earlier release, so some warnings are missing")];
    }

    private static CheckRow CreateVersionWarning(string cause)
    {
        const string remedy = "Install the dcron version that matches the nodes.";
        return CheckRow.Create("versions", "client-differs", "warning", cause, remedy);
    }

    private static CheckRow ToRow(FindingResponse finding, string version) =>
        finding is { Check: "versions", Severity: "ok" } && version != ClientVersion
            ? CreateVersionWarning($"the nodes run {version}, but this dcron is {ClientVersion}")
            : new CheckRow(finding);

    private static CheckRow ToRow(string check, HealthCheckItem item)
    {
        var severity = item.Status == "failed" || item.Critical ? "critical" : item.Status;
        var detail = item is { Detail: "", Status: not "ok" } ? HiddenDetail : item.Detail;
        return CheckRow.Create(check, item.Status, severity, detail);
    }
}
