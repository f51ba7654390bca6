namespace Dcron.Testing.Servers;

/// <summary>How the etcd processes of a test are started.</summary>
public sealed record EtcdOptions
{
    /// <summary>The database quota in bytes. Null for etcd's default of 2 GiB.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>The server's TLS certificates. Null for plain HTTP.</summary>
    public Certificates? Tls { get; init; }

    /// <summary>Additional command-line arguments for etcd.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];
}
