using Dcron.Actors.Executor;

namespace Dcron.Actors.Tests.Executor;

public sealed class ReportResendBackoffSpec
{
    private static readonly DateTimeOffset Start = new(2026, 11, 24, 7, 0, 0, TimeSpan.Zero);

    private readonly ReportResendBackoff retry = new();

    [Fact]
    public void Resends_only_old_results_and_only_after_the_first_delay()
    {
        retry.ResetBackoff(Start);

        Assert.Null(retry.GetResendCutoff(Start.AddSeconds(1)));
        Assert.Equal(Start, retry.GetResendCutoff(Start + ReportResendBackoff.InitialBackoff));
    }

    [Fact]
    public void Doubles_the_delay_after_each_resend_up_to_the_maximum()
    {
        retry.ResetBackoff(Start);
        var now = Start + ReportResendBackoff.InitialBackoff;
        var wait = ReportResendBackoff.InitialBackoff;
        for (var i = 0; i < 10; i++)
        {
            retry.ScheduleNext(any: true, now);
            wait = wait * 2 < ReportResendBackoff.MaxBackoff ? wait * 2 : ReportResendBackoff.MaxBackoff;
            Assert.Null(retry.GetResendCutoff(now + wait - TimeSpan.FromMilliseconds(1)));
            Assert.Equal(now, retry.GetResendCutoff(now + wait));
            now += wait;
        }

        Assert.Equal(ReportResendBackoff.MaxBackoff, wait);
    }

    [Fact]
    public void Resets_the_delay_when_nothing_is_left_to_resend()
    {
        retry.ResetBackoff(Start);
        retry.ScheduleNext(any: true, Start);
        retry.ScheduleNext(any: true, Start);
        retry.ScheduleNext(any: false, Start);

        Assert.Equal(Start, retry.GetResendCutoff(Start + ReportResendBackoff.InitialBackoff));
    }
}
