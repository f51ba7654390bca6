using Microsoft.Extensions.Time.Testing;

namespace Dcron.Node.Tests;

public sealed class CollectionPacerSpec
{
    /// <param name="seconds">One character per second: B if it is busy.</param>
    /// <param name="expected">The time and generation of each collection.</param>
    [Theory]
    [InlineData("------", "")]
    [InlineData("BBB---", "4.750:1")]
    [InlineData("BBBBB--", "4.750:0 5.750:0 6.750:1")]
    public void Collects_late_in_the_second_under_steady_load_and_after_a_burst(string seconds, string expected)
    {
        var clock = new FakeTimeProvider();
        var (allocated, second) = (0L, 0);
        List<string> collections = [];
        using var pacer = new CollectionPacer(
            clock,
            () => allocated += CollectionPacer.BusyBytesPerSecond - (seconds[second++] == 'B' ? 0 : 1),
            generation => collections.Add($"{clock.GetUtcNow():s.fff}:{generation}")
        );

        while (second < seconds.Length)
            clock.Advance(TimeSpan.FromMilliseconds(50));

        Assert.Equal(expected, string.Join(' ', collections));
    }
}
