using System.Globalization;
using Dcron.Core.Nodes;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Jobs;

/// <summary>The job list's search box, filter menus and removable filter chips.</summary>
public sealed partial class JobFilters
{
    private const int MaxListed = 30;

    private string nodeText = "";

    [Parameter, EditorRequired]
    public JobQuery Query { get; set; } = JobQuery.All;

    [Parameter]
    public EventCallback<JobQuery> Changed { get; set; }

    [Parameter]
    public RenderFragment? Counts { get; set; }

    [Parameter]
    public RenderFragment? ChildContent { get; set; }

    private IEnumerable<NodeView> Executors =>
        (Cluster.Current?.Members ?? []).Where(member => member.Roles.Contains(NodeRoles.Executor));

    private IEnumerable<(string Words, JobQuery Without)> Chips
    {
        get
        {
            if (Query.State is { } state and not (ShownJobs.Failing or "running" or "paused"))
                yield return (state.Capitalize(), Query with { State = null });
            if (Query.Outcome is { } outcome)
            {
                var word = Enum.TryParse<Outcome>(outcome, ignoreCase: true, out var known)
                    ? OutcomeWords.Name(known).ToLowerInvariant()
                    : outcome;
                yield return ($"Last outcome: {word}", Query with { Outcome = null });
            }

            if (Query.Node is { } node)
                yield return ($"Node: {node}", Query with { Node = null });
        }
    }

    private Task SetSearchTextAsync(string? typed) =>
        SetQueryAsync(Query with { Text = typed is { Length: > 0 } ? typed : null });

    private Task SetQueryAsync(JobQuery query) => Changed.InvokeAsync(query);

    private static string FormatCount(int count) => count.ToString("N0", CultureInfo.InvariantCulture);
}
