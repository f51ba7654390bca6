using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Parts;

/// <summary>A component that is drawn again when what it shows has changed. Whatever it subscribes to ends with it.</summary>
public abstract class LiveComponent : ComponentBase, IDisposable
{
    private IDisposable? subscription;
    private bool gone;

    [CascadingParameter]
    protected Viewer Viewer { get; set; } = Viewer.Unknown;

    /// <summary>Asked for once, when a browser is there to look; what is returned is disposed of with the component.</summary>
    protected abstract IDisposable? Subscribe();

    /// <summary>Takes over what is new, before it is drawn.</summary>
    protected virtual Task RefreshAsync() => Task.CompletedTask;

    protected override void OnAfterRender(bool firstRender)
    {
        if (firstRender && !gone) subscription = Subscribe();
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
            await DispatchExceptionAsync(e);
        }
    });

    public void Dispose()
    {
        gone = true;
        subscription?.Dispose();
        GC.SuppressFinalize(this);
    }
}
