using System.Reflection;
using Dcron.Api.Http;
using Dcron.Ui.Live;
using RouteData = Microsoft.AspNetCore.Components.RouteData;

namespace Dcron.Ui;

/// <summary>Routes to a page if the caller has the required right and a valid session. Navigation within a circuit
/// makes no HTTP request, so this is the only place that can authorize it.</summary>
public sealed partial class Routes : IDisposable
{
    private CancellationTokenRegistration sessionEndRegistration;
    private bool hasSessionEnded;

    [Parameter, EditorRequired]
    public Viewer Viewer { get; set; } = Viewer.Default;

    private Viewer ViewerWithCallerName =>
        CallerContext.Caller is { Kind: not CallerKind.Anonymous, Name: var name }
            ? Viewer with
            {
                Name = name,
            }
            : Viewer;

    // Start watching for the end of the session here. OnAfterRender would wait for an acknowledgement that the browser
    // might never send.
    protected override void OnInitialized()
    {
        if (!RendererInfo.IsInteractive)
            return;
        Circuit.CallerChanged = () => _ = InvokeAsync(EndSessionAsync);
        sessionEndRegistration = CallerContext.CredentialsExpiredToken.Register(() =>
            _ = Task.Run(() => InvokeAsync(EndSessionAsync), CancellationToken.None)
        );
    }

    private RouteData AuthorizeRoute(RouteData route)
    {
        var page = route.PageType;
        var right = page.GetCustomAttribute<NeedsAttribute>()?.Right
            ?? throw new InvalidOperationException($"{page.Name} names no right.");
        try
        {
            var resource = $"page/{page.Name[..^"Page".Length].ToLowerInvariant()}";
            CallerContext.RequirePermission(right, new Change("request", resource));
            return route;
        }
        catch (RefusalException e)
        {
            var values = new Dictionary<string, object?> { [nameof(Access.NotAllowed.Why)] = e.Message };
            return new RouteData(typeof(Access.NotAllowed), values);
        }
    }

    // Notifies the browser first, so that it can save drafts. All components and their subscriptions are disposed
    // whether or not the browser responds.
    private async Task EndSessionAsync()
    {
        var notifying = NotifyBrowserAsync();
        hasSessionEnded = true;
        StateHasChanged();
        await notifying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Fails if the browser is disconnected.
        async Task NotifyBrowserAsync() => await Script.InvokeVoidAsync("dcron.onSessionEnded", CancellationToken.None);
    }

    public void Dispose() => sessionEndRegistration.Dispose();
}
