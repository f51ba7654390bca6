using System.Globalization;
using System.Text;
using Akka.Persistence.Etcd.Client;

namespace Akka.Persistence.Etcd.Hosting;

/// <summary>Connection options for Akka.Hosting. A null property keeps its value from
/// <c>akka.persistence.etcd</c>.</summary>
public sealed record EtcdConnectionOptions
{
    /// <summary>The client addresses of all etcd members, as in <c>http://etcd1:2379</c>.</summary>
    public IReadOnlyList<string>? Endpoints { get; init; }

    /// <summary>The prefix of all keys.</summary>
    public string? KeyPrefix { get; init; }

    /// <summary>The etcd user name.</summary>
    public string? Username { get; init; }

    /// <summary>The password of <see cref="Username"/>.</summary>
    public string? Password { get; init; }

    /// <summary>The CA certificate that signed the members' certificates (PEM).</summary>
    public string? CaFile { get; init; }

    /// <summary>This client's certificate (PEM).</summary>
    public string? CertificateFile { get; init; }

    /// <summary>The key of <see cref="CertificateFile"/> (PEM).</summary>
    public string? KeyFile { get; init; }

    /// <summary>How long a call may take with all its attempts.</summary>
    public TimeSpan? Deadline { get; init; }

    /// <summary>Credential callback and HTTP handler customization.</summary>
    public EtcdClientOptions? Client { get; init; }

    /// <summary>Returns only the endpoints. The default for a record would print the password.</summary>
    public override string ToString() => $"etcd at {string.Join(", ", Endpoints ?? [])}";

    /// <param name="section">The configuration path to put the settings under.</param>
    internal Config ToConfig(string section)
    {
        var hocon = new StringBuilder($"{section} {{\n");
        if (Endpoints is not null)
            hocon.AppendLine($"endpoints = [{string.Join(", ", Endpoints.Select(e => e.ToHocon()))}]");
        Add("key-prefix", KeyPrefix);
        Add("username", Username);
        Add("password", Password);
        Add("tls.ca-file", CaFile);
        Add("tls.certificate-file", CertificateFile);
        Add("tls.key-file", KeyFile);
        if (Deadline is { } deadline)
            hocon.AppendLine(string.Create(CultureInfo.InvariantCulture, $"deadline = {deadline.TotalMilliseconds}ms"));
        return ConfigurationFactory.ParseString(hocon.Append('}').ToString());

        void Add(string key, string? value)
        {
            if (value is not null)
                hocon.AppendLine($"{key} = {value.ToHocon()}");
        }
    }
}
