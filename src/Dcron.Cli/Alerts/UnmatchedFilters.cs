using System.IO.Enumeration;
using Dcron.Contracts.Client;

namespace Dcron.Cli.Alerts;

/// <summary>Finds the filters of a silence or a channel that select nothing now, because those are usually mistyped.</summary>
internal static class UnmatchedFilters
{
    /// <param name="labels">Each as <c>name=value</c>.</param>
    public static async Task<List<string>> OfJobsAsync(DcronApiClient api, IEnumerable<string> names, IEnumerable<string> labels, CancellationToken cancel)
    {
        List<string> unmatched = [];
        foreach (var pattern in names)
        {
            var candidates = api.ListJobsAsync(new JobFilter(Search: pattern.Split('*').MaxBy(part => part.Length)), cancel: cancel);
            if (!await candidates.AnyAsync(job => FileSystemName.MatchesSimpleExpression(pattern, job.Value.Name), cancel)) unmatched.Add($"job '{pattern}'");
        }

        foreach (var label in labels)
            if (await api.CountJobsAsync(new JobFilter(Label: label), cancel) == 0) unmatched.Add($"label '{label}'");
        return unmatched;
    }

    public static async Task<List<string>> OfNodesAsync(DcronApiClient api, IEnumerable<string> names, CancellationToken cancel)
    {
        // A node that is down is no longer a member, but has an alert.
        var nodes = (await api.ListNodesAsync(cancel: cancel)).Select(node => node.Value.Name)
            .Concat((await api.GetAlertStatusAsync(cancel)).Value.Open.Select(alert => alert.Node ?? "")).ToList();
        return [.. names.Where(pattern => !nodes.Exists(node => FileSystemName.MatchesSimpleExpression(pattern, node))).Select(one => $"node '{one}'")];
    }
}
