using Akka.Configuration;
using Dcron.Actors.Executor;
using Dcron.Actors.Primitives;
using Dcron.Actors.Settings;
using Dcron.Core.Nodes;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Node.Hosting;
using Dcron.Node.Logging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Serilog;
using Serilog.Core;
using Serilog.Events;

namespace Dcron.Node.Tests.Configuration;

public sealed class ReloadSpec : IDisposable
{
    private const string InitialSettings = """
        dcron.node.tags { dc = eu, disk = ssd }
        dcron.limits { cluster = 5, labels { "pool=db" = 1 } }
        dcron.executor.allow-by-label { "team=web" { users = [web] } }
        """;

    private readonly TestConfigLoader loading = new TestConfigLoader()
        .WithConfig("single.conf")
        .WithFile("node.conf", InitialSettings)
        .Set("dcron.executor.connectors=off");
    private readonly List<string> lines = [];
    private readonly NodeConfig started;
    private readonly LogLevels levels;
    private readonly Logger log;
    private readonly Reloader reloader;

    public ReloadSpec()
    {
        started = loading.Load();
        levels = new LogLevels(started);
        log = new LoggerConfiguration()
            .MinimumLevel.ControlledBy(levels.Application)
            .WriteTo.Sink(new Sink(lines))
            .CreateLogger();
        reloader = new Reloader(started, loading.Load, levels, log);
    }

    public void Dispose()
    {
        log.Dispose();
        loading.Dispose();
    }

    [Fact]
    public void A_reload_replaces_whole_sections_so_deleted_keys_no_longer_apply()
    {
        var host = BuildHost();

        Reload("dcron.node.tags.dc = us\ndcron.executor.allow.kinds = [noop]");

        Assert.Equal(["dc=us"], host.Value.Tags.Select(tag => $"{tag.Key}={tag.Value}"));
        Assert.Empty(DcronSettings.FromConfig(host.Value.Hocon).ConcurrencyLimits.AllLimits);
        Assert.Empty(RunnerSettings.Read(host.Value.Hocon).AllowListsByLabel);
        Assert.Equal(["noop"], RunnerSettings.Read(host.Value.Hocon).AllowListsByName["kinds"]);
    }

    [Fact]
    public void A_rebuilt_host_has_the_reloaded_roles_and_keeps_adjusted_store_settings()
    {
        const string key = "akka.persistence.journal.sql.auto-initialize";
        var adjusted = started with
        {
            Hocon = ConfigurationFactory.ParseString($"{key} = adjusted").WithFallback(started.Hocon),
        };
        Reload("dcron.node.tags.dc = us\ndcron.limits.cluster = 7\ndcron.alerts.webhook.url = \"http://127.0.0.1:1/\"");

        var next = BuildHost(adjusted).Value;

        Assert.Equal(
            loading.Load().Hocon.GetStringList(TrustSettings.RolesKey),
            next.Hocon.GetStringList(TrustSettings.RolesKey)
        );
        Assert.Equal(
            (7, "webhook"),
            (
                DcronSettings.FromConfig(next.Hocon).ConcurrencyLimits.ClusterLimit,
                Assert.Single(next.Alerts.Policy.Channels).Name
            )
        );
        Assert.Equal(
            ("adjusted", started.Name),
            (next.Hocon.GetString(key), DcronSettings.FromConfig(next.Hocon).NodeName)
        );
    }

    [Fact]
    public void Logs_applied_and_restart_pending_settings_without_their_values()
    {
        var host = BuildHost();
        const string edited =
            InitialSettings
            + "\ndcron.alerts.slack.url = \"http://127.0.0.1:1/SECRET\"\ndcron.http.port = 9\ndcron.scheduler.arm-ahead = 20s";

        Reload(edited);
        Reload(edited);

        const string done = "Reloaded the configuration",
            pending = "Restart the node to apply dcron.http.port, dcron.scheduler.arm-ahead";
        Assert.Equal(
            [
                $"{done} and applied dcron.alerts.slack.url",
                pending,
                $"{done}: no reloadable setting has changed",
                pending,
            ],
            lines
        );
        Assert.Equal(
            (started.HttpEndpoint, TimeSpan.FromSeconds(15)),
            (host.Value.HttpEndpoint, DcronSettings.FromConfig(host.Value.Hocon).ArmAhead)
        );
        Assert.Equal("15s", ConfigReload.GetAgreedSettings(host.Value)["dcron.scheduler.arm-ahead"]);
        Assert.Equal($"{pending}.", host.Value.ReloadProblem);

        Reload(InitialSettings);
        Assert.Null(host.Value.ReloadProblem);
    }

    [Theory]
    [InlineData(
        "dcron.limits.cluster = many\ndcron.http.prot = 1",
        "dcron.limits.cluster: is invalid",
        "did you mean dcron.http.port?"
    )]
    [InlineData("dcron.limits {", "node.conf", "{")]
    [InlineData("dcron.alerts.smtp.password = \"a", "node.conf, line 3", "password: unterminated quoted string")]
    [InlineData("dcron.executor.inherit-environment = [LC_*]", "node.conf, line 3, column 42", "needs double quotes")]
    public void Rejects_an_invalid_file_with_its_causes_and_changes_nothing(string text, string cause, string other)
    {
        var host = BuildHost();

        Reload("dcron.node.tags.dc = us\ndcron.log.level = debug\n" + text);

        Assert.All(["Reload failed", cause, other], part =>
            Assert.Contains(part, Assert.Single(lines), StringComparison.Ordinal)
        );
        Assert.Equal(started, host.Value with { ReloadProblem = null });
        Assert.Equal(started, BuildHost().Value with { ReloadProblem = null });
        Assert.Equal(LogEventLevel.Information, levels.Application.MinimumLevel);
    }

    [Fact]
    public void Refuses_a_restart_while_the_configuration_is_invalid()
    {
        var host = BuildHost();
        Assert.True(reloader.ValidateConfigForRestart(loading.LoadOrFallBack));

        loading.Write("node.conf", "dcron.http.prot = 1");

        Assert.False(reloader.ValidateConfigForRestart(loading.LoadOrFallBack));
        Assert.Matches("^Restart refused.*dcron.http.prot", Assert.Single(lines));
        Assert.Matches("^A restart was refused.*dcron.http.prot", host.Value.ReloadProblem);
    }

    [Fact]
    public void A_reload_error_is_still_reported_after_a_host_rebuild_until_a_reload_succeeds()
    {
        BuildHost();
        Reload(InitialSettings + "\ndcron.limits.cluster = \"password=SECRET\"");
        var actors = new ReloadedSettings();
        var host = BuildHost();
        var built = host.Value;

        ReloadHosting.ApplyReloadedConfig(built, built, actors);
        var rejected = actors.Profile.Value!;
        Assert.Contains("dcron.limits.cluster: is invalid", rejected.ReloadProblem, StringComparison.Ordinal);
        Assert.Same(started.Tags, rejected.Tags);
        Assert.Equal((null, null), (actors.ConcurrencyLimits.Value, actors.RunnerOptions.Value));

        Reload(InitialSettings);
        ReloadHosting.ApplyReloadedConfig(built, host.Value, actors);
        Assert.Equal(
            (rejected.Revision + 1, null),
            (actors.Profile.Value!.Revision, actors.Profile.Value.ReloadProblem)
        );
        Assert.Null(BuildHost().Value.ReloadProblem);
    }

    [Fact]
    public void Rejects_tags_that_are_too_large_for_a_linked_executor_to_send()
    {
        Reload(
            string.Join('\n', Enumerable.Range(0, 130).Select(i => $"dcron.node.tags.t{i} = {new string('x', 128)}"))
        );

        Assert.Contains("tags exceed 16000 bytes", Assert.Single(lines), StringComparison.Ordinal);
    }

    [Fact]
    public void Rejects_a_reload_that_loses_the_cluster_ID_from_node_conf()
    {
        var joined = loading.Load();
        joined.RawSettings.Set(TrustSettings.ClusterIdKey, "c1", "node.conf");

        Assert.Equal(
            TrustSettings.ClusterIdKey,
            Assert
                .Single(
                    Assert.Throws<ConfigException>(() => ConfigReload.ValidateForRunningNode(joined, started)).Problems
                )
                .Field
        );
    }

    [Fact]
    public void Keeps_the_connector_tag_as_it_was_at_startup()
    {
        var loaded = started with { Tags = started.Tags.Add(ConnectorTag.Name, ConnectorTag.Value) };

        Assert.Same(loaded.Tags, ConfigReload.MergeReloadableSettings(loaded, started).Tags);
        Assert.Same(started.Tags, ConfigReload.MergeReloadableSettings(started, loaded).Tags);
    }

    [Fact]
    public void Applies_and_logs_a_log_level_change_whether_it_is_raised_or_lowered()
    {
        Reload(InitialSettings + "\ndcron.log.level = error");
        Assert.Equal(
            (LogEventLevel.Error, LogEventLevel.Error),
            (levels.Application.MinimumLevel, levels.Akka.MinimumLevel)
        );
        Reload(InitialSettings + "\ndcron.log.level = debug");

        Assert.Equal(
            (LogEventLevel.Debug, LogEventLevel.Debug),
            (levels.Application.MinimumLevel, levels.Akka.MinimumLevel)
        );
        Assert.Equal(Enumerable.Repeat("Reloaded the configuration and applied dcron.log.level", 2), lines);
    }

    [Fact]
    public void Passes_only_changed_settings_to_the_actors()
    {
        var actors = new ReloadedSettings();
        var host = BuildHost();

        Reload(InitialSettings + "\ndcron.log.level = debug");
        ReloadHosting.ApplyReloadedConfig(started, host.Value, actors);
        Assert.Equal(
            (null, null, null),
            (actors.Profile.Value, actors.ConcurrencyLimits.Value, actors.RunnerOptions.Value)
        );

        Reload(InitialSettings + "\ndcron.limits.cluster = 7\ndcron.executor.limits.cpu-time = 9s");
        ReloadHosting.ApplyReloadedConfig(started, host.Value, actors);
        Assert.Equal(
            ("7", 7),
            (actors.Profile.Value!.Settings["dcron.limits.cluster"], actors.ConcurrencyLimits.Value!.ClusterLimit)
        );
        Assert.Equal(9, actors.RunnerOptions.Value!.Limits.MaxCpuSeconds);
    }

    private void Reload(string text)
    {
        loading.Write("node.conf", text);
        reloader.Reload();
    }

    private Reloadable<NodeConfig> BuildHost(NodeConfig? config = null)
    {
        using var host = reloader.BuildHost(config ?? started, current =>
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddSingleton(new Reloadable<NodeConfig>(current));
            return builder.Build();
        });
        return host.Services.GetRequiredService<Reloadable<NodeConfig>>();
    }

    private sealed class Sink(List<string> lines) : ILogEventSink
    {
        public void Emit(LogEvent logEvent) => lines.Add(logEvent.RenderMessage());
    }
}
