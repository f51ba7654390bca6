using System.Security.Cryptography;
using Dcron.Cli.Api;
using Dcron.Cli.Output;

namespace Dcron.Cli.Contexts;

/// <summary>Remembers the API nodes that a context's cluster announces, for when the context's own addresses are down.
/// They have a separate file, so that no ordinary command rewrites the user's contexts.</summary>
internal sealed class KnownApiNodes(string path, Terminal terminal)
{
    // Spares commands the wait for a dead machine, but soon returns to the address that the user chose.
    private static readonly TimeSpan FallbackPeriod = TimeSpan.FromMinutes(10);

    /// <summary>Null unless the token names a CA that can vouch for the nodes.</summary>
    public static KnownApiNodes? ForContext(ContextFile file, ApiEndpoint first, Terminal terminal)
    {
        if (ServerTrust.ReadFingerprint(first.Token) is not { } fingerprint)
            return null;
        var name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{first} {fingerprint}")))[..16];
        return new(Path.Combine(Path.GetDirectoryName(file.Path)!, $"api-nodes.{name}"), terminal);
    }

    public List<ApiEndpoint> AppendTo(List<ApiEndpoint> own)
    {
        var token = own[0].Token;
        var (nodes, fallback) = ReadNodesAndFallback();
        var learned = nodes
            .Split(',', StringSplitOptions.TrimEntries)
            .Select(node => Uri.TryCreate($"https://{node}/", UriKind.Absolute, out var url) ? url : null)
            .OfType<Uri>()
            .Select(url => new ApiEndpoint(
                url,
                token,
                new ServerTrust(url, token, terminal) { TrustsOnlyClusterNodes = true }
            )
            {
                ServerName = ApiEndpoint.NodeCertificateServerName,
            })
            .ToList();
        // The context's address comes last again: it may only have been slow, and an error should name it.
        List<ApiEndpoint> all =
            learned.Count < 2
                ? own
                : [.. own, .. learned.ExceptBy(own.Select(one => one.Address), one => one.Address), own[0]];
        return
        [
            .. all.OrderBy(one => one.Address.Authority != fallback)
                .Select(one =>
                    one with
                    {
                        OnApiNodesAnnounced = announced =>
                            Save(announced, own.Contains(one) ? "" : one.Address.Authority),
                    }
                ),
        ];
    }

    private (string Nodes, string Fallback) ReadNodesAndFallback()
    {
        var lines = Read().Split('\n');
        var isCurrent =
            lines.Length == 3
            && Instants.TryParse(lines[2], out var since)
            && (terminal.Clock.GetUtcNow() - since).Duration() < FallbackPeriod;
        return (lines[0], isCurrent ? lines[1] : "");
    }

    private void Save(string nodes, string fallback)
    {
        if ((nodes, fallback) == ReadNodesAndFallback())
            return;
        try
        {
            using var file = new PrivateOutputFile(path);
            file.Write(
                Encoding.UTF8.GetBytes($"{nodes}\n{fallback}\n{Instants.Format(terminal.Clock.GetUtcNow())}"),
                overwrite: true
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A read-only home directory must not fail the command.
        }
    }

    private string Read()
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
