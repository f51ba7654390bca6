using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Contexts;

/// <summary>The clusters that a person works with, by names of their own: a file in their configuration folder that nobody else can read.</summary>
internal sealed class ContextFile
{
    private const string Current = "current";
    private const string Contexts = "contexts";
    private const string Endpoint = "endpoint";
    private const string Endpoints = "endpoints";
    private const string Token = "token";

    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true };

    // Kept whole: a later dcron may have written more into it.
    private readonly JsonObject root;

    private ContextFile(string path, JsonObject root)
    {
        (Path, this.root) = (path, root);
        if (root[Contexts] is not JsonObject) root[Contexts] = new JsonObject();
    }

    public string Path { get; }

    public IReadOnlyList<(string Name, string Endpoint)> All =>
        [.. Named.OrderBy(each => each.Key, StringComparer.Ordinal).Select(each => (each.Key, each.Value?[Endpoint]?.ToString() ?? ""))];

    /// <summary>The name of the one that is used; null: none.</summary>
    public string? InUse => root[Current]?.ToString();

    private JsonObject Named => (JsonObject)root[Contexts]!;

    /// <summary>The file of whoever runs this; null: the surroundings name no folder for it.</summary>
    /// <exception cref="Failure">It cannot be read.</exception>
    public static ContextFile? Find(Terminal terminal)
    {
        if (Folder(terminal) is not { } folder) return null;
        var path = System.IO.Path.Combine(folder, "dcron", "contexts.json");
        if (!File.Exists(path)) return new ContextFile(path, []);
        try
        {
            return new ContextFile(path, JsonNode.Parse(InputFile.ReadText(path, terminal)) as JsonObject ?? throw new JsonException());
        }
        catch (JsonException)
        {
            throw Failure.WrongCall($"{path} is corrupt. Fix or delete it, or use --endpoint.");
        }
    }

    /// <summary>The address of that name; null: there is no such context.</summary>
    public string? EndpointOf(string name) => Named[name]?[Endpoint]?.ToString();

    /// <summary>All addresses of that name, in the order in which they are tried; empty: there is no such context.</summary>
    public IReadOnlyList<string> EndpointsOf(string name)
    {
        if (EndpointOf(name) is not { } first) return [];
        List<string> all = Named[name]![Endpoints] is JsonArray list ? [.. list.Select(url => url?.ToString() ?? "")] : [];
        // An older dcron changes the first address alone, possibly to another cluster's. The list is then out of date.
        return all.FirstOrDefault() == first ? all : [first];
    }

    /// <summary>What that cluster, or a proxy before it, asks for; null: nothing.</summary>
    public string? TokenOf(string name) => Named[name]?[Token]?.ToString();

    /// <param name="token">Null: the one that it has, if any.</param>
    public void Set(string name, IReadOnlyList<string> endpoints, string? token)
    {
        if (Named[name] is not JsonObject context) Named[name] = context = [];
        context[Endpoint] = endpoints[0];
        if (endpoints.Count > 1) context[Endpoints] = new JsonArray([.. endpoints.Select(url => JsonValue.Create(url))]);
        else context.Remove(Endpoints);
        if (token is not null) context[Token] = token;
    }

    public void Use(string name) => root[Current] = name;

    public void Remove(string name)
    {
        Named.Remove(name);
        if (InUse == name) root.Remove(Current);
    }

    /// <summary>Replaces the file at once, so that no reader finds half of it.</summary>
    /// <exception cref="Failure">It cannot be written.</exception>
    public void Save()
    {
        try
        {
            Directory.CreateDirectory(System.IO.Path.GetDirectoryName(Path)!);
            var beside = Path + ".new";
            File.Delete(beside);
            var how = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows()) how.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            using (var file = new StreamWriter(beside, how)) file.WriteLine(root.ToJsonString(Readable));
            File.Move(beside, Path, overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failure.WrongCall($"{Path} cannot be written: {e.Message.TrimEnd('.')}.");
        }
    }

    private static string? Folder(Terminal terminal)
    {
        if (OperatingSystem.IsWindows()) return terminal.Variable("APPDATA");
        if (terminal.Variable("XDG_CONFIG_HOME") is { Length: > 0 } folder) return folder;
        return terminal.Variable("HOME") is { Length: > 0 } home ? System.IO.Path.Combine(home, ".config") : null;
    }
}
