namespace Dcron.Ui.Runs;

/// <summary>Streams an attempt's output live.</summary>
public sealed partial class OutputView
{
    private static readonly TimeSpan MinRenderInterval = TimeSpan.FromMilliseconds(150);

    private readonly CancellationTokenSource disposalCancellation = new();
    private readonly OutputText outputText = new();
    private ElementReference outputElement;
    private List<OutputLine> matchingLines = [];

    // Wrapped lines vary in height, which rules out a virtualized list. The last lines are rendered, and more on
    // request.
    private int maxVisibleLines = 500;
    private string? filterText;
    private string? streamError;
    private bool isFollowingOutput = true;
    private bool hasStreamEnded;
    private bool hasNewOutput;

    [Parameter, EditorRequired]
    public AttemptId Attempt { get; set; }

    /// <summary>Shows only the last lines, without controls.</summary>
    [Parameter]
    public bool IsExcerpt { get; set; }

    private string LineCountText =>
        string.IsNullOrEmpty(filterText)
            ? outputText.LineCountText
            : $"{matchingLines.Count.ToString("N0", CultureInfo.InvariantCulture)} found in {outputText.LineCountText}";

    protected override void OnParametersSet() => UpdateMatchingLines();

    protected override bool ShouldRender()
    {
        UpdateMatchingLines();
        return true;
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (firstRender)
            _ = StreamOutputAsync();
        if (!hasNewOutput || !isFollowingOutput)
            return;
        hasNewOutput = false;
        await Script.InvokeVoidAsync("dcron.scrollToEnd", outputElement);
    }

    private async Task ResumeFollowingAsync()
    {
        if (isFollowingOutput)
            await Script.InvokeVoidAsync("dcron.scrollToEnd", outputElement, true);
    }

    private void ShowEarlierLines()
    {
        maxVisibleLines = maxVisibleLines * 5;
        isFollowingOutput = false;
    }

    private void UpdateMatchingLines() =>
        matchingLines = IsExcerpt ? [.. outputText.FilterLines(null).TakeLast(5)] : outputText.FilterLines(filterText);

    // Renders at most a few times per second, however fast output arrives.
    private async Task StreamOutputAsync()
    {
        var drawn = Clock.GetTimestamp();
        try
        {
            await foreach (var part in Client.FollowOutputAsync(Attempt, 0, disposalCancellation.Token))
            {
                outputText.Add(part);
                hasNewOutput = true;
                if (Clock.GetElapsedTime(drawn) < MinRenderInterval)
                    continue;
                drawn = Clock.GetTimestamp();
                await InvokeAsync(StateHasChanged);
            }

            hasStreamEnded = true;
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            streamError = e.Message;
        }
        catch (OperationCanceledException)
        {
            return;
        }

        await InvokeAsync(StateHasChanged);
    }

    public void Dispose()
    {
        disposalCancellation.Cancel();
        disposalCancellation.Dispose();
    }
}
