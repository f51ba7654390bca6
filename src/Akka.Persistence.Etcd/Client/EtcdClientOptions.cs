namespace Akka.Persistence.Etcd.Client;

/// <summary>What only code can say of the client, and no configuration file.</summary>
public sealed record EtcdClientOptions
{
    internal static EtcdClientOptions None { get; } = new();

    /// <summary>Gives user and password, and is asked again whenever etcd wants a new token, so they may change while the program runs. Null: as the settings have them.</summary>
    public Func<CancellationToken, Task<EtcdCredentials>>? Credentials { get; init; }

    /// <summary>Changes the HTTP handler of each endpoint before it is used: for a certificate from a store or a token card, a proxy, or a socket of one's own.</summary>
    public Action<SocketsHttpHandler>? ConfigureHandler { get; init; }

    /// <summary>
    /// Gives the client addresses of an etcd whose members change while the program runs. It is asked at each call, so it returns a list that it keeps,
    /// and another one when they have changed. Null, or an empty list: as the settings have them.
    /// </summary>
    public Func<IReadOnlyList<Uri>>? Endpoints { get; init; }
}

/// <summary>A user of etcd.</summary>
public sealed record EtcdCredentials(string Username, string Password)
{
    /// <summary>The name alone: a record prints its members, and so would the password.</summary>
    public override string ToString() => Username;
}
