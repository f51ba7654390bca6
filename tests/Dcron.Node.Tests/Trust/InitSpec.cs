using System.Net;
using System.Text.RegularExpressions;
using Dcron.Core.Primitives;
using Dcron.Core.Trust;
using Dcron.Node.Hocon;
using Dcron.Node.Trust;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.Node.Tests.Trust;

public sealed class InitSpec : IAsyncDisposable
{
    private readonly TestMachine machine = new("a");

    [Fact]
    public async Task Writes_private_files_without_the_token_and_is_idempotent()
    {
        Assert.True(Token.TryParse(ExtractToken(await machine.InitAsync()), out var token, out _));
        var written = ReadAllDataFiles();

        Assert.Matches(
            "(?s)already belongs to node .*; nothing was changed.*dcrond admin-token",
            AssertSucceeded(await machine.InitAsync("--store", "etcd"))
        );
        Assert.Equal(written, ReadAllDataFiles());
        Assert.DoesNotContain(token.Secret, written, StringComparison.Ordinal);
        if (OperatingSystem.IsWindows())
            return;
        foreach (
            var file in new[]
            {
                machine.TrustFile("node.pem"),
                machine.TrustFile("authority.pem"),
                Path.Combine(machine.Data, "node.conf"),
            }
        )
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Theory]
    [InlineData("--address host1:8080", 64, "without a port")]
    [InlineData("--address 0.0.0.0", 64, "not a valid address for a single machine")]
    [InlineData("--store redis", 64, "postgresql")]
    [InlineData("--store postgresql", 78, "dcron.postgresql.connection-string")]
    [InlineData("--store etcd --set dcron.store.etcd.program=/nowhere/etcd", 78, "/nowhere/etcd")]
    [InlineData("--set dcron.http.prot=1", 78, "did you mean dcron.http.port")]
    [InlineData("--set dcron.http.port=0", 78, "cannot be 0")]
    [InlineData("--set dcron.trust.lifetime=1s", 78, "1m to 825d")]
    [InlineData("--config executor.conf", 78, "must have the scheduler role")]
    public async Task Reports_invalid_options_and_writes_no_files(string options, int code, string errorPattern)
    {
        var run = await machine.InitAsync(options.Split(' '));

        Assert.True(
            Regex.IsMatch(run.Error, errorPattern, RegexOptions.None, TimeSpan.FromSeconds(10)),
            $"No match for '{errorPattern}' in: {run.Error}"
        );
        Assert.Equal(code, run.ExitCode);
        Assert.Empty(Directory.GetFileSystemEntries(machine.Home));
    }

    [Fact]
    public async Task The_node_loads_with_the_systemd_unit_arguments_and_may_bind_any_address()
    {
        var unit = await File.ReadAllLinesAsync(Path.Combine(Repository.Root, "packaging", "dcrond.service"));
        var args = unit.Single(line => line.StartsWith("ExecStart=", StringComparison.Ordinal))
            .Split(' ')
            .Skip(1)
            .Select(word =>
                word.Replace("/var/lib/dcron", machine.Data, StringComparison.Ordinal)
                    .Replace("/etc", machine.Home, StringComparison.Ordinal)
            );
        Assert.Equal((int)NodeExitCode.ConfigurationError, (await machine.DcrondAsync([.. args])).ExitCode);
        AssertSucceeded(await machine.InitAsync());

        var config = await machine.LoadAsync([.. args, "--set", "dcron.http.host=0.0.0.0"]);

        Assert.Equal(
            ("a", IPAddress.Any, true, true),
            (config.Name, config.HttpEndpoint.Address, config.ServesHttps, config.Access.IsAuthenticationRequired)
        );
    }

    [Fact]
    public async Task The_node_does_not_start_without_its_own_certificate()
    {
        await using var other = new TestMachine("a");
        AssertSucceeded(await machine.InitAsync());
        AssertSucceeded(await other.InitAsync());

        Assert.Matches(
            "which was issued to a",
            await GetLoadErrorAsync("--data-dir", machine.Data, "--set", "dcron.node.name=b")
        );
        Assert.Matches(
            "belongs to another cluster",
            await GetLoadErrorAsync("--config", Path.Combine(machine.Data, "node.conf"), "--data-dir", other.Data)
        );
        File.Copy(other.TrustFile("node.pem"), machine.TrustFile("node.pem"), overwrite: true);
        Assert.Matches("node.pem.*an untrusted CA", await GetLoadErrorAsync());
        await File.WriteAllTextAsync(machine.TrustFile("cluster.json"), "{}");
        Assert.Matches("cluster.json cannot be used", await GetLoadErrorAsync());
        Directory.Delete(machine.TrustFile(""), recursive: true);
        Assert.Matches(
            "node.pem is missing.*was moved, correct dcron.data-dir",
            await GetLoadErrorAsync("--data-dir", machine.Data)
        );
    }

    [Theory]
    [InlineData("new", false, true)]
    [InlineData("chosen", false, false)]
    [InlineData("existing", true, true)]
    public async Task Defaults_to_a_minimal_job_environment_only_on_a_new_node(
        string node,
        bool inheritsAll,
        bool inheritsPath
    )
    {
        const string key = "dcron.executor.inherit-environment";
        if (node == "existing")
            File.Create(Path.Combine(Directory.CreateDirectory(machine.Data).FullName, "a.starts")).Dispose();
        AssertSucceeded(await machine.InitAsync(node == "chosen" ? ["--set", $"{key}=LANG"] : []));

        var listed = (await machine.LoadAsync()).Hocon.GetStringList(key);

        Assert.Equal(
            (inheritsAll, inheritsPath),
            (listed.Contains("*"), listed.Contains("*") || listed.Contains("PATH"))
        );
    }

    [Theory]
    [InlineData(false, "", 20_000, 2500)]
    [InlineData(false, "dcron.executor.request-rate = 2000", 2000, 2500)]
    [InlineData(false, "dcron.executor.request-slots = 2000", 20_000, 2000)]
    [InlineData(true, "", 2000, 2000)]
    public async Task Raises_the_request_limits_only_on_a_new_node(bool hasRun, string inFile, int rate, int slots)
    {
        if (hasRun)
            File.Create(Path.Combine(Directory.CreateDirectory(machine.Data).FullName, "a.starts")).Dispose();

        AssertSucceeded(await machine.InitAsync(["--config", await WriteConfigAsync(inFile)]));

        var settings = Actors.Settings.DcronSettings.FromConfig((await machine.LoadAsync()).Hocon);
        Assert.Equal((rate, slots), (settings.RequestRate, settings.RequestSlots));
    }

    [Theory]
    [InlineData("", "", "adopt")]
    [InlineData("", "dcron.executor.orphans=wait", "wait")]
    [InlineData("", "akka.cluster.roles=scheduler,api", "kill")]
    [InlineData("dcron.executor.orphans = kill", "", "kill")]
    public async Task Enables_adoption_for_an_executor_unless_configured_otherwise(
        string inFile,
        string option,
        string orphans
    )
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows cannot adopt commands.");
        AssertSucceeded(
            await machine.InitAsync([
                "--config",
                await WriteConfigAsync(inFile),
                .. option == "" ? [] : new[] { "--set", option },
            ])
        );

        Assert.Equal(orphans, (await machine.LoadAsync()).Hocon.GetString("dcron.executor.orphans"));
    }

    [Fact]
    public async Task Keeps_full_environment_inheritance_if_a_file_sets_it()
    {
        AssertSucceeded(
            await machine.InitAsync("--config", await WriteConfigAsync("dcron.executor.inherit-environment = [\"*\"]"))
        );

        Assert.Equal(["*"], (await machine.LoadAsync()).Hocon.GetStringList("dcron.executor.inherit-environment"));
    }

    private async Task<string> WriteConfigAsync(string line)
    {
        var file = Path.Combine(machine.Home, "own.conf");
        await File.WriteAllTextAsync(file, $"include \"single.conf\"\n{line}\n");
        return file;
    }

    [Fact]
    public async Task A_SQLite_node_ignores_its_previous_seed_nodes()
    {
        AssertSucceeded(await machine.InitAsync("--set", "akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.2:4053"));

        Assert.True((await machine.LoadAsync()).IsStandalone);
    }

    [Theory]
    [InlineData("host1", "dcron.postgresql.connection-string=Host=localhost:5433;Database=dcron", false)]
    [InlineData("host1", "dcron.postgresql.connection-string=server=/var/run/postgresql", false)]
    [InlineData("host1", "akka.persistence.etcd.endpoints=http://127.0.0.1:2379", false)]
    [InlineData("host1", "dcron.postgresql.connection-string=Host=db", true)]
    [InlineData("127.0.0.1", "dcron.postgresql.connection-string=Host=localhost", true)]
    public void Does_not_share_a_loopback_store_address_with_other_machines(string host, string setting, bool isShared)
    {
        using var loading = new TestConfigLoader();
        var own = loading.Set($"{NodeAddress.PublicHostnameKey}={host}", setting).Load();
        var key = setting.Split('=')[0];

        var shared = SharedSettings.SelectForNode(
            new TrustedNode("b", "key", ["scheduler"], "", ""),
            own,
            new ClusterTrust("c1", 1, "", [])
        );

        Assert.Equal(
            (isShared, !isShared),
            (shared.Find(key) is not null, SharedSettings.FindLocalStoreKeys(own).Contains(key))
        );
    }

    public ValueTask DisposeAsync() => machine.DisposeAsync();

    private async Task<string> GetLoadErrorAsync(params string[] args) =>
        (await Assert.ThrowsAsync<ConfigException>(() => machine.LoadAsync(args))).Message;

    private string ReadAllDataFiles() =>
        string.Concat(
            Directory
                .GetFiles(machine.Data, "*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
                .Select(File.ReadAllText)
        );
}
