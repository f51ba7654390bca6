using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Core.History;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Jobs;

/// <summary>The accounting of the latest due times, or of what was due at an instant.</summary>
public sealed partial class JobWhy
{
    private WhyAnswer? answer;
    private string? problem;
    private (JobId Job, string Latest, DateTimeOffset? At)? shown;
    private DateTime? wanted;
    private bool failed;

    [CascadingParameter]
    private Viewer Viewer { get; set; } = Viewer.Unknown;

    [Inject]
    private IDcronClient Client { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Parameter, EditorRequired]
    public JobId Job { get; set; }

    /// <summary>Another text when there may be something new.</summary>
    [Parameter, EditorRequired]
    public string Latest { get; set; } = "";

    /// <summary>Null: the latest due times.</summary>
    [Parameter]
    public DateTimeOffset? At { get; set; }

    private string Address => $"jobs/{Uri.EscapeDataString(Job.Value)}?tab=why";

    protected override async Task OnParametersSetAsync()
    {
        var asked = (Job, Latest, At);
        if (shown == asked && !failed) return;
        if (shown?.At != At) wanted = At is { } at ? TimeZoneInfo.ConvertTime(at, Viewer.TimeZone).DateTime : null;
        (shown, failed) = (asked, false);
        try
        {
            var found = await Client.WhyAsync(Job, new WhyQuestion(At, null, null), CancellationToken.None);
            if (shown == asked) (answer, problem) = (found, null);
        }
        catch (SchedulerUnavailableException e)
        {
            // The page is drawn again every few seconds, and then this is tried again.
            (problem, failed) = (e.Message, true);
        }
        catch (TooManyDueTimesException e)
        {
            problem = e.Message;
        }
    }

    private void Ask()
    {
        if (wanted is { Year: > 1970 and < 9000 } local) Navigation.NavigateTo($"{Address}&at={Times.Link(Times.Of(local, Viewer.TimeZone))}");
    }

    // Whoever reads it here has a button for that.
    private string InWords(string sentence) => sentence.Replace($" To resume it, run 'dcron job resume {Job}'.", "", StringComparison.Ordinal);

    private static string NameOf(AccountingEntry entry) =>
        Enum.TryParse<Outcome>(entry.Outcome, out var outcome) ? OutcomeWords.Name(outcome, entry.Reason)
        : entry.Outcome is "Open" ? "Unfinished" : entry.Outcome;

    private static string KindOf(AccountingEntry entry) =>
        Enum.TryParse<Outcome>(entry.Outcome, out var outcome) ? OutcomeWords.Kind(outcome, entry.Reason) : entry.Outcome is "Open" ? "run" : "skip";
}
