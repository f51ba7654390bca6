using System.Globalization;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace Dcron.Ui.Runs;

/// <summary>Streams an attempt's output live.</summary>
public sealed partial class OutputView
{
    private static readonly TimeSpan MinRenderInterval = TimeSpan.FromMilliseconds(150);

    private readonly CancellationTokenSource disposal = new();
    private readonly OutputText text = new();
    private ElementReference screen;
    private List<OutputLine> shown = [];

    // Wrapped lines vary in height, which rules out a virtualized list. The last lines are rendered, and more on
    // request.
    private int maxVisibleLines = 500;
    private string? filterText;
    private string? problem;
    private bool follow = true;
    private bool ended;
    private bool hasNewOutput;

    [Parameter, EditorRequired]
    public AttemptId Attempt { get; set; }

    /// <summary>Shows only the last lines, without controls.</summary>
    [Parameter]
    public bool IsExcerpt { get; set; }

    private string LineCountText =>
        string.IsNullOrEmpty(filterText)
            ? text.LineCountText
            : $"{shown.Count.ToString("N0", CultureInfo.InvariantCulture)} found in {text.LineCountText}";

    protected override void OnParametersSet() => UpdateVisibleLines();

    protected override bool ShouldRender()
    {
        UpdateVisibleLines();
        return true;
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (firstRender)
            _ = ReadAsync();
        if (!hasNewOutput || !follow)
            return;
        hasNewOutput = false;
        await Script.InvokeVoidAsync("dcron.scrollToEnd", screen);
    }

    private async Task ResumeFollowingAsync()
    {
        if (follow)
            await Script.InvokeVoidAsync("dcron.scrollToEnd", screen, true);
    }

    private void ShowEarlierLines()
    {
        maxVisibleLines = maxVisibleLines * 5;
        follow = false;
    }

    private void UpdateVisibleLines() =>
        shown = IsExcerpt ? [.. text.FilterLines(null).TakeLast(5)] : text.FilterLines(filterText);

    // Renders at most a few times per second, however fast output arrives.
    private async Task ReadAsync()
    {
        var drawn = Clock.GetTimestamp();
        try
        {
            await foreach (var part in Client.FollowOutputAsync(Attempt, 0, disposal.Token))
            {
                text.Add(part);
                hasNewOutput = true;
                if (Clock.GetElapsedTime(drawn) < MinRenderInterval)
                    continue;
                drawn = Clock.GetTimestamp();
                await InvokeAsync(StateHasChanged);
            }

            ended = true;
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            problem = e.Message;
        }
        catch (OperationCanceledException)
        {
            return;
        }

        await InvokeAsync(StateHasChanged);
    }

    public void Dispose()
    {
        disposal.Cancel();
        disposal.Dispose();
    }
}
