using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Contexts;

/// <summary>The user's named clusters, in an owner-only file in their configuration directory.</summary>
internal sealed class ContextFile
{
    private const string CurrentContextKey = "current";
    private const string ContextsKey = "contexts";
    private const string EndpointKey = "endpoint";
    private const string EndpointsKey = "endpoints";
    private const string TokenKey = "token";

    private static readonly JsonSerializerOptions IndentedJsonOptions = new() { WriteIndented = true };

    // The full document is kept, to preserve fields written by a newer dcron.
    private readonly JsonObject jsonRoot;

    private ContextFile(string path, JsonObject root)
    {
        Path = path;
        jsonRoot = root;
        if (root[ContextsKey] is not JsonObject)
            root[ContextsKey] = new JsonObject();
    }

    public string Path { get; }

    public IReadOnlyList<(string Name, string Endpoint)> Contexts =>
        [
            .. ContextsByName
                .OrderBy(each => each.Key, StringComparer.Ordinal)
                .Select(each => (each.Key, each.Value?[EndpointKey]?.ToString() ?? "")),
        ];

    /// <summary>Null if no context is selected.</summary>
    public string? CurrentContextName => jsonRoot[CurrentContextKey]?.ToString();

    private JsonObject ContextsByName => (JsonObject)jsonRoot[ContextsKey]!;

    /// <summary>The current user's context file. Null if the environment defines no configuration directory.</summary>
    /// <exception cref="Failure">The file cannot be read or is corrupt.</exception>
    public static ContextFile? LoadForCurrentUser(Terminal terminal)
    {
        if (FindConfigDirectory(terminal) is not { } folder)
            return null;
        var path = System.IO.Path.Combine(folder, "dcron", "contexts.json");
        if (!File.Exists(path))
            return new ContextFile(path, []);
        try
        {
            var root = JsonNode.Parse(InputFile.ReadText(path, terminal)) as JsonObject;
            return new ContextFile(path, root ?? throw new JsonException());
        }
        catch (JsonException)
        {
            throw Failure.CreateUsageError($"{path} is corrupt. Fix or delete it, or use --endpoint.");
        }
    }

    /// <summary>The context's first URL. Null if the context does not exist.</summary>
    public string? FindEndpoint(string name) => ContextsByName[name]?[EndpointKey]?.ToString();

    /// <summary>The context's URLs in the order they are tried. Empty if the context does not exist.</summary>
    public IReadOnlyList<string> GetEndpoints(string name)
    {
        if (FindEndpoint(name) is not { } first)
            return [];
        List<string> all = ContextsByName[name]![EndpointsKey] is JsonArray list
            ? [.. list.Select(url => url?.ToString() ?? "")]
            : [];
        // An older dcron updates only the first URL, possibly to another cluster's. The list is then stale.
        return all.FirstOrDefault() == first ? all : [first];
    }

    /// <summary>The token for the cluster or its proxy. Null if the context has none.</summary>
    public string? FindToken(string name) => ContextsByName[name]?[TokenKey]?.ToString();

    /// <param name="token">If null, the existing token is kept.</param>
    public void AddOrUpdateContext(string name, IReadOnlyList<string> endpoints, string? token)
    {
        if (ContextsByName[name] is not JsonObject context)
            ContextsByName[name] = context = [];
        context[EndpointKey] = endpoints[0];
        if (endpoints.Count > 1)
            context[EndpointsKey] = new JsonArray([.. endpoints.Select(url => JsonValue.Create(url))]);
        else
            context.Remove(EndpointsKey);
        if (token is not null)
            context[TokenKey] = token;
    }

    public void SetCurrentContext(string name) => jsonRoot[CurrentContextKey] = name;

    public void RemoveContext(string name)
    {
        ContextsByName.Remove(name);
        if (CurrentContextName == name)
            jsonRoot.Remove(CurrentContextKey);
    }

    /// <summary>Replaces the file atomically.</summary>
    /// <exception cref="Failure">The file cannot be written.</exception>
    public void Save()
    {
        try
        {
            Directory.CreateDirectory(System.IO.Path.GetDirectoryName(Path)!);
            using var file = new PrivateOutputFile(Path);
            var json = jsonRoot.ToJsonString(IndentedJsonOptions) + Environment.NewLine;
            file.Write(Encoding.UTF8.GetBytes(json), overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failure.CreateUsageError($"{Path} cannot be written: {e.Message.TrimEnd('.')}.");
        }
    }

    private static string? FindConfigDirectory(Terminal terminal)
    {
        if (OperatingSystem.IsWindows())
            return terminal.GetEnvironmentVariable("APPDATA");
        if (terminal.GetEnvironmentVariable("XDG_CONFIG_HOME") is { Length: > 0 } folder)
            return folder;
        return terminal.GetEnvironmentVariable("HOME") is { Length: > 0 } home
            ? System.IO.Path.Combine(home, ".config")
            : null;
    }
}
