using System.Globalization;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Jobs;

/// <summary>Success rate and durations of the latest executions.</summary>
public sealed partial class JobNumbers
{
    private const int Looked = 40;

    private IReadOnlyList<ExecutionView> runs = [];
    private TimeSpan? median;
    private TimeSpan? longest;
    private string? shown;

    [Inject]
    private IDcronClient Client { get; set; } = null!;

    [Inject]
    private TimeProvider Clock { get; set; } = null!;

    [Parameter, EditorRequired]
    public JobView Job { get; set; } = null!;

    /// <summary>Another text when there may be something new.</summary>
    [Parameter, EditorRequired]
    public string Latest { get; set; } = "";

    private string Rate => Job.Recent.Count == 0 ? "–" : (Job.Recent.Count(o => o == Outcome.Succeeded) / (double)Job.Recent.Count).ToString("0 %", CultureInfo.InvariantCulture);

    protected override async Task OnParametersSetAsync()
    {
        var wanted = $"{Job.Definition.Name}/{Latest}";
        if (wanted == shown) return;
        shown = wanted;
        try
        {
            var page = await Client.ListExecutionsAsync(Job.Definition.Name, null, Looked, CancellationToken.None);
            runs = [.. page.Items.Where(r => r.Outcome is not null and not Outcome.Skipped && r.Attempts.Any(a => a.StartedAt is not null)).Reverse()];
            var lengths = runs.Select(r => RunWords.Length(r, Clock.GetUtcNow()) ?? TimeSpan.Zero).Order().ToList();
            (median, longest) = lengths.Count == 0 ? ((TimeSpan?)null, (TimeSpan?)null) : (lengths[lengths.Count / 2], lengths[^1]);
        }
        catch (SchedulerUnavailableException)
        {
            // The runs beside it say so, and with the next picture it is tried again.
            shown = null;
        }
    }
}
