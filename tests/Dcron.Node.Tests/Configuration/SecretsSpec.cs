using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Tests.Configuration;

public sealed class SecretsSpec : IDisposable
{
    private readonly TestConfigLoader loading = new();

    public void Dispose() => loading.Dispose();

    [Fact]
    public void Masks_passwords_when_printing_but_keeps_their_effective_values()
    {
        var config = loading
            .WithConfig("postgresql.conf")
            .Set(
                "dcron.cluster.alone=on",
                "dcron.postgresql.connection-string=Host=h;Username=u;Password=hunter2",
                "akka.remote.dot-netty.tcp.ssl.certificate.password=hunter2"
            )
            .Set("akka.persistence.etcd.pasword=hunter2")
            .Load();

        Assert.DoesNotContain("hunter2", config.MaskedHocon, StringComparison.Ordinal);
        Assert.Contains("Host=h;Username=u;Password=***", config.MaskedHocon, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("hunter2", config.JournalSqlStore!.ConnectionString, StringComparison.Ordinal);
        Assert.Contains(
            "hunter2",
            config.Hocon.GetString("akka.persistence.journal.sql.connection-string"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void The_printed_configuration_round_trips()
    {
        var printed = loading.Set("dcron.node.tags.dc=eu", "dcron.node.name=a").Load().MaskedHocon;

        var read = new Settings();
        read.Set(HoconFile.ParseText(printed, "printed"));

        Assert.Equal("eu", read.Find("dcron.node.tags.dc")?.Text);
        Assert.Equal(printed, read.ToHocon());
    }

    [Theory]
    [InlineData("a.connection-string", "Host=h;Pwd=x", "Host=h;Password=***")]
    [InlineData(
        "a.connection-string",
        "postgres://u:x@h:1?sslpassword=x",
        "Host=h;Port=1;Username=u;Password=***;SSL Password=***"
    )]
    [InlineData("a.connection-string", "Data Source=/a/b.db", "Data Source=/a/b.db")]
    [InlineData("a.connection-string", "this is none", "***")]
    [InlineData("a.password", "x", "***")]
    [InlineData("a.api-token", "x", "***")]
    [InlineData("a.password", "", "")]
    [InlineData("a.url", "https://u:x@h/p", "https://u:***@h/p")]
    [InlineData("a.seed", "akka.tcp://dcron@h:4053", "akka.tcp://dcron@h:4053")]
    public void Masks_only_secret_values(string path, string text, string shown) =>
        Assert.Equal(shown, Secrets.MaskSecrets(new Setting(path, text, null, "x")).Text, ignoreCase: true);
}
