using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Parts;

/// <summary>
/// A component that is drawn again when what it shows has changed. Its subscriptions end when it is disposed, when a refresh fails, or when the host stops.
/// </summary>
public abstract class LiveComponent : ComponentBase, IDisposable
{
    private IDisposable? subscription;
    private CancellationTokenRegistration hostStopped;
    private volatile bool gone;

    [CascadingParameter]
    protected Viewer Viewer { get; set; } = Viewer.Unknown;

    [Inject]
    private IHostApplicationLifetime HostLifetime { get; set; } = null!;

    /// <summary>Asked for once, when a browser is there to look; what is returned is disposed of with the component.</summary>
    protected abstract IDisposable? Subscribe();

    /// <summary>Takes over what is new, before it is drawn.</summary>
    protected virtual Task RefreshAsync() => Task.CompletedTask;

    protected override void OnAfterRender(bool firstRender)
    {
        if (!firstRender || gone) return;
        subscription = Subscribe();
        // Blazor keeps a disconnected circuit for a reconnect, and does not dispose it with the host.
        hostStopped = HostLifetime.ApplicationStopped.Register(Unsubscribe);
    }

    /// <summary>To be called from any thread.</summary>
    protected Task ShowAsync() => gone ? Task.CompletedTask : InvokeAsync(async () =>
    {
        if (gone) return;
        try
        {
            await RefreshAsync();
            if (!gone) StateHasChanged();
        }
        catch (Exception e)
        {
            // The error boundary disposes this component only when it renders, which a circuit stops doing while its browser is away.
            Unsubscribe();
            await DispatchExceptionAsync(e);
        }
    });

    public void Dispose()
    {
        Unsubscribe();
        hostStopped.Dispose();
        GC.SuppressFinalize(this);
    }

    private void Unsubscribe()
    {
        gone = true;
        Interlocked.Exchange(ref subscription, null)?.Dispose();
    }
}
