using Akka.Configuration;

namespace Akka.Persistence.Etcd.Housekeeping;

/// <summary>What is done to etcd from time to time; what each setting means is said in reference.conf.</summary>
/// <param name="CompactionInterval">Null: off.</param>
/// <param name="StatusInterval">Null: off.</param>
internal sealed record HousekeepingSettings(TimeSpan? CompactionInterval, TimeSpan? StatusInterval)
{
    private static readonly TimeSpan Least = TimeSpan.FromSeconds(1);

    public static HousekeepingSettings Off { get; } = new(null, null);

    /// <param name="config">The section <c>akka.persistence.etcd</c>, or what a plugin has in its place.</param>
    /// <param name="path">Where that is, for messages.</param>
    /// <exception cref="ConfigurationException">A setting is out of range; the message names it.</exception>
    public static HousekeepingSettings From(Config config, string path) =>
        new(Interval(config, path, "compaction.interval"), Interval(config, path, "status-interval"));

    private static TimeSpan? Interval(Config config, string path, string key)
    {
        if (config.GetString(key) is "off" or "false" or "no") return null;
        var interval = config.GetTimeSpan(key, allowInfinite: false);
        return interval >= Least ? interval : throw new ConfigurationException($"{path}.{key} is '{config.GetString(key)}': it must be off, or at least 1s.");
    }
}
