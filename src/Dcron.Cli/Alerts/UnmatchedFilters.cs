using System.IO.Enumeration;

namespace Dcron.Cli.Alerts;

/// <summary>Finds silence or channel filters that match nothing, which usually means a typo.</summary>
internal static class UnmatchedFilters
{
    /// <param name="labels">Each as <c>name=value</c>.</param>
    public static async Task<List<string>> FindForJobsAsync(
        DcronApiClient api,
        IEnumerable<string> jobs,
        IEnumerable<string> labels,
        CancellationToken cancel
    )
    {
        List<string> unmatched = [];
        foreach (var pattern in jobs)
        {
            var line = pattern.Split(WatchedNames.NodeSeparator)[0];
            var filter = new JobFilter(Search: line.Split('*').MaxBy(part => part.Length));
            var names = api.ListJobsAsync(filter, cancel: cancel)
                .Select(job => new JobOutline(job.Json))
                .SelectMany(job => GetNames(job, withNode: line != pattern));
            if (!await names.AnyAsync(name => FileSystemName.MatchesSimpleExpression(pattern, name), cancel))
                unmatched.Add($"job '{pattern}'");
        }

        foreach (var label in labels)
            if (await api.CountJobsAsync(new JobFilter(Label: label), cancel) == 0)
                unmatched.Add($"label '{label}'");
        return unmatched;
    }

    public static async Task<List<string>> FindForNodesAsync(
        DcronApiClient api,
        IEnumerable<string> names,
        CancellationToken cancel
    )
    {
        // A node that is down has left the member list, so also search the firing alerts.
        var nodes = (await api.ListNodesAsync(cancel: cancel))
            .Select(node => node.Value.Name)
            .Concat((await api.GetAlertStatusAsync(cancel)).Value.Open.Select(alert => alert.Node ?? ""))
            .ToList();
        var unmatched = names.Where(pattern =>
            !nodes.Exists(node => FileSystemName.MatchesSimpleExpression(pattern, node))
        );
        return [.. unmatched.Select(one => $"node '{one}'")];
    }

    private static string[] GetNames(JobOutline job, bool withNode) =>
        job.Crontab switch
        {
            null => [job.Name],
            { PerNodeLineKey: not null } line when withNode => [WatchedNames.GetNameOnNode(job.Name, line.Nodes[0])],
            _ => [job.Name, WatchedNames.GetShortName(job.Name)],
        };
}
