using System.Globalization;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Application.Errors;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace Dcron.Ui.Runs;

/// <summary>Streams an attempt's output live.</summary>
public sealed partial class OutputView
{
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(150);

    private readonly CancellationTokenSource gone = new();
    private readonly OutputText text = new();
    private ElementReference screen;
    private List<OutputLine> shown = [];

    // Wrapped lines vary in height, which rules out a virtualized list. The last lines are rendered, and more on request.
    private int room = 500;
    private string? wanted;
    private string? problem;
    private bool follow = true;
    private bool ended;
    private bool grown;

    [Inject]
    private IDcronClient Client { get; set; } = null!;

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    [Inject]
    private TimeProvider Clock { get; set; } = null!;

    [Parameter, EditorRequired]
    public AttemptId Attempt { get; set; }

    /// <summary>Only the last lines, without controls.</summary>
    [Parameter]
    public bool IsExcerpt { get; set; }

    private string Count => string.IsNullOrEmpty(wanted) ? text.Count : $"{shown.Count.ToString("N0", CultureInfo.InvariantCulture)} found in {text.Count}";

    protected override void OnParametersSet() => Select();

    protected override bool ShouldRender()
    {
        Select();
        return true;
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (firstRender) _ = ReadAsync();
        if (!grown || !follow) return;
        grown = false;
        await Script.InvokeVoidAsync("dcron.scrollToEnd", screen);
    }

    private async Task FollowAgainAsync()
    {
        if (follow) await Script.InvokeVoidAsync("dcron.scrollToEnd", screen, true);
    }

    private void Widen() => (room, follow) = (room * 5, false);

    private void Select() => shown = IsExcerpt ? [.. text.Select(null).TakeLast(5)] : text.Select(wanted);

    // Renders at most a few times per second, however fast output arrives.
    private async Task ReadAsync()
    {
        var drawn = Clock.GetTimestamp();
        try
        {
            await foreach (var part in Client.FollowOutputAsync(Attempt, 0, gone.Token))
            {
                text.Add(part);
                grown = true;
                if (Clock.GetElapsedTime(drawn) < Between) continue;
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
        gone.Cancel();
        gone.Dispose();
    }
}
