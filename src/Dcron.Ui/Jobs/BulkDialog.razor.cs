using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Dcron.Ui.Pausing;

namespace Dcron.Ui.Jobs;

/// <summary>Confirms a bulk action, runs it and shows the result for each job.</summary>
public sealed partial class BulkDialog
{
    private PauseForm pause = null!;

    // Null until they are read.
    private IReadOnlyList<JobView>? latestJobs;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Default;

    [Parameter, EditorRequired]
    public BulkKind Kind { get; set; }

    [Parameter, EditorRequired]
    public IReadOnlyList<JobView> Jobs { get; set; } = [];

    private IReadOnlyList<JobId> JobNameList => [.. Jobs.Select(job => job.Definition.Name)];

    private Proposal ProposedChange =>
        Kind switch
        {
            BulkKind.Pause => Proposal.Pause(latestJobs!, pause.Reason.Trim(), Viewer.Name, pause.Until),
            BulkKind.Resume => Proposal.Resume(latestJobs!),
            BulkKind.Delete => Proposal.Delete(latestJobs!),
            _ => throw new InvalidOperationException($"{Kind} has a dialog of its own."),
        };

    protected override async Task OnInitializedAsync()
    {
        pause = new PauseForm(Clock, Viewer.TimeZone);
        latestJobs = await ReadLatestAsync(Projection, Jobs);
    }

    /// <summary>A page can lag behind the user's previous change, which the next one would then report as a
    /// conflict.</summary>
    internal static async Task<IReadOnlyList<JobView>> ReadLatestAsync(
        IJobProjection projection,
        IReadOnlyList<JobView> shown
    )
    {
        // An incomplete read model would keep the dialog empty for as long as a partition is down.
        if (!projection.Current.IsFullyLoaded)
            return shown;
        try
        {
            var latest = await projection.GetWithLocalChangesAsync(CancellationToken.None);
            return [.. shown.Select(job => latest.Find(job.Definition.Name) ?? job)];
        }
        catch (SchedulerUnavailableException)
        {
            // The dialog reports an outage when the user confirms.
            return shown;
        }
    }
}
