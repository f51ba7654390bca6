namespace Akka.Persistence.Etcd.Client;

/// <summary>Client options that can be set only in code, not in a configuration file.</summary>
public sealed record EtcdClientOptions
{
    internal static EtcdClientOptions None { get; } = new();

    /// <summary>Supplies the credentials for each new token, so they can rotate at run time. If null, the configured
    /// credentials are used.</summary>
    public Func<CancellationToken, Task<EtcdCredentials>>? Credentials { get; init; }

    /// <summary>Customizes each endpoint's HTTP handler, for example to use a certificate store, a smart card, a proxy
    /// or a custom socket.</summary>
    public Action<SocketsHttpHandler>? ConfigureHandler { get; init; }

    /// <summary>Supplies the client addresses of an etcd cluster whose members change at run time. It runs for every
    /// call, so return the same list instance until the addresses change. If it is null or returns an empty list, the
    /// configured endpoints are used.</summary>
    public Func<IReadOnlyList<Uri>>? Endpoints { get; init; }
}

/// <summary>The name and password of an etcd user.</summary>
public sealed record EtcdCredentials(string Username, string Password)
{
    /// <summary>Returns only the user name. The default for a record would print the password.</summary>
    public override string ToString() => Username;
}
