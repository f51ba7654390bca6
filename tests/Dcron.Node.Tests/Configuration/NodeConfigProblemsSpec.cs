namespace Dcron.Node.Tests.Configuration;

public sealed class NodeConfigProblemsSpec : IDisposable
{
    private readonly TestConfigLoader loading = new();

    public void Dispose() => loading.Dispose();

    [Theory]
    [InlineData("dcron.htpp.port=1", "dcron.htpp.port: unknown setting (--set); did you mean dcron.http.port?")]
    [InlineData(
        "dcron.scheduler.arm-ahed=1s",
        "dcron.scheduler.arm-ahed: unknown setting (--set); did you mean dcron.scheduler.arm-ahead?"
    )]
    [InlineData(
        "dcron.max-running=1",
        "dcron.max-running: unknown setting (--set); did you mean dcron.executor.max-running?"
    )]
    [InlineData(
        "dcron.history.max-size=1GiB",
        "dcron.history.max-size: unknown setting (--set); did you mean dcron.history.etcd.max-size or dcron.history.sql.max-size?"
    )]
    [InlineData(
        "dcron.quite.something.else.altogether=1",
        "dcron.quite.something.else.altogether: unknown setting (--set)"
    )]
    [InlineData(
        "http.port=1",
        "http.port: unknown setting (--set); setting names start with dcron. or akka. (for example: dcron.http.port)"
    )]
    [InlineData(
        "max-running=1",
        "max-running: unknown setting (--set); setting names start with dcron. or akka. (for example: dcron.executor.max-running)"
    )]
    [InlineData("dcron.http=1", "dcron.http: is a section, not a value (--set)")]
    public void Rejects_an_unknown_key_and_suggests_the_closest_match(string option, string problem) =>
        Assert.Contains(problem, loading.Set(option).Problems());

    [Theory]
    [InlineData("dcron.http.port=abc", "a port from 0 to 65535")]
    [InlineData("dcron.http.port=65536", "a port from 0 to 65535")]
    [InlineData("dcron.http.host=example.org", "an IP address")]
    [InlineData("dcron.node.forget-after=0s", "off, or a duration from 1s to 7d")]
    [InlineData("dcron.node.drain-timeout=5", "a duration with a unit")]
    [InlineData("dcron.node.drain-timeout=-5s", "a duration with a unit")]
    [InlineData("dcron.security.allow-insecure=maybe", "on or off")]
    [InlineData("dcron.log.format=xml", "one of auto, text, json")]
    [InlineData("dcron.log.level=[info]", "one of debug, info, warning, error")]
    [InlineData("dcron.scheduler.partitions=0", "a whole number from 1 to 1024")]
    [InlineData("dcron.executor.output-limit=much", "a size in bytes with a unit")]
    [InlineData("dcron.executor.output-limit=3MiB", "at most 2MiB")]
    [InlineData("dcron.executor.warrant=500ms", "at least 1s")]
    [InlineData("dcron.node.name=a/b", "letters, digits")]
    [InlineData("dcron.node.tags.dc=", "1 to 128 characters")]
    [InlineData("akka.remote.dot-netty.tcp.port=x", "a port from 0 to 65535")]
    [InlineData("akka.cluster.roles=[worker]", "scheduler, executor or api")]
    [InlineData("akka.cluster.roles=[]", "at least one of scheduler, executor, api")]
    [InlineData("akka.cluster.seed-nodes=10.0.0.1:4053", "akka.tcp://dcron@HOST:PORT")]
    [InlineData("akka.persistence.journal.sql.provider-name=Oracle", "SQLite.MS, or PostgreSQL")]
    [InlineData("dcron.first-start.crontab=/does/not/exist", "an existing crontab file")]
    public void Reports_an_invalid_value_with_its_key_and_the_expected_format(string option, string expected)
    {
        var problem = Assert.Single(loading.Set(option).Problems());

        Assert.StartsWith(option[..option.IndexOf('=', StringComparison.Ordinal)], problem, StringComparison.Ordinal);
        Assert.Contains(expected, problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dcron.cluster.allow-rollback", "0.5.0")]
    [InlineData("dcron.cluster.fast-crash-detection", "maybe")]
    [InlineData("dcron.executor.lease", "500ms")]
    [InlineData("dcron.alerts.digests.morning.att", "07:30")]
    public void A_problem_with_an_alias_names_the_key_as_written(string key, string value) =>
        Assert.Contains(loading.Set($"{key}={value}").Problems(), problem =>
            problem.Contains($"(--set, written as {key})", StringComparison.Ordinal)
        );

    [Fact]
    public void Reports_all_problems_at_once_with_their_sources()
    {
        var problems = loading
            .WithFile("own.conf", "dcron.cluster.alone = on\ndcron.http.prt = 1\ndcron.node.name = \"a b\"")
            .WithVariable("DCRON__LOG__FORMAT", "xml")
            .Set("dcron.http.host=0.0.0.0")
            .Problems();

        Assert.Equal(4, problems.Length);
        Assert.Contains(problems, p =>
            p.Contains("own.conf", StringComparison.Ordinal) && p.Contains("dcron.http.prt", StringComparison.Ordinal)
        );
        Assert.Contains(problems, p =>
            p.Contains("own.conf, line 3, column 1", StringComparison.Ordinal)
            && p.Contains("node.name", StringComparison.Ordinal)
        );
        Assert.Contains(problems, p => p.Contains("environment variable DCRON__LOG__FORMAT", StringComparison.Ordinal));
        Assert.Contains(problems, p => p.StartsWith("dcron.http.host: is not allowed", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("webhook-url=ftp://127.0.0.1", "webhook-payload=x", "an http or https URL")]
    [InlineData("webhook-url=http://127.0.0.1:9", "webhook-payload=", "a template for the request body")]
    [InlineData("webhook-url=http://127.0.0.1:9", "webhook-payload={{ .Nothing }}", "Nothing")]
    public void Rejects_a_webhook_with_an_invalid_URL_or_payload(string address, string payload, string expected)
    {
        var problems = loading
            .Set(
                "dcron.dkron." + address,
                "dcron.dkron." + payload,
                "dcron.dkron.pre-" + address,
                "dcron.dkron.pre-" + payload
            )
            .Problems();

        Assert.Equal(
            ["dcron.dkron.pre-webhook", "dcron.dkron.webhook"],
            problems.Select(p => p[..(p.IndexOf("webhook", StringComparison.Ordinal) + 7)])
        );
        Assert.All(problems, p => Assert.Contains(expected, p, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("dcron.http.host=0.0.0.0", "dcron.http.host")]
    [InlineData("dcron.http.host=::", "dcron.http.host")]
    [InlineData("akka.remote.dot-netty.tcp.hostname=10.0.0.1", "akka.remote.dot-netty.tcp.hostname")]
    [InlineData("akka.remote.dot-netty.tcp.hostname=node-1.example.org", "akka.remote.dot-netty.tcp.hostname")]
    [InlineData("akka.remote.dot-netty.tcp.hostname=", "akka.remote.dot-netty.tcp.hostname")]
    public void Binds_only_loopback_unless_allow_insecure_is_on(string option, string key)
    {
        var problem = Assert.Single(loading.Set(option).Problems());

        Assert.StartsWith(key + ": ", problem, StringComparison.Ordinal);
        Assert.Contains("dcron.security.allow-insecure = on", problem, StringComparison.Ordinal);
        loading.Set("dcron.security.allow-insecure=on").Load();
    }

    [Theory]
    [InlineData("dcron.http.host=localhost")]
    [InlineData("dcron.http.host=127.0.0.9")]
    [InlineData("dcron.http.host=::1")]
    [InlineData("akka.remote.dot-netty.tcp.hostname=localhost")]
    public void Accepts_any_loopback_name_or_address(string option) => loading.Set(option).Load();

    [Fact]
    public void Suggests_single_conf_for_a_file_that_only_adds_a_setting() =>
        Assert.Contains(
            loading.WithFile("alerts.conf", "dcron.alerts.webhook.url = \"http://127.0.0.1:1/\"").Problems(),
            problem => problem.Contains("pass --config single.conf before your own file", StringComparison.Ordinal)
        );

    [Fact]
    public void Requires_seed_nodes_unless_the_node_is_configured_to_run_alone()
    {
        var problem = Assert.Single(loading.WithConfig("executor.conf").Problems());

        Assert.StartsWith("akka.cluster.seed-nodes: ", problem, StringComparison.Ordinal);
        Assert.Contains("dcron.cluster.alone = on", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Reports_a_missing_PostgreSQL_connection_string_once() =>
        Assert.StartsWith(
            "dcron.postgresql.connection-string: is not set",
            Assert.Single(loading.WithConfig("postgresql.conf").Set("dcron.cluster.alone=on").Problems()),
            StringComparison.Ordinal
        );

    [Fact]
    public void Reports_a_missing_file_with_the_searched_paths()
    {
        var problem = Assert.Single(loading.WithConfig("nowhere.conf").Problems());

        Assert.StartsWith("--config nowhere.conf: file not found", problem, StringComparison.Ordinal);
        Assert.Contains(Path.Combine("hocon", "nowhere.conf"), problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dcron.http.port")]
    [InlineData("=1")]
    public void Requires_a_path_and_a_value_in_a_set_option(string option) =>
        Assert.StartsWith(
            "--set number 1: expected path=value",
            Assert.Single(loading.Set(option).Problems()),
            StringComparison.Ordinal
        );
}
