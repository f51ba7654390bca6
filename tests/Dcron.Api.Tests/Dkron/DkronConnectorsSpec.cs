using System.Text.Json.Nodes;
using Dcron.Application.Access;
using Dcron.Application.Dkron;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Work;

namespace Dcron.Api.Tests.Dkron;

/// <summary>How the settings of Dkron's grpc, nats, rabbitmq and kafka executors are converted. No job is
/// run.</summary>
public sealed class DkronConnectorsSpec : DkronSpec
{
    [Theory]
    [InlineData(
        """{"url":":9000/a.B.C","body":"{}","headers":"[\"Content-Type: application/json\",\"key: hunter2\"]","expectCode":"5","timeout":"7"}""",
        """{"kind":"grpc","url":"http://localhost:9000/a.B/C","body":"{}","expectedStatus":5,"headers":{"key":"hunter2"}}"""
    )]
    [InlineData(
        """{"url":"a:1, nats://me:hunter2@b","subject":"s","message":"m","userName":"other","debug":"true"}""",
        """{"kind":"nats","url":"nats://a:1,nats://b","user":"me","password":"hunter2","subject":"s","body":"m"}"""
    )]
    [InlineData(
        """{"url":"tls://hunter2@a","subject":"s","userName":""}""",
        """{"kind":"nats","url":"tls://a","token":"hunter2","subject":"s"}"""
    )]
    [InlineData(
        """{"url":"amqp://me:hunter2%40@a/v","exchange":"amq.default","queue.name":"q","queue.create":"true","message.delivery_mode":"2"}""",
        """{"kind":"rabbitmq","url":"amqp://a/v","user":"me","password":"hunter2@","routingKey":"q","declareQueue":true,"durable":false}"""
    )]
    [InlineData(
        """{"url":"amqp://a?heartbeat=5","exchange":"e","queue.name":"q","queue.exclusive":"true","message.messageId":"7","message.base64Body":"AA=="}""",
        """{"kind":"rabbitmq","url":"amqp://a","exchange":"e","routingKey":"q","messageId":"7","persistent":false,"body":"AA==","base64":true}"""
    )]
    [InlineData(
        """{"brokerAddress":"a:1","topic":"t","saslUsername":"me","saslPassword":"hunter2","saslMechanism":"sha256"}""",
        """{"kind":"kafka","url":"kafka://a:1","user":"me","password":"hunter2","mechanism":"scram-sha-256","topic":"t","key":"","partitioner":"fnv1a"}"""
    )]
    [InlineData(
        """{"brokerAddress":"a:1,b:2","topic":"t","key":"k","tlsEnable":"true","tlsInsecureSkipVerify":"true","saslUsername":"me"}""",
        """{"kind":"kafka","url":"kafkas://a:1,kafkas://b:2","topic":"t","key":"k","partitioner":"fnv1a","tls":{"skipVerify":true}}"""
    )]
    public async Task Round_trips_every_key_and_masks_passwords_for_viewers(string config, string work)
    {
        var job = await DefineAsync((string)JsonNode.Parse(work)!["kind"]!, config);

        Assert.Contains(work, JobDocument.ToJson(job), StringComparison.Ordinal);
        Assert.True(
            JsonNode.DeepEquals(
                JsonNode.Parse(config),
                JsonNode.Parse((await GetAsync("/v1/jobs/j")).Text)!["executor_config"]
            )
        );
        var again = DkronWork.FromDkronJob(DkronView.FromDefinition(job));
        Assert.Equal((job.Work, job.Timeout), (again.Work, again.Timeout));

        var masked = JobDocument.ToJson(Masking.Apply(job));
        Assert.DoesNotContain("hunter2", masked, StringComparison.Ordinal);
        Assert.True(JobDocument.TryRead(System.Text.Json.JsonElement.Parse(masked), null, out _, out _));
    }

    [Theory]
    [InlineData("kafka", "null", "brokerAddress is missing; topic is missing")]
    [InlineData(
        "kafka",
        """{"brokerAddress":"a","topic":"t","saslUsername":"u","saslPassword":"p"}""",
        "saslMechanism must be sha256, sha512 or plain"
    )]
    [InlineData("grpc", """{"url":"a:1"}""", "url must end in /package.Service/Method")]
    [InlineData("grpc", """{"url":"a:1/b/c","expectCode":"OK"}""", "expectCode must be a number from 0 to 16")]
    [InlineData("nats", """{"url":"a"}""", "subject is missing")]
    [InlineData(
        "rabbitmq",
        """{"url":"http://me:hunter2@a"}""",
        "url must be an address that begins with amqp:// or amqps://; queue.name is missing"
    )]
    public async Task Reports_errors_with_the_Dkron_key_names(string executor, string config, string reason) =>
        Assert.Equal(
            $"executor {executor}: {reason}",
            Assert.IsType<ForeignWork>((await DefineAsync(executor, config)).Work).Reason
        );

    [Theory]
    [InlineData("""{"url":"amqp://a","queue.name":"q","queue.create":"true"}""", true)]
    [InlineData("""{"url":"amqp://a","queue.name":"q","queue.create":"true","queue.durable":"true"}""", false)]
    [InlineData("""{"url":"amqp://a","queue.name":"q","queue.create":"true","queue.exclusive":"true"}""", false)]
    [InlineData("""{"url":"amqp://a","queue.name":"q"}""", false)]
    public async Task Warns_about_a_transient_queue(string config, bool warns)
    {
        var notes = DkronWork.FromDkronJob(DkronView.FromDefinition(await DefineAsync("rabbitmq", config))).Notes;

        Assert.Equal(warns, notes.Any(note => note.Contains("set queue.durable to true", StringComparison.Ordinal)));
    }

    private async Task<JobDefinition> DefineAsync(string executor, string config)
    {
        await CreateAsync(
            $$"""{"name":"j","schedule":"@daily","executor":"{{executor}}","executor_config":{{config}}}"""
        );
        return LastSavedDefinition("j");
    }
}
