using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Primitives;

public sealed class ResendBackoffSpec
{
    private static readonly DateTimeOffset Start = new(2026, 11, 24, 7, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(1);

    private readonly ResendBackoff retry = new(MaxBackoff, new Random(1));

    [Fact]
    public void Resends_only_old_results_and_only_after_the_first_delay()
    {
        retry.ResetBackoff(Start);

        Assert.Null(retry.GetResendCutoff(Start.AddSeconds(1)));
        Assert.Equal(Start, retry.GetResendCutoff(Start + ResendBackoff.InitialBackoff));
    }

    [Fact]
    public void Doubles_the_delay_after_each_resend_up_to_the_maximum()
    {
        retry.ResetBackoff(Start);
        var now = Start + ResendBackoff.InitialBackoff;
        var wait = ResendBackoff.InitialBackoff;
        for (var i = 0; i < 10; i++)
        {
            retry.ScheduleNext(any: true, now);
            wait = wait * 2 < MaxBackoff ? wait * 2 : MaxBackoff;
            Assert.Null(retry.GetResendCutoff(now + (wait * 0.75) - TimeSpan.FromMilliseconds(1)));
            Assert.Equal(now, retry.GetResendCutoff(now + wait));
            now += wait;
        }

        Assert.Equal(MaxBackoff, wait);
    }

    [Fact]
    public void Senders_that_resend_together_do_not_resend_together_again()
    {
        var other = new ResendBackoff(MaxBackoff, new Random(2));

        retry.ScheduleNext(any: true, Start);
        other.ScheduleNext(any: true, Start);

        Assert.NotEqual(other.NextResendAt, retry.NextResendAt);
    }

    [Fact]
    public void Resets_the_delay_when_nothing_is_left_to_resend()
    {
        retry.ResetBackoff(Start);
        retry.ScheduleNext(any: true, Start);
        retry.ScheduleNext(any: true, Start);
        retry.ScheduleNext(any: false, Start);

        Assert.Equal(Start, retry.GetResendCutoff(Start + ResendBackoff.InitialBackoff));
    }
}
