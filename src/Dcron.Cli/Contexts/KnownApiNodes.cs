using System.Security.Cryptography;
using Dcron.Cli.Api;
using Dcron.Cli.Output;

namespace Dcron.Cli.Contexts;

/// <summary>Remembers the API nodes that a context's cluster announces, for when the context's own addresses are down.
/// They have a separate file, so that no ordinary command rewrites the user's contexts.</summary>
internal sealed class KnownApiNodes(string path, Terminal terminal)
{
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
        var learned = Read()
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
        return learned.Count < 2
            ? own
            : [.. own, .. learned.ExceptBy(own.Select(one => one.Address), one => one.Address), own[0]];
    }

    public void Save(string nodes)
    {
        if (nodes == Read())
            return;
        try
        {
            using var file = new PrivateOutputFile(path);
            file.Write(Encoding.UTF8.GetBytes(nodes), overwrite: true);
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
