using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;

namespace Dcron.Core.Tests.Documents;

public sealed class JobDocumentAlertsSpec
{
    [Theory]
    [InlineData("""{"runbook":"https://wiki.example.org/a%20b?c=d#e"}""", "runbook")]
    [InlineData("""{"runbook":"http://wiki/Übersicht"}""", "runbook")]
    [InlineData("""{"alerts":{"afterFailures":1000}}""", "alerts.afterFailures")]
    [InlineData("""{"alerts":{"keepFiringFor":"24h"}}""", "alerts.keepFiringFor")]
    [InlineData("""{"alerts":{"keepFiringFor":"0s"}}""", "alerts.keepFiringFor")]
    public void Alert_fields_need_storage_format_3_and_editing_them_revokes_no_armed_attempts(
        string members,
        string field
    )
    {
        Assert.True(JobDocument.TryRead(Document(members), null, out var job, out _));

        Assert.Equal(field, JobFormats.FindFeatureRequiringFormat3(job));
        Assert.True(job.HasSameWorkAndTiming(job with { Runbook = "", Alerts = AlertOptions.None }));
    }

    [Theory]
    [InlineData("""{"runbook":"javascript:alert(1)"}""", "runbook", "absolute http or https URL")]
    [InlineData("""{"runbook":"/wiki/backup"}""", "runbook", "absolute http or https URL")]
    [InlineData("""{"runbook":"wiki.example.org"}""", "runbook", "absolute http or https URL")]
    [InlineData("""{"runbook":" https://example.org"}""", "runbook", "absolute http or https URL")]
    [InlineData("""{"runbook":"https://example.org/a b"}""", "runbook", "percent-encode")]
    [InlineData("""{"runbook":"https://example.org/a|b>"}""", "runbook", "percent-encode")]
    [InlineData("""{"runbook":"https://me:secret@example.org"}""", "runbook", "password")]
    [InlineData("""{"alerts":{"afterFailures":0}}""", "alerts.afterFailures", "from 1 to 1000")]
    [InlineData("""{"alerts":{"afterFailures":1001}}""", "alerts.afterFailures", "from 1 to 1000")]
    [InlineData("""{"alerts":{"keepFiringFor":"25h"}}""", "alerts.keepFiringFor", "at most")]
    [InlineData("""{"alerts":{"afterFailure":2}}""", "alerts.afterFailure", "did you mean 'afterFailures'")]
    [InlineData("""{"pauseAfterFailures":0}""", "pauseAfterFailures", "from 1 to 1000")]
    [InlineData("""{"pauseAfterFailures":1001}""", "pauseAfterFailures", "from 1 to 1000")]
    [InlineData(
        """{"pauseAfterFailures":2,"alerts":{"afterFailures":3}}""",
        "pauseAfterFailures",
        "would pause without an alert"
    )]
    public void Rejects_invalid_alert_fields(string members, string field, string message)
    {
        Assert.False(JobDocument.TryRead(Document(members), null, out _, out var problems));

        Assert.Equal(field, Assert.Single(problems).Field);
        Assert.Contains(message, problems[0].Message);
    }

    [Fact]
    public void Accepts_equal_alert_and_pause_thresholds()
    {
        Assert.True(
            JobDocument.TryRead(
                Document("""{"pauseAfterFailures":3,"alerts":{"afterFailures":3}}"""),
                null,
                out var job,
                out _
            )
        );

        Assert.Equal("pauseAfterFailures", JobFormats.FindFeatureRequiringFormat3(job));
    }

    [Fact]
    public void Limits_the_length_of_the_runbook()
    {
        Assert.False(
            JobDocument.TryRead(
                Document($$"""{"runbook":"https://example.org/{{new string('a', 2048)}}"}"""),
                null,
                out _,
                out var problems
            )
        );

        Assert.Contains("2048 bytes", Assert.Single(problems).Message);
    }

    private static JsonElement Document(string members) =>
        JsonElement.Parse("""{"name":"a","schedule":"@daily","work":{"kind":"noop"},""" + members[1..]);
}
