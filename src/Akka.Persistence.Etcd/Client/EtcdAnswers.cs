using Grpc.Core;

namespace Akka.Persistence.Etcd.Client;

/// <summary>The scope of an etcd error, which determines how to retry.</summary>
internal enum Subject
{
    /// <summary>The request or the whole cluster. Another endpoint would return the same error.</summary>
    Request,

    /// <summary>The member that was called. Another member may succeed.</summary>
    Member,

    /// <summary>The authentication token. A new token may succeed.</summary>
    Token,
}

/// <summary>The classification of an etcd error.</summary>
/// <param name="Words">A part of the error text, which is stable across etcd releases, unlike the gRPC code.</param>
/// <param name="Remedy">Null to use the fault's default remedy.</param>
internal sealed record EtcdAnswer(string Words, Subject Subject, EtcdFault Fault, string? Remedy = null);

/// <summary>Classifies the errors that etcd returns to a client.</summary>
internal static class EtcdAnswers
{
    private const string Learner = "This member is a learner. Promote it (etcdctl member promote), or remove it from the endpoints until it is promoted.";
    private const string Token = "etcd rejects the tokens it issues. Check the members' --auth-token setting, and whether they keep restarting.";

    private static readonly EtcdAnswer[] Known =
    [
        new("rpc not supported for learner", Subject.Member, EtcdFault.Unavailable, Learner),
        new("no leader", Subject.Member, EtcdFault.Unavailable),
        new("not leader", Subject.Member, EtcdFault.Unavailable),
        new("leader changed", Subject.Member, EtcdFault.Unavailable),
        new("not capable", Subject.Member, EtcdFault.Unavailable),
        new("server stopped", Subject.Member, EtcdFault.Unavailable),
        new("request timed out", Subject.Member, EtcdFault.Unavailable),
        new("unhealthy cluster", Subject.Member, EtcdFault.Unavailable),
        new("too many requests", Subject.Member, EtcdFault.Unavailable),
        new("cluster version not found", Subject.Member, EtcdFault.Unavailable),

        new("invalid auth token", Subject.Token, EtcdFault.Credentials, Token),
        new("revision of auth store is old", Subject.Token, EtcdFault.Credentials, Token),
        new("revision in header is old", Subject.Token, EtcdFault.Credentials, Token),

        new("database space exceeded", Subject.Request, EtcdFault.NoSpace),
        new("required revision has been compacted", Subject.Request, EtcdFault.Compacted),
        new("request is too large", Subject.Request, EtcdFault.TooLarge),
        new("too many operations", Subject.Request, EtcdFault.TooLarge),
        new("message larger than max", Subject.Request, EtcdFault.TooLarge),
        new("message exceeds the maximum", Subject.Request, EtcdFault.TooLarge),
        new("permission denied", Subject.Request, EtcdFault.Permission),
        new("invalid user ID or password", Subject.Request, EtcdFault.Credentials),
        new("user name is empty", Subject.Request, EtcdFault.Credentials),
        new("authentication is not enabled", Subject.Request, EtcdFault.Credentials),
        new("corrupt cluster", Subject.Request, EtcdFault.Damaged,
            "The members' data is inconsistent (alarm CORRUPT). Run 'etcdctl alarm list' to find the member to remove and add again."),
    ];

    public static EtcdAnswer Of(RpcException e) =>
        Array.Find(Known, a => e.Status.Detail.Contains(a.Words, StringComparison.Ordinal)) ?? ByCode(e.StatusCode);

    // Classifies errors from a proxy, gRPC or the network.
    private static EtcdAnswer ByCode(StatusCode code) => code switch
    {
        StatusCode.DeadlineExceeded => new("", Subject.Member, EtcdFault.TimedOut),
        StatusCode.Unavailable or StatusCode.Internal or StatusCode.Aborted or StatusCode.Cancelled or StatusCode.Unknown or StatusCode.ResourceExhausted =>
            new("", Subject.Member, EtcdFault.Unavailable),
        StatusCode.Unauthenticated => new("", Subject.Token, EtcdFault.Credentials),
        StatusCode.PermissionDenied => new("", Subject.Request, EtcdFault.Permission),
        _ => new("", Subject.Request, EtcdFault.Refused),
    };
}
