using Dcron.Actors.Protocol;
using Dcron.Application.Errors;

namespace Dcron.Ui.Access;

/// <summary>Something that a page asks of the cluster: whether it is under way, and why it was refused.</summary>
internal sealed class PendingRequest
{
    public bool IsBusy { get; private set; }

    /// <summary>Of the last time; null: it was done.</summary>
    public string? Problem { get; set; }

    public async Task RunAsync(Func<Task> ask)
    {
        // A second click may be on its way before the button is off.
        if (IsBusy) return;
        (IsBusy, Problem) = (true, null);
        try
        {
            await ask();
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
