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
            var filter = new JobFilter(Search: pattern.Split('*').MaxBy(part => part.Length));
            var names = api.ListJobsAsync(filter, cancel: cancel)
                .Select(job => new JobOutline(job.Json))
                .SelectMany(job =>
                    job.Crontab is null ? [job.Name] : new[] { job.Name, WatchedNames.GetShortName(job.Name) }
                );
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
}
