using Dcron.Actors.Remoting;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Remoting;

public sealed class RefusalLogSpec
{
    [Fact]
    public void Prevents_log_flooding_and_log_injection_by_peers()
    {
        var log = new RecordingLog();
        var clock = new FakeTimeProvider();
        var refusals = new RefusalLog(log, clock);

        for (var i = 0; i < 1000; i++)
            refusals.Warn($"peer\n{i / 2}");
        clock.Advance(TimeSpan.FromMinutes(1));
        refusals.Warn("peer 0");

        Assert.Equal(
            [
                .. Enumerable.Range(0, 100).Select(i => $"peer {i}."),
                "Suppressing further remoting rejections: at most 100 are logged per minute.",
                "peer 0.",
            ],
            log.Lines.Select(line => line.Text)
        );
    }
}
