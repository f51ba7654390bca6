using System.Text;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Jobs;

/// <summary>Shows the job's current and earlier definitions.</summary>
public sealed partial class JobSource
{
    private ImmutableArray<EarlierDefinition> earlier = [];
    private string? problem;
    private (JobId Job, long Revision)? loadedRevision;

    [Parameter, EditorRequired]
    public JobView Job { get; set; } = null!;

    /// <summary>The earlier revision to compare with, if any.</summary>
    [Parameter]
    public long? Revision { get; set; }

    private EarlierDefinition? Compared => earlier.FirstOrDefault(one => one.Revision == Revision);

    private string Source => JobDocument.ToJson(Job.Definition);

    private string JobUrl => "jobs/" + Uri.EscapeDataString(Job.Definition.Name.Value);

    protected override async Task OnParametersSetAsync()
    {
        var latest = (Job.Definition.Name, Job.Revision);
        if (loadedRevision == latest)
            return;
        loadedRevision = latest;
        try
        {
            earlier = await Client.ListEarlierAsync(Job.Definition.Name, CancellationToken.None) ?? [];
            problem = null;
        }
        catch (SchedulerUnavailableException e)
        {
            // The next render, a few seconds later, retries the request.
            problem = e.Message;
            loadedRevision = null;
        }
    }

    private string Address(EarlierDefinition? one) =>
        $"{JobUrl}?tab=definition{(one is null ? "" : $"&revision={one.Revision}")}";

    private static string SourceOf(EarlierDefinition one) => Encoding.UTF8.GetString(one.Document.AsSpan());
}
