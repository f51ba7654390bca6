using System.Net;
using Dcron.Core.Nodes;
using Dcron.Node.Configuration;

namespace Dcron.Node.Tests.Configuration;

public sealed class NodeConfigSpec : IDisposable
{
    private readonly TestConfigLoader loading = new();

    public void Dispose() => loading.Dispose();

    [Fact]
    public void Defaults_to_a_single_node_on_loopback_with_SQLite()
    {
        var config = loading.Load();

        Assert.True(config.IsStandalone);
        Assert.Equal(["scheduler", "executor", "api"], config.Roles);
        Assert.Equal(new IPEndPoint(IPAddress.Loopback, 8080), config.HttpEndpoint);
        Assert.Equal(("127.0.0.1", 4053), (config.RemotingHost, config.RemotingPort));
        Assert.Equal(
            $"Data Source={Path.Combine(Environment.CurrentDirectory, "data", "journal.db")}",
            config.JournalSqlStore!.ConnectionString
        );
        Assert.Equal("SQLite.MS", config.JournalSqlStore!.Provider);
        Assert.Empty(config.Warnings);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("akka.cluster.split-brain-resolver.stable-after = 5s", true)]
    public void Distinguishes_a_configured_stable_after_from_the_default(string line, bool isConfigured)
    {
        const string key = "akka.cluster.split-brain-resolver.stable-after";

        var config = loading.WithFile("node.conf", $"{line}\ninclude \"single.conf\"").Load();

        Assert.Equal(TimeSpan.FromSeconds(5), config.Hocon.GetTimeSpan(key));
        Assert.Equal(!isConfigured, config.ActorSettings.UsesDefaultStableAfter);
        // Setup writes these settings to node.conf, and passes them to nodes that join.
        Assert.Equal(isConfigured, ConfigLayers.GetNonDefaultSettings(config.RawSettings).Any(s => s.Path is key));
    }

    [Fact]
    public void Warns_if_arm_ahead_is_shorter_than_a_failover() =>
        Assert.Contains(
            "arm-ahead = 5s is shorter than a failover",
            Assert.Single(loading.Set("dcron.scheduler.arm-ahead=5s").Load().Warnings),
            StringComparison.Ordinal
        );

    [Fact]
    public void Command_line_options_override_environment_variables_which_override_files()
    {
        loading
            .WithFile(
                "a.conf",
                "include \"single.conf\"\ndcron.http.port = 1\ndcron.data-dir = /a\ndcron.log.level = debug"
            )
            .WithFile("b.conf", "dcron { http.port = 2, data-dir = /b }")
            .WithVariable("DCRON__HTTP__PORT", "3")
            .WithVariable("dcron__data_dir", "/env")
            .Set("dcron.http.port=4");

        var config = loading.Load();

        Assert.Equal(4, config.HttpEndpoint.Port);
        Assert.Equal(Path.GetFullPath("/env"), config.DataDir);
        Assert.Equal("debug", config.LogLevel);
    }

    [Fact]
    public void Gives_akka_the_effective_configuration_with_the_derived_keys()
    {
        var akka = loading
            .Set("dcron.node.name=a", "dcron.node.tags.dc=eu", "dcron.data-dir=/d", "dcron.log.level=warning")
            .Load()
            .Hocon;

        Assert.Equal(
            ["scheduler", "executor", "api", "name:a", "tag:dc=eu"],
            akka.GetStringList("akka.cluster.roles").Where(r => !r.StartsWith("setting:", StringComparison.Ordinal))
        );
        Assert.Equal("warning", akka.GetString("akka.loglevel"));
        Assert.Equal(
            $"Data Source={Path.GetFullPath("/d/journal.db")}",
            akka.GetString("akka.persistence.journal.sql.connection-string")
        );
        Assert.Equal(
            $"Data Source={Path.GetFullPath("/d/journal.db")}",
            akka.GetString("akka.persistence.snapshot-store.sql.connection-string")
        );
        Assert.Equal("SQLite.MS", akka.GetString("akka.persistence.snapshot-store.sql.provider-name"));
        Assert.Equal(TimeSpan.FromSeconds(30), akka.GetTimeSpan("dcron.node.drain-timeout"));
    }

    [Fact]
    public void Accepts_a_line_on_a_node_as_a_channel_filter()
    {
        loading.Set("dcron.alerts.channels.ops.type=webhook", "dcron.alerts.channels.ops.url=http://127.0.0.1/");

        var config = loading.Set("dcron.alerts.channels.ops.jobs=rotate@web*.example.com").Load();

        Assert.Equal("rotate@web*.example.com", Assert.Single(config.Alerts.Policy.Channels.Single().JobNamePatterns));
    }

    [Fact]
    public void Advertises_cluster_wide_settings_in_canonical_form()
    {
        var roles = loading
            .Set("dcron.limits.cluster=010", "dcron.scheduler.arm-ahead=20000ms")
            .Load()
            .Hocon.GetStringList("akka.cluster.roles");

        Assert.Contains("setting:dcron.limits.cluster=10", roles);
        Assert.Contains("setting:dcron.scheduler.arm-ahead=20s", roles);
        Assert.Contains("setting:dcron.limits.labels=none", roles);
        Assert.Contains("setting:dcron.executor.warrant=3s", roles);
        Assert.Contains("setting:dcron.scheduler.runaway.factor=10", roles);
    }

    [Theory]
    [InlineData("off", StoreFormat.V5)]
    [InlineData("0.4.0", StoreFormat.V4)]
    [InlineData("0.3.0", StoreFormat.V3)]
    [InlineData("on", StoreFormat.V1)]
    public void Advertises_newer_formats_unless_rollback_is_allowed(string keep, StoreFormat newest)
    {
        var config = loading.Set($"dcron.cluster.keep-way-back={keep}").Load();
        HashSet<string> roles = [.. config.Hocon.GetStringList("akka.cluster.roles")];

        Assert.All(Enum.GetValues<StoreFormat>(), format =>
            Assert.Equal(format <= newest, NodeRoles.AllowsFormat(roles, format))
        );
    }

    [Theory]
    [InlineData("dcron.executor.lease = 9s", "dcron.executor.warrant", "9s")]
    [InlineData("dcron.executor { warrant = 4s, lease = 9s }", "dcron.executor.warrant", "9s")]
    [InlineData("dcron.executor { lease = 9s, warrant = 4s }", "dcron.executor.warrant", "4s")]
    [InlineData("dcron.cluster.allow-rollback = on", "dcron.cluster.keep-way-back", "on")]
    [InlineData("dcron.cluster.fast-crash-detection = off", "dcron.cluster.death-certificate", "off")]
    [InlineData(
        "dcron.alerts { smtp { host = localhost, from = \"a@example.org\" }, digests.morning { at = \"07:30\", to = [\"b@example.org\"] } }",
        "dcron.alerts.letters.morning.at",
        "07:30"
    )]
    public void A_setting_alias_sets_the_value_under_the_original_key(string text, string released, string value) =>
        Assert.Equal(
            value,
            loading.WithFile("own.conf", "dcron.cluster.alone = on\n" + text).Load().RawSettings.Find(released)?.Text
        );

    [Fact]
    public void An_executor_advertises_only_the_settings_that_a_scheduler_needs() =>
        Assert.Equal(
            [
                "setting:dcron.executor.warrant=3s",
                "setting:formats-3=on",
                "setting:formats-5=on",
                "setting:profiles=on",
            ],
            loading
                .Set("akka.cluster.roles=executor", "akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:4053")
                .Load()
                .Hocon.GetStringList("akka.cluster.roles")
                .Where(r => r.StartsWith("setting:", StringComparison.Ordinal))
        );

    [Fact]
    public void Applies_the_default_Akka_cluster_settings_to_a_file_without_includes()
    {
        var akka = loading.WithFile("own.conf", "dcron.cluster.alone = on").Load().Hocon;

        Assert.Equal("keep-majority", akka.GetString("akka.cluster.split-brain-resolver.active-strategy"));
        Assert.Equal("scheduler", akka.GetString("akka.cluster.split-brain-resolver.keep-majority.role"));
        Assert.Equal(
            "repair-by-discard-old",
            akka.GetString("akka.persistence.journal-plugin-fallback.replay-filter.mode")
        );
        Assert.Equal("127.0.0.1", akka.GetString("akka.remote.dot-netty.tcp.hostname"));
    }

    [Theory]
    [InlineData("[\"akka.tcp://dcron@127.0.0.1:1\",\"akka.tcp://dcron@127.0.0.1:2\"]")]
    [InlineData("[akka.tcp://dcron@127.0.0.1:1, akka.tcp://dcron@127.0.0.1:2]")]
    [InlineData("akka.tcp://dcron@127.0.0.1:1,akka.tcp://dcron@127.0.0.1:2")]
    public void Accepts_a_list_with_or_without_brackets_and_quotes(string seeds)
    {
        var config = loading.Set($"akka.cluster.seed-nodes={seeds}").Load();

        Assert.False(config.IsStandalone);
        Assert.Equal(
            ["akka.tcp://dcron@127.0.0.1:1", "akka.tcp://dcron@127.0.0.1:2"],
            config.Hocon.GetStringList("akka.cluster.seed-nodes")
        );
    }

    [Theory]
    [InlineData("4051", "20s", 20)]
    [InlineData("4052", "20s", 3)]
    [InlineData("4052", "1s", 1)]
    public void Only_the_first_seed_node_uses_the_full_seed_node_timeout(string port, string timeout, int seconds)
    {
        var config = loading
            .Set(
                "akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:4051,akka.tcp://dcron@127.0.0.1:4052",
                $"akka.remote.dot-netty.tcp.port={port}",
                $"akka.cluster.seed-node-timeout={timeout}"
            )
            .Load();

        Assert.Equal(TimeSpan.FromSeconds(seconds), config.Hocon.GetTimeSpan("akka.cluster.seed-node-timeout"));
    }

    [Fact]
    public void Reads_Akka_settings_from_environment_variables()
    {
        var config = loading
            .WithVariable("AKKA__REMOTE__DOT_NETTY__TCP__PORT", "5000")
            .WithVariable("AKKA__CLUSTER__ROLES", "executor")
            .Load();

        Assert.Equal(5000, config.RemotingPort);
        Assert.Equal(["executor"], config.Roles);
    }

    [Fact]
    public void Ignores_unrelated_environment_variables() =>
        Assert.Equal(
            8080,
            loading.WithVariable("DCRON_ENDPOINT", "http://x").WithVariable("PATH", "/bin").Load().HttpEndpoint.Port
        );

    [Theory]
    [InlineData("4053", "")]
    [InlineData("4054", "-4054")]
    public void Names_the_node_after_its_host_and_any_non_default_port(string port, string suffix)
    {
        var name = loading.Set($"akka.remote.dot-netty.tcp.port={port}").Load().Name;

        Assert.EndsWith(suffix, name, StringComparison.Ordinal);
        Assert.Equal(Environment.MachineName.Length + suffix.Length, name.Length);
    }

    [Fact]
    public void Strips_the_quotes_from_a_quoted_value()
    {
        var config = loading
            .WithConfig("postgresql.conf")
            .Set("dcron.cluster.alone=on", "dcron.postgresql.connection-string=\"Host=h;Password=p;Database=d\"")
            .Load();

        Assert.Equal("Host=h;Password=p;Database=d", config.JournalSqlStore!.ConnectionString);
        Assert.Equal("Host=h;Password=p;Database=d", config.HistorySqlStore!.ConnectionString);
        Assert.StartsWith("PostgreSQL", config.JournalSqlStore!.Provider, StringComparison.Ordinal);
        Assert.Equal(
            "Host=h;Password=p;Database=d",
            config.Hocon.GetString("akka.persistence.snapshot-store.sql.connection-string")
        );
    }

    [Fact]
    public void Needs_no_store_without_the_scheduler_role() =>
        Assert.Equal(
            ["executor"],
            loading.WithConfig("executor.conf").WithConfig("postgresql.conf").Set("dcron.cluster.alone=on").Load().Roles
        );

    [Fact]
    public void Warns_about_an_unknown_Akka_key()
    {
        var warning = Assert.Single(loading.Set("akka.cluster.gosip-interval=1s").Load().Warnings);

        Assert.Contains("akka.cluster.gosip-interval (--set)", warning, StringComparison.Ordinal);
        Assert.Contains("did you mean akka.cluster.gossip-interval?", warning, StringComparison.Ordinal);
    }
}
