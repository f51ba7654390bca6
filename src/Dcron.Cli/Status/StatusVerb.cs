using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Doctor;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Status;

/// <summary>A one-screen health summary. The verdict comes from the checks of <c>dcron doctor</c>, so the two agree.</summary>
internal static class StatusVerb
{
    private const string Unhealthy = "unhealthy";
    private const int MaxWaiting = 100;

    public static Verb Build(GlobalOptions options) => new(
        "status",
        "Shows whether the cluster is healthy and due work is starting. Exits with 0 if healthy or degraded, 1 if unhealthy, 3 if unreachable.",
        "dcron status",
        options,
        async (_, session, cancel) =>
        {
            var report = await ReadAsync(session, cancel);
            session.Print(json => Write(json, report), [report.Status], () => Print(session.Terminal, report));
            if (report.Status == Unhealthy) throw Failure.Refused("The cluster is unhealthy. Run 'dcron doctor' for all checks.", []);
        });

    private static async Task<Report> ReadAsync(Session session, CancellationToken cancel)
    {
        var (api, findings) = (session.Api, new List<Finding>());
        try
        {
            await foreach (var finding in new DoctorChecks(api, session.Terminal.Clock) { SkipsJobs = true }.RunAsync(cancel)) findings.Add(finding);
        }
        catch (Failure failure) when (failure is { ExitCode: ExitCode.Unreachable, Status: not null })
        {
            // The node is up, but has no active scheduler to ask.
            findings.Add(Finding.Bad("scheduler", failure.Message, ""));
        }

        findings.RemoveAll(finding => finding.IsAdvice);
        if (findings is [{ Check: "endpoint", Status: Finding.Fail } unreachable]) throw Failure.Unreachable(unreachable.What);
        if (findings.Exists(finding => finding is { Check: "scheduler", Status: Finding.Fail })) return new(api.Connection.Endpoint, findings, null, null);

        var cluster = (await TryAsync("cluster", () => api.GetClusterAsync(cancel), findings))?.Value;
        if (cluster?.Pauses.FirstOrDefault(pause => string.IsNullOrEmpty(pause.Label)) is { } all)
            findings.Add(Finding.Doubtful("pause", $"All jobs are paused {PauseOptions.Line(all)}", "Run 'dcron cluster resume' to resume them."));
        if (await TryAsync("jobs", () => api.CountJobsAsync(new JobFilter { Blocked = true }, cancel), findings) is > 0 and var blocked)
            findings.Add(Finding.Doubtful("jobs", $"{blocked} blocked or unreported", "Run 'dcron job list --blocked' for the causes."));
        var firing = (await TryAsync("alerts", () => api.GetAlertStatusAsync(cancel), findings))?.Value.OpenCount;
        if (firing > 0) findings.Add(Finding.Doubtful("alerts", $"{firing} firing", "Run 'dcron alert status' to list them."));
        var channels = await TryAsync("channels", () => ChannelFindings.ReadAsync(api, cancel), findings);
        findings.AddRange(channels?.Where(finding => !finding.IsAdvice) ?? []);
        var queue = await TryAsync("queue", () => api.GetQueueAsync(MaxWaiting, cancel), findings);
        return new(api.Connection.Endpoint, findings, cluster, firing) { Waiting = queue?.Value.Items.Count ?? 0 };
    }

    // What has been found so far is worth showing even if one more request fails.
    private static async Task<T?> TryAsync<T>(string check, Func<Task<T>> read, List<Finding> findings)
    {
        try
        {
            return await read();
        }
        catch (Failure failure)
        {
            // A release without alerts or a queue answers 404, and one without a filter 400.
            if (failure.Status is not (400 or 404)) findings.Add(Finding.Doubtful(check, failure.Message, ""));
            return default;
        }
    }

    private static void Print(Terminal terminal, Report report)
    {
        var facts = new Facts();
        facts.Add("status", report.Status);
        facts.Add("endpoint", report.Endpoint);
        if (report.Cluster is { } cluster)
        {
            facts.Add("scheduler", $"{cluster.Scheduler.Node} (term {cluster.Scheduler.Term}, active since {cluster.Scheduler.Since.Text()})");
            var away = cluster.Awaited ?? [];
            var removed = away.Select(node => node.Node).Except(cluster.Members.Select(member => member.Name)).Count();
            facts.Add("nodes", $"{report.NodesUp} of {cluster.Members.Count} up{(removed == 0 ? "" : $", {removed} more away")}");
            var (running, queued) = (cluster.Members.Sum(node => node.Running ?? 0), cluster.Members.Sum(node => node.Queued ?? 0));
            var waiting = report.Waiting == 0 ? "" : $", {report.Waiting}{(report.Waiting < MaxWaiting ? "" : " or more")} waiting for a concurrency limit";
            var awaited = away.Count == 0 ? "" : $", {away.Sum(node => node.Attempts)} awaited";
            facts.Add("attempts", $"{running} running{awaited}, {queued} queued{waiting}");
            facts.Add("paused labels", string.Join(", ", cluster.Pauses.Select(pause => pause.Label).OfType<string>()));
        }

        if (report.FiringAlerts is { } firing) facts.Add("alerts", $"{firing} firing");
        foreach (var problem in report.Problems) facts.Add(problem.Status == Finding.Fail ? "problem" : "warning", $"{problem.Check}: {problem.Text}");
        facts.Print(terminal);
    }

    private static void Write(Utf8JsonWriter json, Report report)
    {
        json.WriteStartObject();
        json.WriteString("status", report.Status);
        json.WriteString("endpoint", report.Endpoint);
        if (report.Cluster is { } cluster)
        {
            json.WriteString("scheduler", cluster.Scheduler.Node);
            json.WriteNumber("nodes", cluster.Members.Count);
            json.WriteNumber("nodesUp", report.NodesUp);
        }

        if (report.FiringAlerts is { } firing) json.WriteNumber("firingAlerts", firing);
        json.WritePropertyName("problems");
        DoctorVerb.Write(json, report.Problems);
        json.WriteEndObject();
    }

    private sealed record Report(string Endpoint, List<Finding> Findings, ClusterResponse? Cluster, int? FiringAlerts)
    {
        /// <summary>Held back by a concurrency limit. They have no node yet, so no node counts them as queued.</summary>
        public int Waiting { get; init; }

        /// <summary>Failures first.</summary>
        public List<Finding> Problems { get; } = [.. Findings.Where(one => one.Status != Finding.Good).OrderBy(one => one.Status != Finding.Fail)];

        public string Status => Problems is [] ? "healthy" : Problems[0].Status == Finding.Fail ? Unhealthy : "degraded";

        public int NodesUp => Cluster?.Members.Count(node => node.Status == "up") ?? 0;
    }
}
