using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Api.Tests.Dkron;

/// <summary>How Dkron's <c>executor_config</c> keys map to a job's work.</summary>
public sealed class DkronWorkSpec : DkronSpec
{
    [Fact]
    public async Task Runs_a_command_in_a_shell_when_the_shell_key_is_true()
    {
        var job = await SaveJobAsync(
            "shell",
            """{"command":"a | b","shell":"true","env":"A=1,B=x=y","cwd":"/srv","timeout":"90s","payload":"aGk=","su":"www-data"}"""
        );
        var work = Assert.IsType<ShellWork>(job.Work);

        Assert.Equal(
            ("a | b", "/srv", "www-data", "hi", TimeSpan.FromSeconds(90)),
            (work.Command, work.WorkingDirectory, work.User, work.Stdin, job.Timeout)
        );
        Assert.Equal("A=1 B=x=y ENV_JOB_NAME=j", string.Join(' ', work.Environment.Select(v => $"{v.Key}={v.Value}")));
    }

    [Theory]
    [InlineData("""{"command":"echo 'a b' c"}""")]
    [InlineData("""{"command":"echo 'a b' c","shell":"false"}""")]
    [InlineData("""{"command":"echo 'a b' c","shell":"yes"}""")]
    [InlineData(
        """{"command":"echo 'a b' c","shell":"","env":"","cwd":"","timeout":"","mem_limit_kb":"","project":"","allowed_exitcodes":""}"""
    )]
    public async Task Splits_the_command_into_arguments_when_the_shell_key_is_not_true(string config)
    {
        Assert.Equal(
            ["echo", "a b", "c"],
            Assert.IsType<ShellWork>((await SaveJobAsync("shell", config)).Work).Arguments
        );
    }

    [Theory]
    [InlineData("200ms", 1)]
    [InlineData("1h", 3600)]
    [InlineData("0s", null)]
    public async Task Maps_the_timeout_key_to_the_job_timeout(string timeout, int? seconds)
    {
        Assert.Equal(
            seconds,
            (int?)(await SaveJobAsync("shell", $$"""{"command":"x","timeout":"{{timeout}}"}""")).Timeout?.TotalSeconds
        );
    }

    [Theory]
    [InlineData("1073741824", 1L << 30)]
    [InlineData("512m", 512L << 20)]
    [InlineData("1.5GB", 1536L << 20)]
    [InlineData("2 KB", 1L << 20)]
    [InlineData("0", null)]
    public async Task Maps_the_mem_limit_key_to_the_memory_limit(string limit, long? bytes)
    {
        Assert.Equal(
            bytes,
            ((ShellWork)(await SaveJobAsync("shell", $$"""{"command":"x","mem_limit":"{{limit}}"}""")).Work).MemoryLimit
        );
    }

    [Fact]
    public async Task Maps_every_key_of_the_HTTP_executor()
    {
        var job = await SaveJobAsync(
            "http",
            """
            {"method":"post","url":"https://example.org/x","headers":"[\"X-A: b:c\",\"Accept: text/plain\"]","body":"{}","timeout":"7","expectCode":"200,206","expectBody":"^ok",
             "debug":"true","tlsNoVerifyPeer":"false","tlsCertificateFile":"/c.pem","tlsCertificateKeyFile":"/k.pem","tlsRootCAsFile":"/ca.pem"}
            """
        );
        var work = Assert.IsType<HttpWork>(job.Work);

        Assert.Equal(
            ("POST", "https://example.org/x", "{}", "^ok", TimeSpan.FromSeconds(7)),
            (work.Method, work.Url, work.Body, work.ExpectedBody, job.Timeout)
        );
        Assert.Equal("Accept=text/plain X-A=b:c", string.Join(' ', work.Headers.Select(h => $"{h.Key}={h.Value}")));
        Assert.Equal((new HttpTls(false, "/ca.pem", "/c.pem", "/k.pem"), false), (work.Tls, work.AnyStatus));
        Assert.Equal([200, 206], work.ExpectedStatus);
    }

    [Theory]
    [InlineData("""{"method":"GET","url":"http://example.org"}""")]
    [InlineData("""{"method":"GET","url":"http://example.org","expectCode":"","timeout":"soon"}""")]
    public async Task HTTP_jobs_default_to_any_status_and_a_30_second_timeout(string config)
    {
        var job = await SaveJobAsync("http", config);

        Assert.Equal((true, TimeSpan.FromSeconds(30)), (((HttpWork)job.Work).AnyStatus, job.Timeout));
    }

    [Fact]
    public async Task Parses_expectCode_with_any_separator() =>
        Assert.Equal(
            [200, 201],
            (
                (HttpWork)
                    (await SaveJobAsync("http", """{"method":"GET","url":"http://x","expectCode":"200;201"}""")).Work
            ).ExpectedStatus
        );

    [Fact]
    public async Task Drops_unparsable_headers_and_warns_in_the_output()
    {
        var work = (HttpWork)
            (
                await SaveJobAsync(
                    "http",
                    """{"method":"GET","url":"http://x","headers":"Content-Type:application/json,User-Agent:Dkron"}"""
                )
            ).Work;

        Assert.Empty(work.Headers);
        Assert.Contains("the request is sent without headers", work.Remark, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Saving_again_reparses_work_that_an_earlier_release_could_not_run()
    {
        const string config = """{"method":"GET","url":"http://x","headers":"a:b"}""";
        await CreateAsync(BuildJobJson("http", config));
        var view = (await Client.FindJobAsync(JobId.Parse("j"), default))!;
        var refused = new ForeignWork
        {
            Executor = "http",
            Config = ToDictionary(System.Text.Json.JsonDocument.Parse(config).RootElement),
            Reason = "an earlier release could not run it",
        };
        Client.SetJob(view with { Definition = view.Definition with { Work = refused } });

        Assert.IsType<HttpWork>((await SaveJobAsync("http", config)).Work);
    }

    [Fact]
    public async Task Moves_URL_credentials_to_an_Authorization_header()
    {
        var work = (HttpWork)
            (await SaveJobAsync("http", """{"method":"GET","url":"http://me:p%40ss@example.org/x"}""")).Work;

        Assert.Equal(("http://example.org/x", "Basic bWU6cEBzcw=="), (work.Url, work.Headers["Authorization"]));
    }

    [Theory]
    [InlineData("", "null", "No executor defined")]
    [InlineData(
        "other",
        """{"topic":"x"}""",
        "executor 'other' is not present: Dcron runs shell, http, grpc, nats, rabbitmq, kafka"
    )]
    [InlineData("shell", "null", "executor shell: it has no command")]
    [InlineData("shell", """{"command":"echo 'a"}""", "executor shell: a quote (') in the command is not closed")]
    [InlineData("shell", """{"command":"cat","payload":"%%"}""", "executor shell: the payload is not text in base64")]
    [InlineData("http", """{"method":"GET"}""", "executor http: it has no url")]
    [InlineData(
        "http",
        """{"method":"GET","url":"ftp://x"}""",
        "executor http: 'ftp://x' is not an absolute http or https address"
    )]
    [InlineData(
        "http",
        """{"method":"GET","url":"http://x","headers":"[\"nocolon\"]"}""",
        "executor http: the header 'nocolon' has no colon"
    )]
    [InlineData(
        "http",
        """{"method":"GET","url":"http://x","headers":"[\"Cookie a=b\"]"}""",
        "executor http: the header 'Cookie ***' has no colon"
    )]
    [InlineData(
        "http",
        """{"method":"GET","url":"http://x","headers":"[\"X-Key a:b\"]"}""",
        "executor http: the header 'X-Key ***' has no colon"
    )]
    [InlineData(
        "http",
        """{"method":"GET","url":"http://x","headers":"[\"sk_live_1\"]"}""",
        "executor http: the header '***' has no colon"
    )]
    [InlineData(
        "http",
        """{"method":"GET","url":"ftp://me:hush@x"}""",
        "executor http: 'ftp://me:***@x' is not an absolute http or https address"
    )]
    [InlineData(
        "http",
        """{"method":"GET","url":"http://x","expectCode":"2xx"}""",
        "executor http: expectCode '2xx' names no status code"
    )]
    public async Task Accepts_an_unrunnable_executor_config_and_records_the_failure_reason(
        string executor,
        string config,
        string reason
    )
    {
        Assert.Equal(reason, Assert.IsType<ForeignWork>((await SaveJobAsync(executor, config)).Work).Reason);
    }

    [Theory]
    [InlineData("""{"command":"x","su":"www-data:www"}""", "su names a group")]
    [InlineData("""{"command":"x","mem_limit":"lots"}""", "Error parsing job memory limit value")]
    [InlineData("""{"command":"x","env":"DCRON_JOB=x"}""", "is set by Dcron itself")]
    public async Task Rejects_executor_settings_that_cannot_be_honored(string config, string message)
    {
        var answer = await PostAsync("/v1/jobs", BuildJobJson("shell", config));

        Assert.Equal(400, answer.Status);
        Assert.Contains(message, answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Returns_notes_for_settings_that_have_no_effect()
    {
        var answer = await PostAsync(
            "/v1/jobs",
            BuildJobJson("shell", """{"command":"a | b","mem_limit":"512MB"}""")
                .Replace(
                    "{\"name\"",
                    "{\"processors\":{\"slack\":{},\"files\":{\"log_dir\":\"logs\"}},\"name\"",
                    StringComparison.Ordinal
                )
        );

        var notes = string.Join('\n', answer.Headers.GetValues("X-Dcron-Note"));
        foreach (var word in new[] { "cut at '|'", "processor slack", "'logs' is no absolute path" })
            Assert.Contains(word, notes, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "shell",
        """{"command":"echo 'a b'","env":"B=1,A=2","timeout":"90s","unknown":"kept","mem_limit":"1GB"}"""
    )]
    [InlineData(
        "http",
        """{"method":"get","url":"http://u:p@example.org","headers":"[ \"b: 1\",\"a:2\" ]","debug":"1"}"""
    )]
    [InlineData("rabbitmq", """{"queue.name":"q","message.body":"x"}""")]
    public async Task Returns_every_executor_config_key_unchanged(string executor, string config)
    {
        await CreateAsync(BuildJobJson(executor, config));
        var read = (await GetAsync("/v1/jobs/j")).Json;

        Assert.Equal(executor, read.GetProperty("executor").GetString());
        Assert.Equal(
            ToDictionary(System.Text.Json.JsonDocument.Parse(config).RootElement),
            ToDictionary(read.GetProperty("executor_config"))
        );
    }

    [Fact]
    public async Task Executor_config_reflects_an_edit_through_the_native_API()
    {
        await CreateAsync(BuildJobJson("shell", """{"command":"old","unknown":"kept"}"""));
        var view = (await Client.FindJobAsync(JobId.Parse("j"), default))!;
        Client.SetJob(view with { Definition = view.Definition with { Work = new ShellWork { Command = "new" } } });

        Assert.Equal(
            """{"command":"new","shell":"true"}""",
            (await GetAsync("/v1/jobs/j")).Json.GetProperty("executor_config").GetRawText()
        );
    }

    private async Task<JobDefinition> SaveJobAsync(string executor, string config)
    {
        await CreateAsync(BuildJobJson(executor, config));
        return LastSavedDefinition("j");
    }

    private static string BuildJobJson(string executor, string config) =>
        $$"""{"name":"j","schedule":"@daily","executor":"{{executor}}","executor_config":{{config}}}""";

    private static ImmutableSortedDictionary<string, string> ToDictionary(System.Text.Json.JsonElement json) =>
        json.EnumerateObject().ToImmutableSortedDictionary(m => m.Name, m => m.Value.GetString()!);
}
