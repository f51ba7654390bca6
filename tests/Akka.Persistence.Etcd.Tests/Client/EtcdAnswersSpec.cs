using Akka.Persistence.Etcd.Client;
using Grpc.Core;

namespace Akka.Persistence.Etcd.Tests.Client;

public sealed class EtcdAnswersSpec
{
    // Earlier etcd releases sent the same messages with different status codes.
    [Theory]
    [InlineData(StatusCode.FailedPrecondition, "etcdserver: rpc not supported for learner")]
    [InlineData(StatusCode.Unavailable, "etcdserver: rpc not supported for learner")]
    [InlineData(StatusCode.FailedPrecondition, "etcdserver: not leader")]
    [InlineData(StatusCode.Unavailable, "etcdserver: no leader")]
    [InlineData(StatusCode.Unavailable, "etcdserver: leader changed")]
    [InlineData(StatusCode.FailedPrecondition, "etcdserver: not capable")]
    [InlineData(StatusCode.Unavailable, "etcdserver: server stopped")]
    [InlineData(StatusCode.Unavailable, "etcdserver: request timed out, waiting for the applied index took too long")]
    [InlineData(StatusCode.Unavailable, "etcdserver: unhealthy cluster")]
    [InlineData(StatusCode.ResourceExhausted, "etcdserver: too many requests")]
    [InlineData(StatusCode.Unavailable, "Error connecting to subchannel.")]
    [InlineData(StatusCode.DeadlineExceeded, "")]
    public void Member_errors_are_retried_on_the_next_endpoint(StatusCode code, string words) =>
        Assert.True(EtcdFaults.IsTransient(Error(code, words)));

    [Theory]
    [InlineData(StatusCode.PermissionDenied, "etcdserver: permission denied", EtcdFault.Permission)]
    [InlineData(
        StatusCode.InvalidArgument,
        "etcdserver: authentication failed, invalid user ID or password",
        EtcdFault.Credentials
    )]
    [InlineData(StatusCode.FailedPrecondition, "etcdserver: authentication is not enabled", EtcdFault.Credentials)]
    [InlineData(StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded", EtcdFault.NoSpace)]
    [InlineData(StatusCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted", EtcdFault.Compacted)]
    [InlineData(StatusCode.InvalidArgument, "etcdserver: request is too large", EtcdFault.TooLarge)]
    [InlineData(StatusCode.DataLoss, "etcdserver: corrupt cluster", EtcdFault.Damaged)]
    [InlineData(StatusCode.InvalidArgument, "etcdserver: duplicate key given in txn request", EtcdFault.Refused)]
    public void Request_errors_are_not_retried(StatusCode code, string words, EtcdFault fault)
    {
        Assert.False(EtcdFaults.IsTransient(Error(code, words)));
        Assert.False(EtcdFaults.IsStaleToken(Error(code, words)));
        Assert.Equal(fault, EtcdFaults.Classify(Error(code, words)));
    }

    [Theory]
    [InlineData(StatusCode.Unauthenticated, "etcdserver: invalid auth token")]
    [InlineData(StatusCode.InvalidArgument, "etcdserver: revision of auth store is old")]
    public void Token_errors_trigger_reauthentication(StatusCode code, string words) =>
        Assert.True(EtcdFaults.IsStaleToken(Error(code, words)));

    private static RpcException Error(StatusCode code, string words) => new(new Status(code, words));
}
