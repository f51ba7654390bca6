using System.Reflection;
using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Core.Identity;
using Dcron.Ui.Access;
using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using RouteData = Microsoft.AspNetCore.Components.RouteData;

namespace Dcron.Ui;

/// <summary>
/// The page of the address, for who has its right and for as long as their sign-in lasts. Within a circuit one goes from page to page without a
/// request, so this is the only place that can ask.
/// </summary>
public sealed partial class Routes : IDisposable
{
    private CancellationTokenRegistration watching;
    private bool hasEnded;

    [Inject]
    private CircuitCaller Circuit { get; set; } = null!;

    [Inject]
    private CallerContext CallerContext { get; set; } = null!;

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    [Parameter, EditorRequired]
    public Viewer Viewer { get; set; } = Viewer.Unknown;

    private Viewer Named => CallerContext.Caller is { Kind: not CallerKind.Anonymous, Name: var name } ? Viewer with { Name = name } : Viewer;

    // Not after the first rendering: that is when the browser says so, and it might never.
    protected override void OnInitialized()
    {
        if (!RendererInfo.IsInteractive) return;
        Circuit.Replaced = () => _ = InvokeAsync(EndAsync);
        watching = CallerContext.Ended.Register(() => _ = Task.Run(() => InvokeAsync(EndAsync), CancellationToken.None));
    }

    private RouteData Allowed(RouteData route)
    {
        var page = route.PageType;
        var right = page.GetCustomAttribute<NeedsAttribute>()?.Right ?? throw new InvalidOperationException($"{page.Name} names no right.");
        try
        {
            CallerContext.Demand(right, new Change("request", $"page/{page.Name[..^"Page".Length].ToLowerInvariant()}"));
            return route;
        }
        catch (RefusalException e)
        {
            return new RouteData(typeof(NotAllowed), new Dictionary<string, object?> { [nameof(NotAllowed.Why)] = e.Message });
        }
    }

    // The browser is told first, to keep what was being written. Whatever it does, every component ends here, and with it what it watches.
    private async Task EndAsync()
    {
        var told = TellAsync();
        hasEnded = true;
        StateHasChanged();
        await told.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // It fails where the browser is away.
        async Task TellAsync() => await Script.InvokeVoidAsync("dcron.ended", CancellationToken.None);
    }

    public void Dispose() => watching.Dispose();
}
