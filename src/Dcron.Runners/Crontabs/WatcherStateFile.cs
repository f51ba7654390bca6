using System.Text.Json;
using System.Text.Json.Serialization;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Crontabs;

/// <param name="Boot">The boot in which <c>@reboot</c> lines last started.</param>
/// <param name="Files">The remembered state of each file, by path.</param>
internal sealed record WatcherState(string Boot, long ContainerStart, Dictionary<string, WatchedFileState> Files)
{
    /// <summary>Files and directories whose <c>@reboot</c> lines are due in this boot, but have not been read
    /// yet.</summary>
    public HashSet<string> AwaitedAtBoot { get; set; } = [];

    /// <summary>False in the file of an earlier release. See <see cref="MachineTimeZone.KeepsRuntimeZone"/>.</summary>
    public bool FollowsMachineZone { get; set; }

    /// <inheritdoc cref="WatchedCrontabs.CronRanUntil"/>
    public DateTimeOffset? CronRanUntil { get; set; }

    /// <summary>Whether the node has left the lock to cron since it last held it. A reboot leaves no other trace of
    /// that.</summary>
    public bool IsLockLeftToCron { get; set; }
}

/// <summary>Stores the watcher's state. Crontabs must also run on a full disk, so a failure is only reported, and
/// retried.</summary>
internal sealed class WatcherStateFile(string folder, FallbackFolder fallback)
{
    private readonly string path = Path.Join(folder, "files.json");
    private string? lastSavedJson;

    public string? LoadProblem { get; private set; }

    public string? SaveProblem { get; private set; }

    public WatcherState Load()
    {
        try
        {
            if (fallback.GetLatestPath(path) is var latest && File.Exists(latest))
            {
                var text = File.ReadAllText(latest);
                lastSavedJson = latest == path ? text : null;
                var state = JsonSerializer.Deserialize(text, WatcherStateJson.Default.WatcherState);
                return state is not null && state.Files.Values.All(IsValid)
                    ? state
                    : throw new JsonException("It has an invalid entry.");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            LoadProblem =
                $"{path}: the file was unreadable and is replaced, so edited lines may have new job names. A restart clears this. {e.Message}";
        }

        return new WatcherState("", 0, []);
    }

    public void Save(WatcherState state)
    {
        try
        {
            var text = JsonSerializer.Serialize(state, WatcherStateJson.Default.WatcherState);
            if (text == lastSavedJson)
                return;
            lastSavedJson = null;
            var cause = fallback.WriteWithFallback(path, to =>
            {
                if (to == path)
                    PrivateFile.CreateFolder(folder);
                PrivateFile.Write(to, text);
            });
            if (cause is null)
            {
                lastSavedJson = text;
                SaveProblem = null;
            }
            else
                SaveProblem =
                    $"{path}: cannot write the file. Crontabs still run, but a reboot may rename edited lines. {cause}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            SaveProblem =
                $"{path}: cannot write the file. Crontabs still run, but a restart may rename edited lines and repeat @reboot lines. {e.Message}";
        }
    }

    private static bool IsValid(WatchedFileState? memory) =>
        memory is not null
        && memory.Lines.All(line =>
            line is { Slug.Length: <= WatchedNames.MaxSlugLength } && JobId.TryParse(line.Slug, out _)
        );
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(WatcherState))]
internal sealed partial class WatcherStateJson : JsonSerializerContext;
