using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.WebUtilities;

namespace Dcron.Ui.Parts;

/// <summary>Converts between a job list query and its URL, so that a view can be shared or restored.</summary>
internal static class JobListUrl
{
    private static readonly (string Word, JobSort Sort)[] SortParameterValues =
    [
        ("name", JobSort.Name),
        ("next", JobSort.Next),
        ("last", JobSort.Last),
        ("state", JobSort.State),
    ];

    public static string FromQuery(JobQuery query)
    {
        var parts = new QueryBuilder();
        Add("q", query.SearchText);
        Add("label", query.Label?.ToString());
        Add("state", query.State);
        Add("outcome", query.LastOutcome?.ToLowerInvariant());
        Add("node", query.Node);
        if (query.Sort != JobSort.Name)
            parts.Add("sort", SortParameterValues.First(s => s.Sort == query.Sort).Word);
        if (query.Descending)
            parts.Add("order", "desc");
        return "jobs" + parts;

        void Add(string name, string? value)
        {
            if (!string.IsNullOrEmpty(value))
                parts.Add(name, value);
        }
    }

    /// <summary>Missing or invalid parameters are ignored.</summary>
    public static JobQuery Parse(string address)
    {
        var parts = QueryHelpers.ParseQuery(new Uri(address, UriKind.Absolute).Query);
        return new JobQuery(
            Text("q"),
            Text("label") is { } text && JobLabel.TryParse(text, out var label) ? label : null,
            Text("state"),
            Text("outcome"),
            Text("node"),
            SortParameterValues.FirstOrDefault(s => s.Word == Text("sort")).Sort,
            Text("order") == "desc"
        );

        string? Text(string name) =>
            parts.TryGetValue(name, out var values) && values[^1] is { Length: > 0 } value ? value : null;
    }
}
