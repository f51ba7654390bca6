namespace Dcron.Node.Tests.Manual;

/// <summary>Procedures that an operator cannot work out without the manual stay in it, with the commands and settings that they need.</summary>
public sealed class ProceduresSpec
{
    [Theory]
    [InlineData("docs/operate/etcd.md", "Changing an address", "one scheduler node at a time")]
    [InlineData("docs/operate/etcd.md", "Changing an address", "akka.remote.dot-netty.tcp.hostname")]
    [InlineData("docs/operate/etcd.md", "Changing an address", "akka.cluster.seed-nodes")]
    [InlineData("docs/operate/etcd.md", "Upgrading etcd", "3.5.26")]
    [InlineData("docs/operate/postgresql.md", "PgBouncer", "No Reset On Close=true")]
    [InlineData("docs/operate/identity-providers.md", "Keycloak", "Add to ID token")]
    [InlineData("docs/operate/identity-providers.md", "Microsoft Entra ID", "requestedAccessTokenVersion")]
    [InlineData("docs/operate/macos.md", "macOS", "Gatekeeper")]
    [InlineData("docs/operate/macos.md", "macOS", "xattr -dr com.apple.quarantine")]
    public void A_section_says_what_is_needed(string page, string heading, string text)
    {
        var lines = Page.Of(page).Text.ReplaceLineEndings("\n").Split('\n');

        var section = lines.SkipWhile(line => !line.EndsWith($"## {heading}", StringComparison.Ordinal)).Skip(1)
            .TakeWhile(line => !line.StartsWith("##", StringComparison.Ordinal));

        Assert.Contains(text, string.Join(' ', section), StringComparison.Ordinal);
    }
}
