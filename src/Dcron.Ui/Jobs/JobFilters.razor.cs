using Dcron.Ui.Parts;

namespace Dcron.Ui.Jobs;

/// <summary>The job list's search box, filter menus and removable filter chips.</summary>
public sealed partial class JobFilters
{
    private const int MaxNodesInMenu = 30;

    private string nodeSearchText = "";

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

    private IEnumerable<(string Words, JobQuery Without)> FilterChips
    {
        get
        {
            if (Query.State is { } state and not (JobListViewModel.FailingStateName or "running" or "paused"))
                yield return (state.Capitalize(), Query with { State = null });
            if (Query.LastOutcome is { } outcome)
            {
                var word = Enum.TryParse<Outcome>(outcome, ignoreCase: true, out var known)
                    ? OutcomeFormatter.GetDisplayName(known).ToLowerInvariant()
                    : outcome;
                yield return ($"Last outcome: {word}", Query with { LastOutcome = null });
            }

            if (Query.Node is { } node)
                yield return ($"Node: {node}", Query with { Node = null });
        }
    }

    private Task SetSearchTextAsync(string? typed) =>
        SetQueryAsync(Query with { SearchText = typed is { Length: > 0 } ? typed : null });

    private Task SetQueryAsync(JobQuery query) => Changed.InvokeAsync(query);

    private static string FormatCount(int count) => count.ToString("N0", CultureInfo.InvariantCulture);
}
