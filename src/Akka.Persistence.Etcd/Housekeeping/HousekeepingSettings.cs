namespace Akka.Persistence.Etcd.Housekeeping;

/// <summary>The intervals of periodic etcd maintenance, documented in reference.conf.</summary>
/// <param name="CompactionInterval">Null if compaction is disabled.</param>
/// <param name="HealthCheckInterval">Null if health checks are disabled.</param>
internal sealed record HousekeepingSettings(TimeSpan? CompactionInterval, TimeSpan? HealthCheckInterval)
{
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    public static HousekeepingSettings Off { get; } = new(null, null);

    /// <param name="config">The section <c>akka.persistence.etcd</c>, or a plugin's own connection section.</param>
    /// <param name="path">The section's path, for error messages.</param>
    /// <exception cref="ConfigurationException">A setting is out of range; the message names it.</exception>
    public static HousekeepingSettings From(Config config, string path) =>
        new(ReadInterval(config, path, "compaction.interval"), ReadInterval(config, path, "status-interval"));

    private static TimeSpan? ReadInterval(Config config, string path, string key)
    {
        var text = config.GetString(key);
        if (text is "off" or "false" or "no")
            return null;
        var interval = config.GetTimeSpan(key, allowInfinite: false);
        if (interval < MinInterval)
            throw new ConfigurationException($"{path}.{key} is '{text}': it must be off, or at least 1s.");
        return interval;
    }
}
