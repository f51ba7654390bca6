using System.Text.Json;

namespace Dcron.Actors.Settings;

/// <summary>Keeps a <see cref="RollbackNotice"/> in the data directory across the restart after a rollback.</summary>
public sealed record RollbackFile(string Path)
{
    /// <summary>Null without a data directory.</summary>
    public static RollbackFile? ForNode(string? dataDir, string node) =>
        string.IsNullOrEmpty(dataDir) ? null : new RollbackFile(System.IO.Path.Combine(dataDir, $"{node}.rollback"));

    /// <summary>Null if the file does not exist. An unreadable file counts as the safest notice: no catch-up, and
    /// paused.</summary>
    public RollbackNotice? Read()
    {
        if (!File.Exists(Path))
            return null;
        try
        {
            if (JsonSerializer.Deserialize<RollbackNotice>(File.ReadAllBytes(Path)) is { At.UtcTicks: > 0 } notice)
                return notice;
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            // An unreadable file gets the default notice below, as does a file without a timestamp.
        }

        return new RollbackNotice(new DateTimeOffset(File.GetLastWriteTimeUtc(Path)), CatchUp: false, Paused: true);
    }

    public void Write(RollbackNotice notice)
    {
        PrivateFile.CreateFolder(System.IO.Path.GetDirectoryName(Path)!);
        PrivateFile.Write(Path, JsonSerializer.SerializeToUtf8Bytes(notice));
    }

    /// <summary>Deletes the file, unless it holds a newer notice.</summary>
    public void Delete(RollbackNotice applied)
    {
        if (Read() == applied)
            File.Delete(Path);
    }
}
