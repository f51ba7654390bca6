using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Doctor;

/// <summary>The server's findings, with those that only a client can make: whether the server responds, and in which version.</summary>
/// <param name="RootCause">Null: no check has failed.</param>
internal sealed record ServerFindings(List<CheckRow> Rows, CheckRow? RootCause)
{
    private const string InstallMatching = "Install the dcron version that matches the nodes.";

    private static string Version => typeof(ServerFindings).Assembly.GetName().Version!.ToString(fieldCount: 3);

    /// <exception cref="Failure">The server responds, but refuses the caller.</exception>
    public static async Task<ServerFindings> ReadAsync(Session session, CancellationToken cancel)
    {
        var (api, clock) = (session.Api, session.Terminal.Clock);
        var began = clock.GetTimestamp();
        try
        {
            var (rows, root) = await FetchAsync(api, cancel);
            var endpoint = CheckRow.Of("endpoint", "ok", "ok", $"{api.Connection.Endpoint} responded in {clock.GetElapsedTime(began).TotalMilliseconds:0} ms");
            return new([endpoint, .. rows], root);
        }
        catch (Failure failure) when (failure.Status is not (401 or 403))
        {
            var unreachable = CheckRow.Of("endpoint", "no-response", "critical", failure.Message);
            return new([unreachable], unreachable);
        }
    }

    /// <summary>For commands about alerts, which are of no use if no channel delivers them.</summary>
    public static async Task NoteChannelsAsync(Session session, CancellationToken cancel)
    {
        foreach (var row in (await ReadAsync(session, cancel)).Rows.Where(row => row is { Check: "channels", IsProblem: true }))
            session.Terminal.Note(row.Text);
    }

    private static async Task<ServerFindings> FetchAsync(DcronApiClient api, CancellationToken cancel)
    {
        try
        {
            var report = (await api.GetFindingsAsync(cancel)).Value;
            return new([.. report.Findings.Select(finding => RowOf(finding, report.Version))], report.RootCause is { } root ? new CheckRow(root) : null);
        }
        catch (Failure failure) when (failure.Status is 404 or 503)
        {
            // A release before the list of findings, or a node that cannot check a token without a scheduler.
            var rows = (await api.GetHealthAsync(cancel)).Value.Checks.Select(check => RowOf(check.Key, check.Value)).ToList();
            rows.Add(failure.Status == 404
                ? CheckRow.Of("versions", "client-differs", "warning", "this node runs an earlier release, so only its readiness is checked", InstallMatching)
                : CheckRow.Of("nodes", "no-response", "critical", failure.Message));
            return new(rows, rows.Find(row => row.Status == CheckRow.Fail));
        }
    }

    private static CheckRow RowOf(FindingResponse finding, string version) => finding is { Check: "versions", Severity: "ok" } && version != Version
        ? CheckRow.Of("versions", "client-differs", "warning", $"the nodes run {version}, but this dcron is {Version}", InstallMatching)
        : new CheckRow(finding);

    private static CheckRow RowOf(string check, HealthCheckItem item) =>
        CheckRow.Of(check, item.Status, item.Status == "failed" || item.Critical ? "critical" : item.Status, item.Detail);
}
