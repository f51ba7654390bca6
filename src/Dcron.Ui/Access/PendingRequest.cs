namespace Dcron.Ui.Access;

/// <summary>Tracks a page's request to the cluster: whether it is in progress, and why it failed.</summary>
internal sealed class PendingRequest
{
    public bool IsBusy { get; private set; }

    /// <summary>The last request's error, or null if it succeeded.</summary>
    public string? Problem { get; set; }

    public async Task RunAsync(Func<Task> send)
    {
        // A second click may arrive before the button is disabled.
        if (IsBusy)
            return;
        IsBusy = true;
        Problem = null;
        try
        {
            await send();
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            Problem = e.Message;
        }
        finally
        {
            IsBusy = false;
        }
    }
}
