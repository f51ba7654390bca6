using System.Text.Json;
using System.Text.Json.Serialization;
using Dcron.Core.Crontabs;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Crontabs;

/// <param name="Boot">The boot in which <c>@reboot</c> lines last started.</param>
/// <param name="Files">By path.</param>
internal sealed record WatcherState(string Boot, long ContainerStart, Dictionary<string, WatchedMemory> Files);

/// <summary>Stores the watcher's state. Crontabs must also run on a full disk, so a failure is only reported, and retried.</summary>
internal sealed class WatcherStateFile(string folder)
{
    private readonly string path = Path.Join(folder, "files.json");
    private string? stored;

    public string? LoadProblem { get; private set; }

    public string? SaveProblem { get; private set; }

    public WatcherState Load()
    {
        try
        {
            if (File.Exists(path))
            {
                stored = File.ReadAllText(path);
                var state = JsonSerializer.Deserialize(stored, WatcherStateJson.Default.WatcherState);
                return state is not null && state.Files.Values.All(IsValid) ? state : throw new JsonException("It has an invalid entry.");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            LoadProblem = $"{path}: the file was unreadable and is replaced, so edited lines may have new job names. A restart clears this. {e.Message}";
        }

        return new WatcherState("", 0, []);
    }

    public void Save(WatcherState state)
    {
        try
        {
            var text = JsonSerializer.Serialize(state, WatcherStateJson.Default.WatcherState);
            PrivateFile.CreateFolder(folder);
            if (text != stored) PrivateFile.Write(path, text);
            (stored, SaveProblem) = (text, null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            SaveProblem = $"{path}: cannot write the file. Crontabs still run, but a restart may rename edited lines and repeat @reboot lines. {e.Message}";
        }
    }

    private static bool IsValid(WatchedMemory? memory) =>
        memory is not null && memory.Lines.All(line => line is { Slug.Length: <= WatchedNames.MaxSlug } && JobId.TryOf(line.Slug, out _));
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(WatcherState))]
internal sealed partial class WatcherStateJson : JsonSerializerContext;
