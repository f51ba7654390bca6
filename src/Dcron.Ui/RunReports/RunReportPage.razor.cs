using Dcron.Actors.Alerts;
using Dcron.Application.Audit;
using Dcron.Application.RunReports;
using Dcron.Core.RunReports;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.RunReports;

/// <summary>
/// The run report: the outcomes of all due times in a window. The window is fixed when the page opens, and its outcomes
/// update live.
/// </summary>
public sealed partial class RunReportPage
{
    private const int MaxSuggested = 200;

    private static readonly string[] PresetRanges = ["Last night", "Today", "Since Friday"];
    private static readonly TimeSpan IdleRefreshInterval = TimeSpan.FromMinutes(1);

    // Keeps the order stable, so that a card does not move during a repair.
    private readonly Dictionary<ExecutionId, int> cardOrder = [];

    private RunReportQuestion? question;
    private RunReport? report;
    private (string?, string?, string?)? loadedParameters;
    private string? problem,
        typedWhen,
        typedOwner;
    private List<string> owners = [];
    private DateTimeOffset readAgainAt = DateTimeOffset.MaxValue,
        lastRepairAt;
    private int latestRequestId;
    private bool isCustomFormOpen;

    [SupplyParameterFromQuery(Name = "when")]
    private string? AskedWhen { get; set; }

    [SupplyParameterFromQuery(Name = "label")]
    private string? AskedLabel { get; set; }

    [SupplyParameterFromQuery(Name = "owner")]
    private string? AskedOwner { get; set; }

    private string LabelQuery => question?.Label is { } label ? "?label=" + Uri.EscapeDataString(label.ToString()) : "";

    protected override IDisposable? Subscribe() =>
        Ticker.Watch(() => Clock.GetUtcNow() >= readAgainAt ? RerenderAsync() : Task.CompletedTask);

    protected override async Task OnParametersSetAsync()
    {
        if (loadedParameters == (AskedWhen, AskedLabel, AskedOwner))
            return;
        loadedParameters = (typedWhen, _, typedOwner) = (AskedWhen, AskedLabel, AskedOwner);
        question = null;
        report = null;
        problem = null;
        cardOrder.Clear();
        JobLabel? label = JobLabel.TryParse(AskedLabel ?? "", out var read) ? read : null;
        if (
            !RunReportWindow.TryParse(
                AskedWhen ?? "",
                Clock.GetUtcNow(),
                Viewer.TimeZone,
                out var window,
                out var wrong
            )
        )
            problem = wrong + ".";
        else if (label is null && AskedLabel is { Length: > 0 })
            problem = $"'{AskedLabel}' is not a valid label. Use name=value, such as team=billing.";
        else
            question = new RunReportQuestion(window)
            {
                Label = label,
                Owner = AskedOwner is { Length: > 0 } ? AskedOwner : null,
            };
        if (question is null && !isCustomFormOpen)
            ToggleCustomForm();
        // Skip prerendering, which would load the report twice.
        if (RendererInfo.IsInteractive)
            await RefreshAsync();
    }

    protected override async Task RefreshAsync()
    {
        var read = ++latestRequestId;
        var began = Clock.GetUtcNow();
        readAgainAt = DateTimeOffset.MaxValue;
        if (question is not { } wanted)
            return;
        try
        {
            var jobs = await Projection.LatestAsync(CancellationToken.None);
            var reader = new RunReportReader(Client, Audit.ListForJobAsync, Clock)
            {
                IsLimited = CallerContext.Caller is { IsLimitedToLabels: true },
                Alerts = Alerts,
            };
            var found = await reader.ReadAsync(wanted, jobs, CancellationToken.None);
            if (read != latestRequestId)
                return;
            report = found;
            problem = null;
            foreach (var group in found.Groups)
                cardOrder.TryAdd(group.Root.RerunTarget, cardOrder.Count);
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            if (read != latestRequestId)
                return;
            problem = e.Message;
        }

        // Reports that take longer to load are refreshed less often.
        var now = Clock.GetUtcNow();
        var loadTime = now - began;
        if (problem is not null || now - lastRepairAt < IdleRefreshInterval)
        {
            readAgainAt = now + loadTime;
            return;
        }

        var hasUnfinishedRuns =
            report!.Counts[Fate.Open] > 0 || report.Groups.SelectMany(group => group.Reruns).Any(Queue.Contains);
        readAgainAt = hasUnfinishedRuns
            ? now + (IdleRefreshInterval / 20) + (10 * loadTime)
            : now + IdleRefreshInterval + (100 * loadTime);
    }

    private Task RefreshAfterRepairAsync()
    {
        lastRepairAt = Clock.GetUtcNow();
        return RefreshAsync();
    }

    private void ToggleCustomForm()
    {
        isCustomFormOpen = !isCustomFormOpen;
        var jobs = Projection.Current.Jobs;
        owners =
        [
            .. jobs.Select(job => job.Definition.Owner)
                .Select(who => who.Name == "" ? who.Email : who.Name)
                .Except([""])
                .Take(MaxSuggested),
        ];
    }

    private void SubmitCustomForm() =>
        Navigation.NavigateTo(RunReportDigest.GetPagePath(typedWhen?.Trim(), AskedLabel, typedOwner?.Trim()));
}
