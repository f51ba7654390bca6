using CsCheck;
using Dcron.Storage.Options;
using Npgsql;

namespace Dcron.Storage.Tests;

public sealed class ConnectionStringsSpec
{
    [Theory]
    [InlineData("postgres://u:p@db:1/d\n", "Host=db;Port=1;Username=u;Password=p;Database=d")]
    [InlineData("postgresql://u%40x:a%2Fb+@#?@db:1", "Host=db;Port=1;Username=u@x;Password=a/b+@#?")]
    [InlineData("postgresql://[::1]:1/d?user=u@x", "Host=::1;Port=1;Database=d;Username=u@x")]
    [InlineData("postgresql:///d?host=/run/pg&port=1", "Host=/run/pg;Port=1;Database=d")]
    [InlineData("postgresql://%2Frun%2Fpg:1/d", "Host=/run/pg;Port=1;Database=d")]
    [InlineData(
        "postgresql://a:1,[::1]?target_session_attrs=read-write",
        "Host=a:1,[::1]:5432;Target Session Attributes=read-write"
    )]
    [InlineData("host=a,b port=1 load_balance_hosts=random", "Host=a,b;Port=1;Load Balance Hosts=true")]
    [InlineData(
        @"dbname = d host=a port=1 password='x \'y\';z' user=''",
        "Host=a;Port=1;Database=d;Password=\"x 'y';z\""
    )]
    [InlineData("password=p host=a port=1", "Host=a;Port=1;Password=p")]
    [InlineData("options=-c search_path=s;host=a", "Host=a;Options=-c search_path=s")]
    [InlineData("Server=a:1;Target Session Attributes=primary", "Host=a:1")]
    [InlineData(
        "Host=a;multiplexing=false;Password='x;y';Write Coalescing Buffer Threshold Bytes=9",
        "Host=a;Password=\"x;y\""
    )]
    public void Translates_each_form(string text, string expected) => AssertMeans(text, expected);

    [Theory]
    [InlineData(
        "sslmode=verify-full sslcert=c sslkey=k sslpassword=p",
        "SslMode=VerifyFull;SslCertificate=c;SslKey=k;SslPassword=p"
    )]
    [InlineData("sslmode=require sslrootcert=ca", "SslMode=VerifyCA;RootCertificate=ca")]
    [InlineData("sslrootcert=system sslnegotiation=direct", "SslMode=VerifyFull;SslNegotiation=Direct")]
    [InlineData("ssl=true channel_binding=require", "SslMode=Require;ChannelBinding=Require")]
    [InlineData("require_auth=scram-sha-256,md5 passfile=f", "RequireAuth=ScramSHA256,MD5;Passfile=f")]
    [InlineData("gssencmode=disable krbsrvname=k", "GssEncryptionMode=Disable;KerberosServiceName=k")]
    [InlineData(
        "keepalives=1 keepalives_idle=2 keepalives_interval=3",
        "TcpKeepAlive=true;TcpKeepAliveTime=2;TcpKeepAliveInterval=3"
    )]
    [InlineData(
        "connect_timeout=2 client_encoding=auto application_name=n",
        "Timeout=2;ClientEncoding=UTF8;ApplicationName=n"
    )]
    public void Translates_each_parameter(string parameters, string expected)
    {
        AssertMeans($"host=a port=1 {parameters}", $"Host=a;Port=1;{expected}");
        AssertMeans($"postgres://a:1?{parameters.Replace(' ', '&')}", $"Host=a;Port=1;{expected}");
    }

    [Theory]
    [InlineData("hunter", "not recognized")]
    [InlineData("jdbc:postgresql://u:hunter@db/d?ssl=true", "not recognized")]
    [InlineData("postgres://u:1/hunter@db/d", "percent-encoded")]
    [InlineData("postgres://db:1?password=x@hunter", "percent-encoded")]
    [InlineData("postgres://u:hunter/d", "a port is not a number")]
    [InlineData("postgres://db/d?password=x&hunter", "has no '='")]
    [InlineData("postgres://db/d?sslmode=hunter", "'sslmode' has an invalid value")]
    [InlineData("host=db password=x hunter", "parameter 3 is not of the form")]
    [InlineData("host=db password= 'hunter", "parameter 2 is not of the form")]
    [InlineData("host=db password=x hunter=2", "a parameter is unknown")]
    [InlineData("service=hunter", "'service' is not supported")]
    [InlineData("host=a,b port=1,2,3 password=hunter", "one for each host")]
    [InlineData("Host=db;Password=x;hunter=2", "not recognized")]
    [InlineData("Host=db;Username=u Password=hunter", "check the separators")]
    [InlineData("Host=postgres://u:hunter@db", "check the separators")]
    [InlineData("Host=u:hunter@db:1", "contains '@'")]
    [InlineData("Username=u;Password=hunter", "names no host")]
    public void Refuses_an_invalid_string_without_quoting_it(string text, string cause)
    {
        Assert.False(ConnectionStrings.TryNormalize(text, out var npgsql, out var problem));
        Assert.Contains(cause, problem, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", problem, StringComparison.Ordinal);
        Assert.Equal(("", "***"), (npgsql, ConnectionStrings.Redact(text)));
    }

    [Fact]
    public void Any_password_works_when_escaped_and_is_never_shown_when_not() =>
        Gen.String[Gen.Char["1a@:/?&=;,'\"\\ %#["], 0, 4]
            .Seeded()
            .Sample(
                marks =>
                {
                    var password = $"hunter{marks}hunter";
                    var escaped = string.Concat(password.Select(c => $"\\{c}"));
                    Assert.Equal(password, Parse($"postgres://u:{Uri.EscapeDataString(password)}@db/d").Password);
                    Assert.Equal(password, Parse($"host=db password='{escaped}'").Password);
                    foreach (
                        var text in (string[])
                            [$"postgres://u:{password}@db/d", $"host=db password={password}", $"Host=db;PSW={password}"]
                    )
                    {
                        var shown = ConnectionStrings.TryNormalize(text, out _, out var problem)
                            ? ConnectionStrings.Redact(text)
                            : problem;
                        Assert.DoesNotContain("hunter", shown, StringComparison.Ordinal);
                    }
                },
                iter: 2_000
            );

    [Fact]
    public void The_three_examples_of_the_manual_mean_the_same()
    {
        var block = Page.Load("docs/operate/postgresql.md")
            .Blocks.Single(block => block.Text.StartsWith("postgresql://", StringComparison.Ordinal));
        var forms = block.Text.Trim().Split('\n');
        Assert.Equal(3, forms.Length);
        Assert.All(forms, form => AssertMeans(form, forms[^1]));
    }

    private static void AssertMeans(string text, string expected) =>
        Assert.Equal(
            new NpgsqlConnectionStringBuilder(expected).ConnectionString.Split(';').Order(),
            Parse(text).ConnectionString.Split(';').Order()
        );

    private static NpgsqlConnectionStringBuilder Parse(string text)
    {
        Assert.True(ConnectionStrings.TryNormalize(text, out var npgsql, out var problem), problem);
        return new NpgsqlConnectionStringBuilder(npgsql);
    }
}
