using Akka.Configuration.Hocon;
using Dcron.Runners.Policy;

namespace Dcron.Actors.Executor;

/// <summary>Reads <see cref="RunnerOptions"/> from HOCON.</summary>
public static class RunnerSettings
{
    private const string SectionPath = "dcron.executor";
    private const string TrustFolder = "trust",
        NodeCertificateSetting = "dcron.trust.certificate";

    // These paths in the data directory are protected from jobs. The directory cannot be protected as a whole, because
    // under systemd it is the jobs' working directory.
    private static readonly string[] PathsWithPrivateKeys = [TrustFolder, "keys", "store", "node.conf"];

    // These files are protected from jobs. One more reason is that closing a second descriptor of a database file would
    // release SQLite's locks on it.
    private static readonly string[] DatabaseFileNames =
    [
        "journal.db",
        "journal.db-wal",
        "journal.db-shm",
        "history.db",
        "history.db-wal",
        "history.db-shm",
    ];

    // The settings that name private key files. Certificate settings are included, because a certificate file may also
    // contain its key.
    private static readonly string[] PrivateKeyFileSettings =
    [
        NodeCertificateSetting,
        "dcron.trust.key",
        "dcron.http.tls.certificate",
        "dcron.http.tls.key",
        "akka.persistence.etcd.tls.certificate-file",
        "akka.persistence.etcd.tls.key-file",
    ];

    private static readonly string[] TelemetrySignals = ["traces", "metrics", "logs"];

    private static readonly string[] ConnectionStringSettings =
    [
        "dcron.postgresql.connection-string",
        "akka.persistence.journal.sql.connection-string",
        "akka.persistence.snapshot-store.sql.connection-string",
        "dcron.history.connection-string",
    ];

    public static RunnerOptions Read(Config config)
    {
        var own = config.GetConfig(SectionPath);
        var data = config.GetString("dcron.data-dir", "");
        var limits = own.GetConfig("limits");
        return new RunnerOptions
        {
            AllowListsByName = GetEntries(own, "allow")
                .ToDictionary(list => list.Key, list => own.GetStringList($"allow.{list.Key}").ToArray()),
            AllowListsByLabel =
            [
                .. GetEntries(own, "allow-by-label")
                    .Select(label => (label.Key.Trim('"'), ReadStringLists(label.Value))),
            ],
            ProtectedPaths = [.. GetProtectedPaths(config, data)],
            AreOutputFilesPrivate = own.GetBoolean("private-output-files"),
            HidesOutputFilesUntilComplete = own.GetBoolean("complete-output-files"),
            MaxOutputFileBytes = own.GetByteSize("output-file-limit") ?? 0,
            InheritedVariablePatterns = [.. own.GetStringList("inherit-environment")],
            CredentialVariables = [.. GetCredentialVariables(config)],
            SecretsFolder = Path.Combine(data, own.GetString("secrets-dir")),
            SecretRules =
            [
                .. GetEntries(own, "secrets").Select(rule => (rule.Key, rule.Value.GetStringList().ToArray())),
            ],
            SecretsRequireRule = own.GetBoolean("secrets-require-rule"),
            Limits = new(
                limits.GetByteSize("memory") ?? 0,
                limits.GetInt("cpu-percent"),
                limits.GetTimeSpan("cpu-time"),
                limits.GetInt("processes")
            ),
            ParentCgroup = limits.GetString("cgroup"),
        };
    }

    private static IEnumerable<KeyValuePair<string, HoconValue>> GetEntries(Config config, string path) =>
        config.GetConfig(path) is { IsEmpty: false } section ? section.AsEnumerable() : [];

    private static IReadOnlyDictionary<string, string[]> ReadStringLists(HoconValue section) =>
        section.GetObject()?.Items.ToDictionary(list => list.Key, list => list.Value.GetStringList().ToArray()) ?? [];

    private static IEnumerable<string> GetProtectedPaths(Config config, string data)
    {
        var hasKeys =
            config.GetString(NodeCertificateSetting, "").Length > 0
            || (data.Length > 0 && Directory.Exists(Path.Combine(data, TrustFolder)));
        var named = PrivateKeyFileSettings.Select(key => config.GetString(key, "")).Where(file => file.Length > 0);
        string[] channelKeys = config.GetString("dcron.alerts.key-dir", "") is { Length: > 0 } keyDir ? [keyDir] : [];
        var inDataDir = (hasKeys ? PathsWithPrivateKeys : []).Concat(DatabaseFileNames).Concat(channelKeys);
        return inDataDir.Select(name => Path.Combine(data, name)).Concat(named);
    }

    private static List<string> GetCredentialVariables(Config config)
    {
        List<string> credentials = [];
        // These variables are the node's own credentials only if it exports telemetry. If all telemetry is disabled,
        // they are meant for the jobs.
        if (TelemetrySignals.Any(signal => config.GetBoolean($"dcron.telemetry.{signal}", true)))
            credentials.AddRange(["OTEL_EXPORTER_OTLP_*HEADERS", "OTEL_EXPORTER_OTLP_*CLIENT_KEY"]);
        if (ConnectionStringSettings.Any(key => IsPostgreSqlWithoutPassword(config.GetString(key, ""))))
            credentials.AddRange(["PGPASSWORD", "PGPASSFILE"]);
        return credentials;
    }

    // Without a password in the connection string, Npgsql reads it from the environment.
    private static bool IsPostgreSqlWithoutPassword(string connectionString)
    {
        var keys = connectionString.Split(';').Select(part => part.Split('=')[0].Trim().ToUpperInvariant()).ToList();
        return keys.Exists(key => key is "HOST" or "SERVER")
            && !keys.Exists(key => key is "PASSWORD" or "PWD" or "PSW");
    }
}
