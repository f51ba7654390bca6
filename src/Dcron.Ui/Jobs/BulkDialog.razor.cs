using Dcron.Ui.Live;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Jobs;

/// <summary>Confirms a bulk action, runs it and shows the result for each job.</summary>
public sealed partial class BulkDialog
{
    private static readonly (int Hours, string Words)[] PauseDurations =
    [
        (0, "Until resumed"),
        (1, "1 hour"),
        (4, "4 hours"),
        (24, "1 day"),
        (168, "1 week"),
    ];

    private string reason = "";
    private int pauseHours;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Default;

    [Parameter, EditorRequired]
    public BulkKind Kind { get; set; }

    [Parameter, EditorRequired]
    public IReadOnlyList<JobView> Jobs { get; set; } = [];

    private IReadOnlyList<JobId> JobNameList => [.. Jobs.Select(job => job.Definition.Name)];

    private DateTimeOffset? PausedUntil =>
        pauseHours == 0
            ? null
            : DateTimeOffset.FromUnixTimeSeconds(Clock.GetUtcNow().AddHours(pauseHours).ToUnixTimeSeconds());

    private Proposal ProposedChange =>
        Kind switch
        {
            BulkKind.Pause => Proposal.Pause(Jobs, reason.Trim(), Viewer.Name, PausedUntil),
            BulkKind.Resume => Proposal.Resume(Jobs),
            BulkKind.Delete => Proposal.Delete(Jobs),
            _ => throw new InvalidOperationException($"{Kind} has a dialog of its own."),
        };
}
