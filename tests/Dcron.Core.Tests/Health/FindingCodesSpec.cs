using Dcron.Core.Access;
using Dcron.Core.Findings;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Health;

public sealed class FindingCodesSpec
{
    [Fact]
    public void Every_code_alerts_or_says_why_not_and_every_alert_kind_has_a_code()
    {
        Assert.All(FindingCode.All, code =>
        {
            Assert.NotEqual(code.Alert is null, code.WhyNoAlert is null);
            Assert.NotEmpty(code.EndsWhen);
            Assert.True(code.Alert is null ? !code.StopsHeartbeat : code.Severity >= Severity.Warning);
            if (code is { Severity: Severity.Critical, Alert: null })
                Assert.StartsWith("Leads to", code.WhyNoAlert, StringComparison.Ordinal);
        });
        Assert.Equal(
            AlertKinds.Incidents,
            FindingCode.All.Select(code => code.Alert).OfType<AlertKind>().Distinct().Order()
        );
    }

    [Theory]
    [InlineData(90, 23, 1, false, false)]
    [InlineData(90, 22, 1, false, true)]
    [InlineData(365, 29, 31, false, true)]
    [InlineData(90, 5, 40, false, false)]
    [InlineData(90, 5, 1, true, false)]
    [InlineData(90, -2, 3, false, true)]
    [InlineData(90, -4, 5, false, false)]
    [InlineData(1, 0, 0, false, false)]
    public void A_token_in_use_is_reported_weeks_before_it_expires(
        int days,
        int left,
        int unused,
        bool isRevoked,
        bool isReported
    )
    {
        var now = Story.Noon;
        var token = new AccessToken(
            "id",
            TokenUse.Api,
            "",
            Caller.Anonymous,
            "",
            now.AddDays(left - days),
            now.AddDays(left)
        )
        {
            LastUsedAt = now.AddDays(-unused),
            RevokedAt = isRevoked ? now : null,
        };

        Assert.Equal(isReported, Expiries.CheckTokens([token], now).Any());
    }

    [Theory]
    [InlineData("@yearly", 23, false)]
    [InlineData("@yearly", 25, true)]
    [InlineData("@reboot", 9000, false)]
    public void The_first_run_of_a_rare_job_may_take_a_day(string schedule, int hours, bool isTooLong) =>
        Assert.Equal(
            isTooLong,
            DefaultDurationLimit.GetBreachReason(
                Story.Definition(schedule),
                default(Durations),
                TimeSpan.FromHours(hours),
                Story.Noon
            )
                is not null
        );
}
