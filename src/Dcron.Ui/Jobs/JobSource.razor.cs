using System.Text;

namespace Dcron.Ui.Jobs;

/// <summary>Shows the job's current and earlier definitions.</summary>
public sealed partial class JobSource
{
    private ImmutableArray<EarlierDefinition> earlierRevisions = [];
    private string? loadError;
    private (JobId Job, long Revision)? loadedRevision;

    [Parameter, EditorRequired]
    public JobView Job { get; set; } = null!;

    /// <summary>The earlier revision to compare with, if any.</summary>
    [Parameter]
    public long? RevisionToCompare { get; set; }

    private EarlierDefinition? ComparedDefinition =>
        earlierRevisions.FirstOrDefault(one => one.Revision == RevisionToCompare);

    private string CurrentJson => JobDocument.ToJson(Job.Definition);

    private string JobUrl => "jobs/" + Uri.EscapeDataString(Job.Definition.Name.Value);

    protected override async Task OnParametersSetAsync()
    {
        var latest = (Job.Definition.Name, Job.Revision);
        if (loadedRevision == latest)
            return;
        loadedRevision = latest;
        try
        {
            earlierRevisions = await Client.ListEarlierDefinitionsAsync(Job.Definition.Name, CancellationToken.None)
                ?? [];
            loadError = null;
        }
        catch (SchedulerUnavailableException e)
        {
            // The next render, a few seconds later, retries the request.
            loadError = e.Message;
            loadedRevision = null;
        }
    }

    private string GetRevisionUrl(EarlierDefinition? one) =>
        $"{JobUrl}?tab=definition{(one is null ? "" : $"&revision={one.Revision}")}";

    private static string GetJson(EarlierDefinition one) => Encoding.UTF8.GetString(one.Document.AsSpan());
}
