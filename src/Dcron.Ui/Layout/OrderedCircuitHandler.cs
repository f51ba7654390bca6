using Microsoft.AspNetCore.Components.Server.Circuits;

namespace Dcron.Ui.Layout;

/// <summary>Handles a browser's messages between renders, in the order in which they arrive. Blazor queues a click
/// behind a render, but handles that render's acknowledgement at once. On a busy node it then discards the old event
/// handlers before the click is dispatched, and the click is lost.</summary>
internal sealed class OrderedCircuitHandler : CircuitHandler
{
    private SynchronizationContext? rendererContext;

    public override Task OnCircuitOpenedAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        rendererContext = SynchronizationContext.Current;
        return Task.CompletedTask;
    }

    public override Func<CircuitInboundActivityContext, Task> CreateInboundActivityHandler(
        Func<CircuitInboundActivityContext, Task> next
    ) =>
        activity =>
        {
            if (rendererContext is not { } queue || queue == SynchronizationContext.Current)
                return next(activity);
            var started = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
            queue.Post(_ => started.SetResult(StartAsync()), null);
            return started.Task.Unwrap();

            async Task StartAsync()
            {
                // Clear the renderer's synchronization context. Blazor expects to be called on the SignalR hub's thread
                // here, and queues the rest of its work itself.
                SynchronizationContext.SetSynchronizationContext(null);
                await next(activity);
            }
        };
}
