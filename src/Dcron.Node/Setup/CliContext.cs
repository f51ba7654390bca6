using System.Collections;
using System.Text.Json.Nodes;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Setup;

/// <summary>Adds a <c>dcron</c> context for the new cluster, so that the user who ran <c>init</c> needs no
/// options.</summary>
internal static class CliContext
{
    /// <returns>A message for the user. The method never throws, because the cluster already exists and its token must
    /// be shown.</returns>
    public static string Add(IDictionary environment, NodeConfig config, string cluster, string token)
    {
        var isHere = NodeAddress.IsWildcardAddress(config.HttpEndpoint.Address) && config.HttpsCertificateFiles is null;
        var endpoint =
            "https://" + (isHere ? NodeAddress.Format("127.0.0.1", config.HttpEndpoint.Port) : config.HttpsAddress);
        var otherwise = $"To use it with dcron, set DCRON_TOKEN to the token and DCRON_ENDPOINT={endpoint}";
        if (FindConfigDirectory(environment) is not { } folder)
            return otherwise;
        var path = GetPath(folder);
        try
        {
            var root = (File.Exists(path) ? JsonNode.Parse(File.ReadAllText(path))?.AsObject() : null) ?? [];
            var contexts = (root["contexts"] ??= new JsonObject()).AsObject();
            var before = root["current"] is { } used ? $", instead of {used}" : "";
            contexts[cluster] = new JsonObject { ["endpoint"] = endpoint, ["token"] = token };
            root["current"] = cluster;
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            PrivateFile.Write(path, root.ToJsonString(JoinProtocol.JsonOptions) + "\n");
            return $"The dcron CLI now uses it for this user (context {cluster}{before}). Elsewhere, set DCRON_TOKEN.";
        }
        catch (Exception e)
            when (e
                    is IOException
                        or UnauthorizedAccessException
                        or JsonException
                        or InvalidOperationException
                        or ArgumentException
            )
        {
            return $"It could not be added to {path}: {e.Message.TrimEnd('.')}. {otherwise}";
        }
    }

    public static bool Exists(IDictionary environment, string cluster) =>
        FindConfigDirectory(environment) is { } folder
        && File.Exists(GetPath(folder))
        && File.ReadAllText(GetPath(folder)).Contains($"\"{cluster}\":", StringComparison.Ordinal);

    private static string GetPath(string folder) => Path.Combine(folder, "dcron", "contexts.json");

    private static string? FindConfigDirectory(IDictionary environment)
    {
        if (OperatingSystem.IsWindows())
            return environment["APPDATA"] as string;
        if (environment["XDG_CONFIG_HOME"] is string { Length: > 0 } folder)
            return folder;
        return environment["HOME"] is string { Length: > 0 } home ? Path.Combine(home, ".config") : null;
    }
}
