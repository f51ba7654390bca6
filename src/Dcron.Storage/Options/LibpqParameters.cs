using Npgsql;

namespace Dcron.Storage.Options;

/// <summary>Translates PostgreSQL's own connection parameters to Npgsql's.</summary>
internal static class LibpqParameters
{
    private static readonly Dictionary<string, string> NpgsqlKeywords = new()
    {
        ["dbname"] = "Database",
        ["user"] = "Username",
        ["password"] = "Password",
        ["passfile"] = "Passfile",
        ["connect_timeout"] = "Timeout",
        ["client_encoding"] = "Client Encoding",
        ["options"] = "Options",
        ["application_name"] = "Application Name",
        ["keepalives"] = "TCP Keepalive",
        ["keepalives_idle"] = "TCP Keepalive Time",
        ["keepalives_interval"] = "TCP Keepalive Interval",
        ["ssl"] = "SSL Mode",
        ["sslmode"] = "SSL Mode",
        ["sslnegotiation"] = "SSL Negotiation",
        ["sslcert"] = "SSL Certificate",
        ["sslkey"] = "SSL Key",
        ["sslpassword"] = "SSL Password",
        ["sslrootcert"] = "Root Certificate",
        ["channel_binding"] = "Channel Binding",
        ["require_auth"] = "Require Auth",
        ["gssencmode"] = "GSS Encryption Mode",
        ["krbsrvname"] = "Kerberos Service Name",
        ["target_session_attrs"] = "Target Session Attributes",
        ["load_balance_hosts"] = "Load Balance Hosts",
    };

    // Errors name only known keywords, because an unknown one may be a piece of the password.
    private static readonly string[] UnsupportedKeywords = (
        "fallback_application_name gssdelegation gsslib hostaddr keepalives_count pgbouncer replication requirepeer schema service "
        + "ssl_max_protocol_version ssl_min_protocol_version sslcertmode sslcompression sslcrl sslcrldir sslsni tcp_user_timeout"
    ).Split(' ');

    private static string DefaultHost =>
        Environment.GetEnvironmentVariable("PGHOST")
        ?? (OperatingSystem.IsLinux() ? "/var/run/postgresql" : "localhost");

    /// <exception cref="FormatException">The message quotes no value.</exception>
    public static NpgsqlConnectionStringBuilder Translate(IEnumerable<(string Key, string Value)> parameters)
    {
        var given = new Dictionary<string, string>();
        foreach (var (key, value) in parameters.Where(parameter => parameter.Value.Length > 0))
            given[key] = value;
        given.Remove("host", out var hosts);
        given.Remove("port", out var ports);
        var settings = new NpgsqlConnectionStringBuilder();
        SetServers(settings, hosts ?? DefaultHost, ports ?? Environment.GetEnvironmentVariable("PGPORT") ?? "");
        foreach (var (key, value) in given)
            Set(settings, key, value);

        // Unlike Npgsql, libpq verifies the server as soon as it is given a CA.
        if (settings.RootCertificate == "system")
            (settings.RootCertificate, settings.SslMode) = (null, SslMode.VerifyFull);
        else if (settings is { RootCertificate: not null, SslMode: SslMode.Require })
            settings.SslMode = SslMode.VerifyCA;
        return settings;
    }

    private static void SetServers(NpgsqlConnectionStringBuilder settings, string hostList, string portList)
    {
        var hosts = hostList.Split(',');
        var ports = portList.Split(',').Select(ParsePort).ToList();
        if (ports is [var port])
            (settings.Host, settings.Port) = (hostList, port);
        else if (ports.Count == hosts.Length)
            settings.Host = string.Join(
                ',',
                hosts.Zip(ports, (host, own) => host.Contains(':') ? $"[{host}]:{own}" : $"{host}:{own}")
            );
        else
            throw new FormatException("it needs either one port, or one for each host");
    }

    /// <exception cref="FormatException">The message does not quote the text.</exception>
    public static int ParsePort(string text) =>
        text.Length == 0 ? NpgsqlConnection.DefaultPort
        : ushort.TryParse(text, out var port) && port > 0 ? port
        : throw new FormatException("a port is not a number from 1 to 65535");

    private static void Set(NpgsqlConnectionStringBuilder settings, string key, string value)
    {
        if (UnsupportedKeywords.Contains(key))
            throw new FormatException($"the parameter '{key}' is not supported, so remove it");
        if (!NpgsqlKeywords.TryGetValue(key, out var keyword))
            throw new FormatException(
                $"a parameter is unknown. Use only host, port, {string.Join(", ", NpgsqlKeywords.Keys)}"
            );
        var translated = (key, value) switch
        {
            ("ssl", "true") => "require",
            ("sslmode", _) => value.Replace("-", "", StringComparison.Ordinal),
            ("require_auth", _) => TranslateAuthenticationMethods(value),
            ("client_encoding", "auto") => "UTF8",
            ("keepalives", "1") or ("load_balance_hosts", "random") => "true",
            ("keepalives", "0") or ("load_balance_hosts", "disable") => "false",
            _ => value,
        };
        if (!TrySet(settings, keyword, translated))
            throw new FormatException($"the parameter '{key}' has an invalid value");
    }

    // Drops Npgsql's exception, which quotes the value.
    private static bool TrySet(NpgsqlConnectionStringBuilder settings, string keyword, string value)
    {
        try
        {
            settings[keyword] = value;
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    // Npgsql compares these names case-sensitively.
    private static string TranslateAuthenticationMethods(string methods) =>
        ((string[])["Password", "MD5", "GSS", "SSPI", "ScramSHA256", "None"]).Aggregate(
            methods.Replace("-", "", StringComparison.Ordinal),
            (text, name) => text.Replace(name, name, StringComparison.OrdinalIgnoreCase)
        );
}
