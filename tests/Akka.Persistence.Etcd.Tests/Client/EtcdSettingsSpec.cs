using Akka.Configuration;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Etcd.Snapshot;

namespace Akka.Persistence.Etcd.Tests.Client;

public sealed class EtcdSettingsSpec
{
    private static readonly string[] LocalEndpoints = ["http://127.0.0.1:2379"];

    [Theory]
    [InlineData("prefix = x", "prefix is not a setting")]
    [InlineData("tls.ca = x", "tls.ca is not a setting")]
    [InlineData("tls.ca-file = /none", "the file '/none' does not exist")]
    [InlineData("key-prefix = \"\"", "key-prefix is empty")]
    [InlineData("username = u", "username and password")]
    [InlineData("deadline = 1s", "shorter than attempt-timeout")]
    [InlineData("attempt-timeout = 0s", "attempt-timeout must be greater than zero")]
    public void Rejects_an_invalid_setting_and_names_it(string setting, string words) =>
        Assert.Contains(
            words,
            Assert.Throws<ConfigurationException>(() => Settings.For(LocalEndpoints, setting)).Message
        );

    [Theory]
    [InlineData(new string[] { }, "endpoints is empty")]
    [InlineData(new[] { "127.0.0.1:2379" }, "'127.0.0.1:2379'")]
    [InlineData(new[] { "http://a:1", "https://b:1" }, "mixes")]
    public void Rejects_invalid_endpoints(string[] endpoints, string words) =>
        Assert.Contains(words, Assert.Throws<ConfigurationException>(() => Settings.For(endpoints)).Message);

    [Fact]
    public void Does_not_print_the_password() =>
        Assert.DoesNotContain("secret", Settings.For(LocalEndpoints, "username = u, password = secret").ToString());

    [Theory]
    [InlineData("max-operation = 100", "max-operation is not a setting")]
    [InlineData("max-operations = 2", "max-operations is 2: it must be between")]
    [InlineData("max-transaction-size = 1B", "max-transaction-size is 1 bytes")]
    [InlineData("replay-filter.mod = off", "replay-filter.mod is not a setting")]
    public void Rejects_invalid_journal_settings(string setting, string words) =>
        Assert.Contains(
            words,
            Assert
                .Throws<ConfigurationException>(() => JournalSettings.From(ConfigurationFactory.ParseString(setting)))
                .Message
        );

    [Fact]
    public void Accepts_the_standard_Akka_journal_settings() =>
        JournalSettings.From(
            ConfigurationFactory.ParseString(
                """
                plugin-dispatcher = "akka.actor.default-dispatcher"
                recovery-event-timeout = 1s
                event-adapters { any = "Some.Type, Some" }
                event-adapter-bindings { "Some.Event, Some" = any }
                replay-filter.mode = warn
                """
            )
        );

    [Fact]
    public void Rejects_invalid_snapshot_store_settings() =>
        Assert.Contains(
            "chunk-sise is not a setting",
            Assert
                .Throws<ConfigurationException>(() =>
                    SnapshotSettings.From(ConfigurationFactory.ParseString("chunk-sise = 1MiB"))
                )
                .Message
        );
}
