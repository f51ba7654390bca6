using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Jobs;

/// <summary>The executions of a job, read anew when the job has moved on.</summary>
public sealed partial class JobRuns
{
    private const int PageSize = 50;

    // Of a job that is due all the time, what is armed ahead may fill a page.
    private const int MaxPagesAhead = 5;

    private List<ExecutionView> runs = [];
    private string? next;
    private string? problem;
    private (JobId Job, string? Latest)? shown;
    private bool read;
    private bool reading;
    private bool failed;
    private bool hasOlder;

    [Inject]
    private IDcronClient Client { get; set; } = null!;

    [Inject]
    private TimeProvider Clock { get; set; } = null!;

    [Parameter, EditorRequired]
    public JobId Job { get; set; }

    /// <summary>Another text when there may be something new.</summary>
    [Parameter, EditorRequired]
    public string? Latest { get; set; }

    /// <summary>Only so many, with a link to the others.</summary>
    [Parameter]
    public int? Max { get; set; }

    /// <summary>Where the others are.</summary>
    [Parameter]
    public string? More { get; set; }

    protected override async Task OnParametersSetAsync()
    {
        if (Job.Value is null || (shown == (Job, Latest) && !failed)) return;
        if (shown?.Job != Job) (runs, next, hasOlder) = ([], null, false);
        shown = (Job, Latest);
        await ReadAsync(cursor: null);
    }

    private async Task OlderAsync()
    {
        if (reading) return;
        reading = true;
        await ReadAsync(next);
        reading = false;
    }

    private async Task ReadAsync(string? cursor)
    {
        failed = false;
        try
        {
            var page = await Client.ListExecutionsAsync(Job, cursor, Max ?? PageSize, CancellationToken.None);
            for (var pages = 1; pages < MaxPagesAhead && cursor is null && page.Next is not null && page.Items.All(IsAhead); pages++)
                page = await Client.ListExecutionsAsync(Job, page.Next, Max ?? PageSize, CancellationToken.None);
            // What lies ahead is told elsewhere.
            var begun = page.Items.Where(r => !IsAhead(r)).ToList();
            Take(begun, isOlder: cursor is not null);
            if (cursor is not null || !hasOlder) next = page.Next;
            hasOlder |= cursor is not null;
            (problem, read) = (null, true);
        }
        catch (SchedulerUnavailableException e)
        {
            // The page is drawn again every few seconds, and then this is tried again.
            (problem, failed) = (e.Message, true);
        }
    }

    // What is new comes before the older ones that somebody has asked for.
    private void Take(List<ExecutionView> page, bool isOlder)
    {
        var known = page.Select(r => r.Id).ToHashSet();
        var others = runs.Where(r => !known.Contains(r.Id));
        runs = isOlder ? [.. others, .. page] : hasOlder && page.Count > 0 ? [.. page, .. others.Where(r => r.Id.Due <= page[^1].Id.Due)] : page;
    }

    private bool IsAhead(ExecutionView run) => run.Id.Due > Clock.GetUtcNow();

    private static string Address(ExecutionView run) => "executions/" + Uri.EscapeDataString(run.Id.ToString());

    private string Took(ExecutionView run) => RunWords.Length(run, Clock.GetUtcNow()) is { } length ? Times.Length(length) : "";
}
