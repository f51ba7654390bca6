using Dcron.Application.Changes;

namespace Dcron.Application.Tests.Changes;

public sealed class BulkRunnerSpec
{
    [Theory]
    [InlineData(1)]
    [InlineData(256)]
    public async Task Starts_steps_in_order_within_the_concurrency_limit(int atATime)
    {
        var answer = new TaskCompletionSource();
        var begun = new List<int>();

        var running = BulkRunner.RunAsync(1000, atATime, step =>
        {
            begun.Add(step);
            return answer.Task;
        });

        Assert.Equal(atATime, begun.Count);
        answer.SetResult();
        await running;
        Assert.Equal(Enumerable.Range(0, 1000), begun);
    }

    [Theory]
    [InlineData(100, 384)]
    [InlineData(1 << 20, 32)]
    public async Task Sends_full_batches_and_buffers_at_most_one_batch_ahead(int bytes, int wave)
    {
        var waves = new BulkRunner();
        var answer = new TaskCompletionSource();
        var sent = 0;
        for (var read = 1; read < 2 * wave; read++)
        {
            await waves.AddAsync(PutAsync, bytes);
            Assert.Equal(read < wave ? 0 : wave, sent);
        }

        var room = waves.AddAsync(PutAsync, bytes).AsTask();
        Assert.False(room.IsCompleted);
        answer.SetResult();
        await room;
        await waves.AddAsync(PutAsync, bytes);
        await waves.WaitForAllRepliesAsync();
        Assert.Equal((2 * wave) + 1, sent);

        Task PutAsync()
        {
            sent++;
            return answer.Task;
        }
    }
}
