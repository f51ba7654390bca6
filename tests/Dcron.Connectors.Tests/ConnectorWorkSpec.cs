using Akka.Configuration;
using Dcron.Actors.Executor;
using Dcron.Actors.Settings;
using Dcron.Actors.Wire;
using Dcron.Core.Connectors;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Nodes;
using Dcron.Core.Work;
using Dcron.Runners;
using Dcron.Runners.Output;
using Dcron.Runners.Policy;

namespace Dcron.Connectors.Tests;

/// <summary>Validation and serialization of connector work, which need neither the connectors nor a server.</summary>
public sealed class ConnectorWorkSpec
{
    private const string Nats = """{"kind":"nats","url":"nats://a,nats://b:4222","subject":"s"}""";

    [Theory]
    [InlineData(Nats)]
    [InlineData(
        """{"kind":"nats","url":"tls://a","credentials":"a\nb","tlsHandshakeFirst":true,"subject":"s","jetstream":true}"""
    )]
    [InlineData("""{"kind":"rabbitmq","url":"amqp://a","exchange":"e","routingKey":""}""")]
    [InlineData(
        """{"kind":"grpc","url":"https://a/b.C/D","body":"{}","expectedStatus":5,"headers":{"B":"1","a":""},"tls":{"caFile":"/ca.pem"}}"""
    )]
    [InlineData(
        """{"kind":"rabbitmq","url":"amqps://a/v","routingKey":"q","declareQueue":true,"durable":false,"tls":{"skipVerify":true}}"""
    )]
    [InlineData(
        """{"kind":"kafka","url":"kafka://a","user":"u","password":"p","mechanism":"plain","topic":"t","key":"","body":"AA==","base64":true}"""
    )]
    public void Round_trips_and_is_serialized_as_foreign_work_for_older_releases(string work)
    {
        var job = Job(work);

        Assert.Contains(work, JobDocument.ToJson(job), StringComparison.Ordinal);
        Assert.Equal(job.Work, job.Work.ToProto().ToCore());
        Assert.Contains("upgrade it", job.Work.ToProto().Foreign.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"kind":"nats"}""", "url subject")]
    [InlineData(
        """{"kind":"nats","url":"nats://me:hunter2@a","subject":"a.*","password":"hunter2","mesage":""}""",
        "url password subject mesage"
    )]
    [InlineData(
        """{"kind":"nats","url":"tls://a,nats://b","subject":7,"user":"u","token":"hunter2"}""",
        "subject url token"
    )]
    [InlineData(
        """{"kind":"grpc","url":"http://a/b","body":"hunter2","expectedStatus":17,"headers":{"te":"x"}}""",
        "expectedStatus url body headers.te"
    )]
    [InlineData(
        """{"kind":"rabbitmq","url":"amqp://a","routingKey":"q","exclusive":true,"tls":{"skipVerify":true}}""",
        "exclusive tls"
    )]
    [InlineData(
        """{"kind":"kafka","url":"a:9092","user":"u","mechanism":"md5","topic":"a b","body":"%","base64":true}""",
        "url user mechanism topic body"
    )]
    [InlineData(
        """{"kind":"nats","url":"nats://a","subject":"s","token":"t","nkeySeed":"hunter2","tlsHandshakeFirst":true}""",
        "nkeySeed tlsHandshakeFirst"
    )]
    [InlineData("""{"kind":"nats","url":"nats://a","subject":"s","user":"u","credentials":"hunter2"}""", "credentials")]
    [InlineData("""{"kind":"rabbitmq","url":"amqp://a","routingKey":""}""", "routingKey")]
    [InlineData(
        """{"kind":"rabbitmq","url":"amqp://a","exchange":"e","routingKey":"","declareQueue":true}""",
        "routingKey"
    )]
    [InlineData("""{"kind":"foreign","executor":"dcron-connector:nats"}""", "executor")]
    public void Reports_all_errors_by_field_without_quoting_a_password(string work, string fields)
    {
        var problems = Attempt.ParseJob(work, out _);

        Assert.Equal(
            fields.Split(' ').Select(field => $"work.{field}"),
            problems.Split('\n').Select(problem => problem.Split(':')[0])
        );
        Assert.DoesNotContain("hunter2", problems, StringComparison.Ordinal);
    }

    // Release 0.2.0 runs only the exact executor name "dcron-connector:nats". It stores any other as foreign work,
    // masks its settings and fails its attempts.
    [Theory]
    [InlineData("jetstream", "false", "dcron-connector:nats")]
    [InlineData("jetstream", "true", "dcron-connector:nats/2")]
    [InlineData("tlsHandshakeFirst", "true", "dcron-connector:nats/2")]
    [InlineData("credentials", "x", "dcron-connector:nats/2")]
    [InlineData("nkeySeed", "x", "dcron-connector:nats/2")]
    public void Work_with_a_newer_field_gets_an_executor_name_unknown_to_older_nodes(
        string field,
        string value,
        string executor
    ) => Assert.Equal(executor, ((ConnectorWork)Job(Nats).Work).With(field, value).ToProto().Foreign.Executor);

    [Theory]
    [InlineData("dcron-connector:nats/3")]
    [InlineData("dcron-connector:kafka/2")]
    public void Work_with_a_newer_connector_version_is_kept_as_unsupported_foreign_work(string executor) =>
        Assert.IsType<ForeignWork>(
            ConnectorWork.From(((ConnectorWork)Job(Nats).Work).ToForeign() with { Executor = executor })
        );

    [Fact]
    public void Warns_of_a_secret_reference_in_a_field_without_substitution() =>
        Assert.Matches(
            @"^work\.subject: ",
            Assert.Single(
                SecretReferences.GetWarnings(((ConnectorWork)Job(Nats).Work).With("subject", "${secret:bus}"))
            )
        );

    [Theory]
    [InlineData("""["nats://a:4222", "nats://b"]""", true)]
    [InlineData("""["nats://a"]""", false)]
    [InlineData("""["*", "!nats://b"]""", false)]
    public void Every_server_URL_must_be_allowed(string urls, bool allowed)
    {
        var config = ConfigurationFactory
            .ParseString($"dcron.executor.allow.urls = {urls}")
            .WithFallback(DcronSettings.ReferenceConfig);
        var policy = new ExecutionPolicy(RunnerSettings.Read(config), []);

        Assert.Equal(
            allowed,
            Record.Exception(() => policy.CheckWork(Attempt.CreateRun(Job(Nats), new OutputBuffer()).Attempt)) is null
        );
    }

    [Fact]
    public async Task Fails_with_a_remedy_on_a_node_without_connectors()
    {
        var end = await RunnerSet
            .CreateWithAllRunners()
            .RunAsync(Attempt.CreateRun(Job(Nats), new OutputBuffer()), default);

        Assert.Equal($"not allowed on node n1: nats work needs the connectors; {ConnectorTag.InstallHint}", end.Reason);
    }

    private static JobDefinition Job(string work)
    {
        Assert.Equal("", Attempt.ParseJob(work, out var job));
        return job!;
    }
}
