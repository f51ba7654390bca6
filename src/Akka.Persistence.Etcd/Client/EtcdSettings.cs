namespace Akka.Persistence.Etcd.Client;

/// <summary>The connection settings under <c>akka.persistence.etcd</c>, documented in reference.conf.</summary>
public sealed record EtcdSettings
{
    internal const string Section = "akka.persistence.etcd";

    /// <summary>The client addresses of the members.</summary>
    public required IReadOnlyList<Uri> Endpoints { get; init; }

    /// <summary>The prefix of all keys.</summary>
    public required string KeyPrefix { get; init; }

    /// <summary>The etcd user. Empty if there is none or <see cref="EtcdClientOptions.Credentials"/> supplies
    /// it.</summary>
    public required string Username { get; init; }

    /// <summary>The password of <see cref="Username"/>.</summary>
    public required string Password { get; init; }

    /// <summary>The files for TLS.</summary>
    public required TlsSettings Tls { get; init; }

    /// <summary>How long a connection to one endpoint may take to open.</summary>
    public required TimeSpan ConnectTimeout { get; init; }

    /// <summary>How long one call to one endpoint may take.</summary>
    public required TimeSpan AttemptTimeout { get; init; }

    /// <summary>How long a call may take with all its attempts.</summary>
    public required TimeSpan Deadline { get; init; }

    /// <summary>How often a connection that carries calls is pinged.</summary>
    public required TimeSpan KeepAliveInterval { get; init; }

    /// <summary>The time to wait for a ping response before closing the connection.</summary>
    public required TimeSpan KeepAliveTimeout { get; init; }

    /// <summary>The database quota in bytes, assumed for members that do not report theirs.</summary>
    public long Quota { get; init; } = 2L * 1024 * 1024 * 1024;

    /// <summary>Client options that can be set only in code.</summary>
    public EtcdClientOptions Client { get; init; } = EtcdClientOptions.None;

    /// <summary>The configuration path of these settings, for error messages.</summary>
    internal string ConfigPath { get; init; } = Section;

    internal IReadOnlyList<Uri> CurrentEndpoints =>
        Client.Endpoints?.Invoke() is { Count: > 0 } present ? present : Endpoints;

    internal bool HasCredentials => Username.Length > 0 || Client.Credentials is not null;

    internal string UserDescription => Username.Length > 0 ? $"'{Username}'" : "the client's user";

    /// <summary>A key that is equal for settings that can share a connection.</summary>
    internal object ConnectionSharingKey =>
        (string.Join(' ', Endpoints), this with { Endpoints = [], ConfigPath = "" });

    /// <summary>Reads and checks the section.</summary>
    /// <param name="config">The section <c>akka.persistence.etcd</c>, reference.conf included.</param>
    /// <exception cref="ConfigurationException">A setting is unknown or out of range; the message names it.</exception>
    public static EtcdSettings From(Config config) => From(config, Section);

    internal static EtcdSettings From(Config config, string path)
    {
        ConfigCheck.RejectUnknownSettings(config, path, EtcdPersistence.DefaultConfiguration.GetConfig(Section));
        var settings = new EtcdSettings
        {
            Endpoints = [.. config.GetStringList("endpoints").Select(text => ParseEndpoint(text, path))],
            KeyPrefix = config.GetString("key-prefix"),
            Username = config.GetString("username"),
            Password = config.GetString("password"),
            Tls = TlsSettings.From(config.GetConfig("tls"), $"{path}.tls"),
            ConnectTimeout = GetPositiveDuration(config, path, "connect-timeout"),
            AttemptTimeout = GetPositiveDuration(config, path, "attempt-timeout"),
            Deadline = GetPositiveDuration(config, path, "deadline"),
            KeepAliveInterval = GetPositiveDuration(config, path, "keep-alive-interval"),
            KeepAliveTimeout = GetPositiveDuration(config, path, "keep-alive-timeout"),
            Quota = config.GetByteSize("quota")
                ?? throw InvalidSetting(path, "quota is not a valid size, such as 2GiB."),
            ConfigPath = path,
        };
        settings.Validate();
        return settings;
    }

    /// <summary>Returns only the endpoints and prefix. The default for a record would print the password.</summary>
    public override string ToString() => $"etcd at {string.Join(", ", CurrentEndpoints)}, keys under '{KeyPrefix}'";

    private void Validate()
    {
        if (Endpoints.Count == 0)
            throw Invalid("endpoints is empty: list the client address of every etcd member.");
        if (Endpoints.Any(e => e.Scheme != Endpoints[0].Scheme))
            throw Invalid("endpoints mixes http:// and https://: use the same scheme for all endpoints.");
        if (KeyPrefix.Length == 0)
            throw Invalid("key-prefix is empty: give this Akka cluster's keys a prefix such as \"akka/\".");
        if (Username.Length == 0 != (Password.Length == 0))
            throw Invalid("username and password must be set together, or both be empty.");
        if (Tls.IsSet && Endpoints[0].Scheme != Uri.UriSchemeHttps)
            throw Invalid("tls is set, but the endpoints are http://: use https://.");
        if (Deadline < AttemptTimeout)
            throw Invalid($"deadline ({Deadline}) is shorter than attempt-timeout ({AttemptTimeout}).");

        ConfigurationException Invalid(string what) => InvalidSetting(ConfigPath, what);
    }

    private static Uri ParseEndpoint(string text, string path) =>
        Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https" && uri.AbsolutePath is "/"
            ? uri
            : throw InvalidSetting(
                path,
                $"endpoints contains the invalid URL '{text}': use http://host:port or https://host:port."
            );

    private static TimeSpan GetPositiveDuration(Config config, string path, string key)
    {
        var time = config.GetTimeSpan(key, allowInfinite: false);
        return time > TimeSpan.Zero ? time : throw InvalidSetting(path, $"{key} must be greater than zero.");
    }

    private static ConfigurationException InvalidSetting(string path, string what) => new($"{path}: {what}");
}

/// <summary>The files of <c>akka.persistence.etcd.tls</c>. An unused file has an empty path.</summary>
public sealed record TlsSettings(string CaFile, string CertificateFile, string KeyFile)
{
    /// <summary>Whether any file is configured.</summary>
    public bool IsSet => CaFile.Length + CertificateFile.Length + KeyFile.Length > 0;

    internal static TlsSettings From(Config config, string path)
    {
        var caFile = config.GetString("ca-file");
        var tls = new TlsSettings(caFile, config.GetString("certificate-file"), config.GetString("key-file"));
        if (tls.CertificateFile.Length == 0 != (tls.KeyFile.Length == 0))
            throw new ConfigurationException($"{path}: certificate-file and key-file must be set together.");
        foreach (var file in (string[])[tls.CaFile, tls.CertificateFile, tls.KeyFile])
            if (file.Length > 0 && !File.Exists(file))
                throw new ConfigurationException($"{path}: the file '{file}' does not exist or is not readable.");
        return tls;
    }
}
