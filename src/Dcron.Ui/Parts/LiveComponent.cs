using Dcron.Ui.Live;

namespace Dcron.Ui.Parts;

/// <summary>A component that renders again when its data changes. Its subscriptions end when it is disposed, a refresh
/// fails, or the host stops.</summary>
public abstract class LiveComponent : ComponentBase, IDisposable
{
    private IDisposable? subscription;
    private CancellationTokenRegistration hostStoppedRegistration;
    private volatile bool isUnsubscribed;

    [CascadingParameter]
    protected Viewer Viewer { get; set; } = Viewer.Default;

    [Inject]
    private IHostApplicationLifetime HostLifetime { get; set; } = null!;

    /// <summary>Called once, after the first interactive render. The result is disposed with the component.</summary>
    protected abstract IDisposable? Subscribe();

    /// <summary>Loads new data before each live update is rendered.</summary>
    protected virtual Task RefreshAsync() => Task.CompletedTask;

    protected override void OnAfterRender(bool firstRender)
    {
        if (!firstRender || isUnsubscribed)
            return;
        subscription = Subscribe();
        // Blazor keeps a disconnected circuit for a reconnect, and does not dispose it with the host.
        hostStoppedRegistration = HostLifetime.ApplicationStopped.Register(Unsubscribe);
    }

    /// <summary>Refreshes and renders the component. Safe to call from any thread.</summary>
    protected Task RerenderAsync() =>
        isUnsubscribed
            ? Task.CompletedTask
            : InvokeAsync(async () =>
            {
                if (isUnsubscribed)
                    return;
                try
                {
                    await RefreshAsync();
                    if (!isUnsubscribed)
                        StateHasChanged();
                }
                catch (Exception e)
                {
                    // Unsubscribe now. The error boundary disposes this component only when the boundary renders, which
                    // does not happen while the browser is disconnected.
                    Unsubscribe();
                    await DispatchExceptionAsync(e);
                }
            });

    public void Dispose()
    {
        Unsubscribe();
        hostStoppedRegistration.Dispose();
        GC.SuppressFinalize(this);
    }

    private void Unsubscribe()
    {
        isUnsubscribed = true;
        Interlocked.Exchange(ref subscription, null)?.Dispose();
    }
}
