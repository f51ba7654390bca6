namespace Dcron.Cli.Tests;

public sealed class ContextCommandsSpec : IDisposable
{
    private const string EmptyPage = """{"items":[],"next":null}""";

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-context-").FullName;

    private string ContextsFile => Path.Combine(folder, "dcron", "contexts.json");

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Uses_the_current_context_unless_an_option_overrides_it()
    {
        await using var production = await FakeServer.StartAsync(_ => (200, EmptyPage));
        await using var staging = await FakeServer.StartAsync(_ => (200, EmptyPage));
        Assert.Equal(
            "added production (current context)\n",
            (await RunAsync("context", "add", "production", production.Url)).Out
        );
        Assert.Equal(
            "added staging; switch to it with 'dcron context use staging'\n",
            (await RunAsync("context", "add", "staging", staging.Url)).Out
        );

        await RunAsync("job", "list");
        await RunAsync("job", "list", "--context", "staging");
        await RunAsync("job", "list", "--endpoint", staging.Url);
        Assert.Equal((1, 2), (production.Requests.Count, staging.Requests.Count));
        await RunAsync("context", "use", "staging");
        await RunAsync("job", "list");

        Assert.Equal(3, staging.Requests.Count);
        Assert.Equal(
            $"USED  NAME        ENDPOINT\n-     production  {production.Url}\n*     staging     {staging.Url}\n",
            (await RunAsync("context", "list")).Out
        );
    }

    [Fact]
    public async Task Sends_bearer_or_basic_credentials_without_printing_them()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, EmptyPage));
        var token = Path.Combine(folder, "token");
        await System.IO.File.WriteAllTextAsync(token, "s3cret\n");

        await RunAsync("context", "add", "a", server.Url, "--token-file", token);
        await RunAsync("job", "list");
        Assert.Equal("Bearer s3cret", server.Headers["Authorization"]);
        Assert.Equal(
            $$"""[{"name":"a","endpoint":"{{server.Url}}","inUse":true,"hasToken":true}]""",
            (await RunAsync("context", "list", "-o", "json")).Out.TrimEnd()
        );

        await RunAsync(
            "job",
            "list",
            "--endpoint",
            server.Url.Replace("://", "://me:p%40ss@", StringComparison.Ordinal)
        );
        Assert.Equal("Basic bWU6cEBzcw==", server.Headers["Authorization"]);
        Assert.DoesNotContain(
            "p%40ss",
            (await RunAsync("job", "list", "--endpoint", "http://me:p%40ss@127.0.0.1:1")).Error
        );
    }

    [Fact]
    public async Task Removing_a_context_preserves_fields_from_a_newer_release()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(ContextsFile)!);
        await System.IO.File.WriteAllTextAsync(
            ContextsFile,
            """{"current":"a","contexts":{"a":{"endpoint":"http://a:1"},"b":{"endpoint":"http://b:1","novel":1}},"novel":true}"""
        );

        Assert.Equal("removed a\n", (await RunAsync("context", "remove", "a")).Out);

        Assert.Equal(
            """{"contexts":{"b":{"endpoint":"http://b:1","novel":1}},"novel":true}""",
            string.Concat((await System.IO.File.ReadAllTextAsync(ContextsFile)).Where(c => !char.IsWhiteSpace(c)))
        );
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, System.IO.File.GetUnixFileMode(ContextsFile));
    }

    [Theory]
    [InlineData("context use gone", "Context 'gone' not found. Add it with 'dcron context add gone URL'.")]
    [InlineData("context add a localhost:8080", "the address 'localhost:8080' is not a valid node URL")]
    [InlineData("context add a/b http://h:1", "'a/b' is not a valid context name")]
    [InlineData("job list --context gone", "Context 'gone' not found")]
    [InlineData("job list --context gone --endpoint http://127.0.0.1:1", "Context 'gone' not found")]
    public async Task Rejects_an_unknown_context_or_an_invalid_name_or_address(string call, string why)
    {
        var run = await RunAsync(call.Split(' '));

        Assert.Equal(2, run.ExitCode);
        Assert.StartsWith("dcron: " + why, Assert.Single(run.ErrorLines));
    }

    [Fact]
    public async Task Reports_a_corrupt_contexts_file()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(ContextsFile)!);
        await System.IO.File.WriteAllTextAsync(ContextsFile, "{");

        Assert.Contains("is corrupt. Fix or delete it, or use --endpoint.", (await RunAsync("job", "list")).Error);
    }

    private Task<CliRun> RunAsync(params string[] args) => CliRun.RunAsync(args, change: CliRun.WithConfigIn(folder));
}
