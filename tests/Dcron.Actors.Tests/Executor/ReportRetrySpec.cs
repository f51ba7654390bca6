using Dcron.Actors.Executor;

namespace Dcron.Actors.Tests.Executor;

public sealed class ReportRetrySpec
{
    private static readonly DateTimeOffset Start = new(2026, 11, 24, 7, 0, 0, TimeSpan.Zero);

    private readonly ReportRetry repetition = new();

    [Fact]
    public void Resends_only_old_results_and_only_after_the_first_delay()
    {
        repetition.Restart(Start);

        Assert.Null(repetition.EndedBefore(Start.AddSeconds(1)));
        Assert.Equal(Start, repetition.EndedBefore(Start + ReportRetry.First));
    }

    [Fact]
    public void Doubles_the_delay_after_each_resend_up_to_the_maximum()
    {
        repetition.Restart(Start);
        var now = Start + ReportRetry.First;
        var wait = ReportRetry.First;
        for (var i = 0; i < 10; i++)
        {
            repetition.Done(any: true, now);
            wait = wait * 2 < ReportRetry.Longest ? wait * 2 : ReportRetry.Longest;
            Assert.Null(repetition.EndedBefore(now + wait - TimeSpan.FromMilliseconds(1)));
            Assert.Equal(now, repetition.EndedBefore(now + wait));
            now += wait;
        }

        Assert.Equal(ReportRetry.Longest, wait);
    }

    [Fact]
    public void Resets_the_delay_when_nothing_is_left_to_resend()
    {
        repetition.Restart(Start);
        repetition.Done(any: true, Start);
        repetition.Done(any: true, Start);
        repetition.Done(any: false, Start);

        Assert.Equal(Start, repetition.EndedBefore(Start + ReportRetry.First));
    }
}
