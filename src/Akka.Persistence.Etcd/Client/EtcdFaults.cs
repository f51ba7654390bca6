using System.Security.Authentication;
using Grpc.Core;

namespace Akka.Persistence.Etcd.Client;

/// <summary>Classifies and describes failed etcd calls.</summary>
internal static class EtcdFaults
{
    public static EtcdFault Classify(RpcException e) => IsTlsFailure(e) ? EtcdFault.Tls : EtcdErrors.Classify(e).Fault;

    /// <summary>Whether an exception other than <see cref="RpcException"/> means that the connection or call has
    /// ended.</summary>
    public static bool IsConnectionLost(Exception e) =>
        e
            is IOException
                or HttpRequestException
                or InvalidOperationException
                // .NET's HTTP/2 client throws this if the connection breaks just as it starts to write.
                or NullReferenceException { Source: "System.Net.Http" };

    /// <summary>Whether another attempt, at the next endpoint, may succeed.</summary>
    public static bool IsTransient(RpcException e) =>
        !IsTlsFailure(e) && EtcdErrors.Classify(e).Scope == EtcdErrorScope.Member;

    /// <summary>Whether etcd rejected the token, so that a new one may succeed.</summary>
    public static bool IsStaleToken(RpcException e) => EtcdErrors.Classify(e).Scope == EtcdErrorScope.Token;

    public static EtcdException CreateException(
        EtcdFault fault,
        string what,
        string where,
        RpcException e,
        EtcdSettings settings
    )
    {
        // gRPC says only "error connecting". The inner exception has the cause.
        var detail = e.Status.DebugException is { } cause
            ? $"{e.Status.Detail.TrimEnd('.')}: {GetInnermostException(cause).Message}"
            : e.Status.Detail;
        if (detail.Length == 0)
            detail = e.StatusCode.ToString();
        var remedy = EtcdErrors.Classify(e).Remedy ?? GetDefaultRemedy(fault, settings);
        return new EtcdException(fault, $"{what} failed: etcd at {where}: {detail.TrimEnd('.')}. {remedy}", e);
    }

    private static string GetDefaultRemedy(EtcdFault fault, EtcdSettings settings) =>
        fault switch
        {
            EtcdFault.Unavailable =>
                $"Check that a majority of the etcd members are running and that {settings.ConfigPath}.endpoints lists them.",
            EtcdFault.TimedOut =>
                $"The request timed out ({settings.ConfigPath}.deadline is {settings.Deadline.TotalSeconds} s). Check the members' load, disk and network.",
            EtcdFault.NoSpace =>
                "The database has reached its quota. Compact it, run 'etcdctl defrag' on every member, then 'etcdctl alarm disarm'; "
                    + "or raise --quota-backend-bytes.",
            EtcdFault.Credentials when !settings.HasCredentials =>
                $"etcd requires authentication: set {settings.ConfigPath}.username and password.",
            EtcdFault.Credentials when settings.Username.Length == 0 =>
                "Check the user and password returned by EtcdClientOptions.Credentials, and whether etcd authentication is enabled.",
            EtcdFault.Credentials =>
                $"Check {settings.ConfigPath}.username ('{settings.Username}') and password, and whether etcd authentication is enabled.",
            EtcdFault.Permission =>
                $"Grant '{(settings.Username.Length == 0 ? "the client" : settings.Username)}' read and write access to the prefix '{settings.KeyPrefix}': "
                    + $"etcdctl role grant-permission ROLE --prefix=true readwrite {settings.KeyPrefix}",
            EtcdFault.Tls =>
                $"Check {settings.ConfigPath}.tls: the members' certificates must be signed by ca-file ('{settings.Tls.CaFile}') and match the host name. "
                    + "Set certificate-file if etcd requires a client certificate.",
            EtcdFault.TooLarge =>
                "Raise etcd's --max-txn-ops or --max-request-bytes, or lower the plugin's max-operations or max-transaction-size.",
            EtcdFault.Compacted => "Read from a later revision.",
            _ => "See the log of that etcd member.",
        };

    private static bool IsTlsFailure(Exception e)
    {
        for (Exception? cause = e; cause is not null; cause = cause.InnerException)
            if (cause is AuthenticationException)
                return true;
        return false;
    }

    private static Exception GetInnermostException(Exception e)
    {
        while (e.InnerException is { } inner)
            e = inner;
        return e;
    }
}
