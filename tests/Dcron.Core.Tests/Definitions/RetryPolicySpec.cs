using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Definitions;

public sealed class RetryPolicySpec
{
    private static readonly RetryPolicy Policy = new(4, TimeSpan.FromSeconds(10), 2, TimeSpan.FromSeconds(35));

    [Fact]
    public void Delays_grow_up_to_the_maximum_and_end_with_the_last_attempt() =>
        Assert.Equal(
            [10, 20, 35, null],
            Enumerable.Range(1, 4).Select(n => Policy.GetDelayAfterAttempt(Attempt(0, n))?.TotalSeconds)
        );

    [Fact]
    public void Jitter_spreads_delays_evenly_within_its_fraction()
    {
        var delays = Enumerable
            .Range(0, 1000)
            .Select(i => (Policy with { Jitter = 0.4 }).GetDelayAfterAttempt(Attempt(i, 1))!.Value.TotalSeconds)
            .ToList();

        Assert.All(delays, d => Assert.InRange(d, 6, 14));
        Assert.InRange(delays.Average(), 9.8, 10.2);
        Assert.InRange(delays.Count(d => d < 8), 200, 300);
    }

    [Fact]
    public void Jitter_is_deterministic_and_never_exceeds_the_maximum_delay()
    {
        var policy = Policy with { Jitter = 1 };
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal(policy.GetDelayAfterAttempt(Attempt(i, 3)), policy.GetDelayAfterAttempt(Attempt(i, 3)));
            Assert.InRange(policy.GetDelayAfterAttempt(Attempt(i, 3))!.Value, TimeSpan.Zero, policy.MaxDelay);
        }
    }

    private static AttemptId Attempt(int second, int number) =>
        new(ExecutionId.Scheduled(JobId.Parse("j"), Story.Noon.AddSeconds(second)), "a", number);
}
