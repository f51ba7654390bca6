using Dcron.Actors.Projection;
using Dcron.Application.Access;
using Dcron.Ui.Live;
using Dcron.Ui.Now;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Pages;

/// <summary>The first page: what runs, what waits, what comes next, what went wrong.</summary>
public sealed partial class NowPage
{
    [Inject]
    private NowWatch Watch { get; set; } = null!;

    [Inject]
    private ClusterWatch Cluster { get; set; } = null!;

    [Inject]
    private IJobProjection Projection { get; set; } = null!;

    [Inject]
    private Ticker Ticker { get; set; } = null!;

    protected override IDisposable? Subscribe() => Watch.Watch(ShowAsync).And(Cluster.Watch(ShowAsync)).And(Ticker.Watch(ShowAsync));

    protected override Task OnInitializedAsync() => Watch.FirstAsync();

    private string Summary(NowView jobs)
    {
        var failed = Watch.Failures.Length switch { 0 => "no jobs have", 1 => "1 job has", var many => $"{many} jobs have" };
        // Before the history has answered nobody knows.
        var known = Watch is { Minutes: not null, Problem: null } ? $"; {failed} failed since yesterday" : "";
        return $"{jobs.RunningTotal} running{(jobs.WaitingTotal > 0 ? $", {jobs.WaitingTotal} waiting" : "")}, {BulkWords.Jobs(jobs.NextTotal)} due in the next hour{known}.";
    }

    private static string HourInWords(TimelineView minutes)
    {
        var ran = minutes.Steps.SelectMany(s => s.Past.Outcomes).GroupBy(o => o.Key, o => o.Value).Select(g => $"{g.Sum()} {OutcomeWords.Name(g.Key).ToLowerInvariant()}").ToList();
        return $"Last hour: {(ran.Count == 0 ? "no finished runs" : string.Join(", ", ran))}. Next hour: {minutes.Steps.Sum(s => s.Planned)} planned.";
    }
}
