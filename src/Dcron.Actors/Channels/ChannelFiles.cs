using Dcron.Actors.Wire;
using Microsoft.Extensions.Logging;

namespace Dcron.Actors.Channels;

/// <summary>A node's key files and its cache of the managed channels, with encrypted credentials. File errors are
/// logged and never block an alert.</summary>
public sealed class ChannelFiles(string dataDir, Func<string> getKeyDirectory, ILogger log)
{
    private const string KeyExtension = ".key";

    private readonly HashSet<string> loggedErrors = [];

    private static WireType CacheWireType => WireTable.ByType[typeof(ChannelEntry)];

    private string CachePath => Path.Combine(dataDir, "channels.cache");

    internal ImmutableArray<ManagedChannel> ReadChannels() => TryFileOperation(CachePath, ReadCache, []);

    internal void SaveChannels(ImmutableArray<ManagedChannel> channels) =>
        TryFileOperation(CachePath, () => WriteCache(channels), false);

    private ImmutableArray<ManagedChannel> ReadCache() =>
        File.Exists(CachePath) ? ((ChannelEntry)CacheWireType.Deserialize(File.ReadAllBytes(CachePath))).Saved : [];

    private bool WriteCache(ImmutableArray<ManagedChannel> channels)
    {
        if (!channels.IsEmpty)
            PrivateFile.Write(CachePath, CacheWireType.Serialize(new ChannelEntry(channels, [])));
        else if (File.Exists(CachePath))
            File.Delete(CachePath);
        return true;
    }

    /// <summary>Reads the keys in file name order.</summary>
    internal ImmutableArray<ChannelKey> ReadKeys()
    {
        var folder = getKeyDirectory();
        string[] ListKeyFiles() => Directory.Exists(folder) ? Directory.GetFiles(folder, "*" + KeyExtension) : [];
        var paths = TryFileOperation(folder, ListKeyFiles, []).Order(StringComparer.Ordinal);
        var keys = paths.Select(path => TryFileOperation(path, () => ReadKey(path), null));
        return [.. keys.OfType<ChannelKey>().Distinct()];
    }

    internal void SaveKeys(IEnumerable<ChannelKey> keys)
    {
        foreach (var key in keys)
            TryFileOperation(getKeyDirectory(), () => SaveKey(key), key);
    }

    /// <exception cref="IOException">The key cannot be saved.</exception>
    internal ChannelKey CreateKey()
    {
        try
        {
            return SaveKey(ChannelKey.Create());
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException(e.Message, e);
        }
    }

    private static ChannelKey? ReadKey(string path) =>
        File.ReadAllText(path).Trim() is { Length: >= ChannelKey.MinLength and <= ChannelKey.MaxLength } text
            ? new ChannelKey(text)
            : throw new InvalidDataException(
                $"A key must have {ChannelKey.MinLength} to {ChannelKey.MaxLength} characters."
            );

    private ChannelKey SaveKey(ChannelKey key)
    {
        PrivateFile.CreateFolder(getKeyDirectory());
        PrivateFile.Write(Path.Combine(getKeyDirectory(), key.Id + KeyExtension), key.Text + "\n");
        return key;
    }

    private T TryFileOperation<T>(string path, Func<T> use, T otherwise)
    {
        try
        {
            return use();
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or InvalidDataException
                || WireType.IsMalformedDataError(e)
            )
        {
            // Log each problem once, because the scheduler repeats its updates.
            lock (loggedErrors)
                if (loggedErrors.Add(path + e.Message))
                    log.LogWarning("Cannot use {Path} for managed notification channels: {Reason}", path, e.Message);
            return otherwise;
        }
    }
}
