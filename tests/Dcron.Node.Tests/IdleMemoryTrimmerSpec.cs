using Microsoft.Extensions.Time.Testing;

namespace Dcron.Node.Tests;

public sealed class IdleMemoryTrimmerSpec
{
    [Theory]
    [InlineData(15, new[] { 80, 2, 2, 2 }, "full 47200, young 67200, young 87200")]
    [InlineData(15, new[] { 80, 2, 50, 2 }, "full 47200, young 87200")]
    [InlineData(15, new[] { 80, 9, 9, 9 }, "")]
    [InlineData(33, new[] { 80, 2, 2, 2 }, "")]
    public void Collects_only_on_a_small_idle_node_and_just_after_a_whole_second(
        int heapMiB,
        int[] allocatedMiBPerCheck,
        string expected
    )
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UnixEpoch);
        var allocations = new Queue<int>(allocatedMiBPerCheck);
        var allocatedMiB = 0L;
        List<string> collections = [];
        using var trimmer = new IdleMemoryTrimmer(
            clock,
            () => ((allocatedMiB += allocations.Dequeue()) << 20, heapMiB << 20),
            isFull => collections.Add($"{(isFull ? "full" : "young")} {clock.GetUtcNow().ToUnixTimeMilliseconds()}")
        );

        while (allocations.Count > 0)
            clock.Advance(TimeSpan.FromMilliseconds(100));

        Assert.Equal(expected, string.Join(", ", collections));
    }
}
