using Dcron.Core.Alerts;

namespace Dcron.Core.Tests.Alerts;

public sealed class AlertFormatterSpec
{
    [Theory]
    [InlineData(250, "after 250ms")]
    [InlineData(1_787, "after 1s")]
    [InlineData(90_500, "after 1m30s")]
    public void The_duration_in_a_recovery_message_does_not_mix_seconds_and_milliseconds(
        int milliseconds,
        string cause
    ) => Assert.Equal(cause, AlertFormatter.FormatRecoveryCause(TimeSpan.FromMilliseconds(milliseconds)));
}
