using Akka.Configuration.Hocon;

namespace Akka.Persistence.Etcd.Client;

/// <summary>Rejects unknown and out-of-range settings, so that none is silently ignored.</summary>
internal static class ConfigCheck
{
    /// <param name="known">The allowed keys. An empty object allows any content.</param>
    public static void RejectUnknownSettings(Config config, string section, params Config[] known)
    {
        foreach (var root in GetRootObjects(config))
            RejectUnknownSettings(root, section, [.. known.SelectMany(GetRootObjects)]);
    }

    public static int GetIntInRange(Config config, string section, string key, int min, int max)
    {
        var number = config.GetInt(key);
        return number >= min && number <= max
            ? number
            : throw new ConfigurationException($"{section}.{key} is {number}: it must be between {min} and {max}.");
    }

    /// <summary>Reads a size in bytes, at most 1 GiB.</summary>
    public static int GetByteSize(Config config, string section, string key, int min)
    {
        const int Max = 1024 * 1024 * 1024;
        var size = config.GetByteSize(key) ?? 0;
        return size >= min && size <= Max
            ? (int)size
            : throw new ConfigurationException($"{section}.{key} is {size} bytes: it must be between {min} and {Max}.");
    }

    private static void RejectUnknownSettings(HoconObject given, string path, HoconObject[] known)
    {
        var names = known.SelectMany(k => k.Items.Keys).ToHashSet();
        foreach (var (name, child) in given.Items)
        {
            if (!names.Contains(name))
                throw new ConfigurationException(
                    $"{path}.{name} is not a setting of Akka.Persistence.Etcd. Valid settings: {string.Join(", ", names.Order())}."
                );

            var inner = known
                .Select(k => k.GetKey(name))
                .Where(k => k is not null && k.IsObject())
                .Select(k => k.GetObject())
                .ToArray();
            var free = inner.Length == 0 || inner.Any(i => i.Items.Count == 0);
            if (!free && child.IsObject())
                RejectUnknownSettings(child.GetObject(), $"{path}.{name}", inner);
        }
    }

    private static IEnumerable<HoconObject> GetRootObjects(Config config)
    {
        for (var layer = config; layer is not null; layer = layer.Fallback)
            if (layer.Root is { } root && root.IsObject())
                yield return root.GetObject();
    }
}
