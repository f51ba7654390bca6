namespace Dcron.Testing.Servers;

public sealed record EtcdOptions
{
    /// <summary>The database quota in bytes. Null for etcd's default of 2 GiB.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>The server's TLS certificates. Null for plain HTTP.</summary>
    public Certificates? Tls { get; init; }

    public IReadOnlyList<string> Arguments { get; init; } = [];
}
