using Dcron.Api.Native.Bulk;

namespace Dcron.Node.Tests.Api.Bulk;

public sealed class PutWavesSpec
{
    [Theory]
    [InlineData(100, 384)]
    [InlineData(1 << 20, 32)]
    public async Task Sends_a_wave_at_once_and_reads_no_further_than_the_second(int bytes, int wave)
    {
        var (waves, answer, sent) = (new PutWaves(), new TaskCompletionSource(), 0);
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
        await waves.FinishAsync();
        Assert.Equal((2 * wave) + 1, sent);

        Task PutAsync()
        {
            sent++;
            return answer.Task;
        }
    }
}
