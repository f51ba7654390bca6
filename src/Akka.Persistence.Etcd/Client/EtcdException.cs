namespace Akka.Persistence.Etcd.Client;

/// <summary>The reason that a call to etcd failed.</summary>
public enum EtcdFault
{
    /// <summary>No endpoint was reachable, or etcd had no leader, before the deadline. The request may still have been
    /// applied.</summary>
    Unavailable,

    /// <summary>No endpoint responded before the deadline. The request may still have been applied.</summary>
    TimedOut,

    /// <summary>etcd's database is at its quota (alarm NOSPACE). The write that reaches the quota may still have been
    /// applied.</summary>
    NoSpace,

    /// <summary>The credentials were rejected, or are required and missing.</summary>
    Credentials,

    /// <summary>The user lacks permission for the keys.</summary>
    Permission,

    /// <summary>The TLS handshake failed.</summary>
    Tls,

    /// <summary>The requested revision has been compacted.</summary>
    Compacted,

    /// <summary>The request exceeds the server's limit on operations or bytes.</summary>
    TooLarge,

    /// <summary>The write conflicts with another writer's.</summary>
    Conflict,

    /// <summary>The stored data is corrupt or has an unexpected format.</summary>
    Damaged,

    /// <summary>etcd rejected the request for another reason, which the message quotes.</summary>
    Refused,
}

/// <summary>A failed call to etcd. The message names the endpoint, the operation and the remedy.</summary>
public sealed class EtcdException(EtcdFault fault, string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The category of the failure.</summary>
    public EtcdFault Fault { get; } = fault;
}
