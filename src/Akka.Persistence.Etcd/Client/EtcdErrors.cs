using Grpc.Core;

namespace Akka.Persistence.Etcd.Client;

/// <summary>The scope of an etcd error, which determines how to retry.</summary>
internal enum EtcdErrorScope
{
    /// <summary>The error concerns the request or the whole cluster. Another endpoint would return the same
    /// error.</summary>
    Request,

    /// <summary>The error concerns only the member that was called. Another member may succeed.</summary>
    Member,

    /// <summary>The error concerns the authentication token. A retry with a new token may succeed.</summary>
    Token,
}

/// <summary>The classification of an etcd error.</summary>
/// <param name="MessagePart">A part of the error text, which is stable across etcd releases, unlike the gRPC
/// code.</param>
/// <param name="Remedy">Null to use the fault's default remedy.</param>
internal sealed record EtcdError(string MessagePart, EtcdErrorScope Scope, EtcdFault Fault, string? Remedy = null);

internal static class EtcdErrors
{
    private const string LearnerRemedy =
        "This member is a learner. Promote it (etcdctl member promote), or remove it from the endpoints until it is promoted.";
    private const string TokenRemedy =
        "etcd rejects the tokens it issues. Check the members' --auth-token setting, and whether they keep restarting.";

    private static readonly EtcdError[] KnownErrors =
    [
        new("rpc not supported for learner", EtcdErrorScope.Member, EtcdFault.Unavailable, LearnerRemedy),
        new("no leader", EtcdErrorScope.Member, EtcdFault.Unavailable),
        new("not leader", EtcdErrorScope.Member, EtcdFault.Unavailable),
        new("leader changed", EtcdErrorScope.Member, EtcdFault.Unavailable),
        new("not capable", EtcdErrorScope.Member, EtcdFault.Unavailable),
        new("server stopped", EtcdErrorScope.Member, EtcdFault.Unavailable),
        new("request timed out", EtcdErrorScope.Member, EtcdFault.Unavailable),
        new("unhealthy cluster", EtcdErrorScope.Member, EtcdFault.Unavailable),
        new("too many requests", EtcdErrorScope.Member, EtcdFault.Unavailable),
        new("cluster version not found", EtcdErrorScope.Member, EtcdFault.Unavailable),
        new("invalid auth token", EtcdErrorScope.Token, EtcdFault.Credentials, TokenRemedy),
        new("revision of auth store is old", EtcdErrorScope.Token, EtcdFault.Credentials, TokenRemedy),
        new("revision in header is old", EtcdErrorScope.Token, EtcdFault.Credentials, TokenRemedy),
        new("database space exceeded", EtcdErrorScope.Request, EtcdFault.NoSpace),
        new("required revision has been compacted", EtcdErrorScope.Request, EtcdFault.Compacted),
        new("request is too large", EtcdErrorScope.Request, EtcdFault.TooLarge),
        new("too many operations", EtcdErrorScope.Request, EtcdFault.TooLarge),
        new("message larger than max", EtcdErrorScope.Request, EtcdFault.TooLarge),
        new("message exceeds the maximum", EtcdErrorScope.Request, EtcdFault.TooLarge),
        new("permission denied", EtcdErrorScope.Request, EtcdFault.Permission),
        new("invalid user ID or password", EtcdErrorScope.Request, EtcdFault.Credentials),
        new("user name is empty", EtcdErrorScope.Request, EtcdFault.Credentials),
        new("authentication is not enabled", EtcdErrorScope.Request, EtcdFault.Credentials),
        new(
            "corrupt cluster",
            EtcdErrorScope.Request,
            EtcdFault.Damaged,
            "The members' data is inconsistent (alarm CORRUPT). Run 'etcdctl alarm list' to find the member to remove and add again."
        ),
    ];

    public static EtcdError Classify(RpcException e) =>
        Array.Find(KnownErrors, a => e.Status.Detail.Contains(a.MessagePart, StringComparison.Ordinal))
        ?? ClassifyStatusCode(e.StatusCode);

    // Classifies errors from a proxy, gRPC or the network.
    private static EtcdError ClassifyStatusCode(StatusCode code) =>
        code switch
        {
            StatusCode.DeadlineExceeded => new("", EtcdErrorScope.Member, EtcdFault.TimedOut),
            StatusCode.Unavailable
            or StatusCode.Internal
            or StatusCode.Aborted
            or StatusCode.Cancelled
            or StatusCode.Unknown
            or StatusCode.ResourceExhausted => new("", EtcdErrorScope.Member, EtcdFault.Unavailable),
            StatusCode.Unauthenticated => new("", EtcdErrorScope.Token, EtcdFault.Credentials),
            StatusCode.PermissionDenied => new("", EtcdErrorScope.Request, EtcdFault.Permission),
            _ => new("", EtcdErrorScope.Request, EtcdFault.Refused),
        };
}
