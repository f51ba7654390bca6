using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Dcron.Ui.Pausing;

namespace Dcron.Ui.Jobs;

/// <summary>Confirms a bulk action, runs it and shows the result for each job.</summary>
public sealed partial class BulkDialog
{
    private PauseForm pause = null!;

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
            BulkKind.Pause => Proposal.Pause(Jobs, pause.Reason.Trim(), Viewer.Name, pause.Until),
            BulkKind.Resume => Proposal.Resume(Jobs),
            BulkKind.Delete => Proposal.Delete(Jobs),
            _ => throw new InvalidOperationException($"{Kind} has a dialog of its own."),
        };

    protected override void OnInitialized() => pause = new PauseForm(Clock, Viewer.TimeZone);
}
