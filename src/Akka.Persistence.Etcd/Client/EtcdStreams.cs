using Grpc.Core;

namespace Akka.Persistence.Etcd.Client;

/// <summary>Sends requests on bidirectional streams.</summary>
internal static class EtcdStreams
{
    /// <summary>Sends one request. A lost connection always causes an <see cref="RpcException"/>, which gRPC guarantees
    /// only for reads.</summary>
    /// <exception cref="RpcException">The call has ended. The exception carries its final status, if any.</exception>
    public static async Task SendAsync<TRequest, TResponse>(
        this AsyncDuplexStreamingCall<TRequest, TResponse> call,
        TRequest request,
        CancellationToken stop
    )
    {
        try
        {
            await call.RequestStream.WriteAsync(request, stop);
        }
        catch (Exception e) when (EtcdFaults.IsConnectionLost(e))
        {
            await DrainResponsesAsync(call.ResponseStream, stop);
            var status = new Status(StatusCode.Unavailable, "the connection was lost while sending a request", e);
            throw new RpcException(status);
        }
    }

    // If etcd rejected the call, throws etcd's status, which explains the failed write.
    private static async Task DrainResponsesAsync<T>(IAsyncStreamReader<T> responses, CancellationToken stop)
    {
        try
        {
            while (await responses.MoveNext(stop))
            {
                // Discard the remaining responses.
            }
        }
        catch (Exception e) when (EtcdFaults.IsConnectionLost(e))
        {
            // The call ended without a status.
        }
    }
}
