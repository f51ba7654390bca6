using System.Collections.Concurrent;
using Dcron.Ui.Layout;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Tests;

public sealed class OrderedCircuitHandlerSpec
{
    [Fact]
    public async Task A_render_acknowledgement_is_not_handled_before_an_earlier_click_that_waits_for_the_render()
    {
        var cancel = TestContext.Current.CancellationToken;
        var circuit = new OrderedCircuitHandler();
        var dispatcher = Dispatcher.CreateDefault();
        var seen = new ConcurrentQueue<string>();
        await dispatcher.InvokeAsync(() => circuit.OnCircuitOpenedAsync(null!, cancel));
        var sent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var acknowledged = new TaskCompletionSource();
        using var resumed = new ManualResetEventSlim();
        var rendering = Task.Run(() => dispatcher.InvokeAsync(RenderAsync), cancel);
        await sent.Task;

        var click = circuit.CreateInboundActivityHandler(_ => dispatcher.InvokeAsync(() => seen.Enqueue("click")))(
            null!
        );
        var acknowledgement = circuit.CreateInboundActivityHandler(_ => Task.FromResult(acknowledged.TrySetResult()))(
            null!
        );
        resumed.Set();

        await Task.WhenAll(rendering, click, acknowledgement);
        Assert.Equal(["click", "old handlers discarded"], seen);

        // Simulates Blazor's renderer on a thread that is suspended right after it has sent its changes to the browser.
        async Task RenderAsync()
        {
            sent.SetResult();
            resumed.Wait(cancel);
            await acknowledged.Task;
            seen.Enqueue("old handlers discarded");
        }
    }
}
