namespace Dcron.Ui.Access;

/// <summary>Tracks a page's request to the cluster: whether it is in progress, and why it failed.</summary>
internal sealed class RequestTracker
{
    public bool IsBusy { get; private set; }

    /// <summary>The last request's error, or null if it succeeded.</summary>
    public string? Error { get; set; }

    public async Task RunAsync(Func<Task> send)
    {
        // A second click may arrive before the button is disabled.
        if (IsBusy)
            return;
        IsBusy = true;
        Error = null;
        try
        {
            await send();
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            Error = e.Message;
        }
        finally
        {
            IsBusy = false;
        }
    }
}
