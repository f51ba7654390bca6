using Grpc.Core;

namespace Akka.Persistence.Etcd.Client;

/// <summary>Sends requests on calls that stream both ways.</summary>
internal static class EtcdStreams
{
    /// <summary>Sends one request. gRPC tells of a break while it reads by an <see cref="RpcException"/>, but not while it writes; here it is always one.</summary>
    /// <exception cref="RpcException">The call has ended; with the status that it ended with, where it has one.</exception>
    public static async Task SendAsync<TRequest, TResponse>(this AsyncDuplexStreamingCall<TRequest, TResponse> call, TRequest request, CancellationToken stop)
    {
        try
        {
            await call.RequestStream.WriteAsync(request, stop);
        }
        catch (Exception e) when (EtcdFaults.IsBreak(e))
        {
            await EndAsync(call.ResponseStream, stop);
            throw new RpcException(new Status(StatusCode.Unavailable, "the connection was lost while sending a request", e));
        }
    }

    // Throws the status of a call that etcd refused: that is why the request could not be sent.
    private static async Task EndAsync<T>(IAsyncStreamReader<T> responses, CancellationToken stop)
    {
        try
        {
            while (await responses.MoveNext(stop))
            {
                // An answer to nothing is of no interest.
            }
        }
        catch (Exception e) when (EtcdFaults.IsBreak(e))
        {
            // It has no status.
        }
    }
}
