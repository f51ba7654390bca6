using Grpc.Core;

namespace Dcron.Connectors.Protobuf;

/// <summary>Calls gRPC methods with raw bytes. On the wire every call is a bidirectional stream, so this covers all
/// four method types.</summary>
internal sealed class RawGrpcClient(CallInvoker invoker, CallOptions options)
{
    private static readonly Marshaller<byte[]> RawBytes = Marshallers.Create(bytes => bytes, bytes => bytes);

    /// <returns>The server's status. A status that the library generates for a broken connection is thrown instead, so
    /// it cannot match a job's expected status.</returns>
    public async Task<Status> CallAsync(
        string service,
        string method,
        IReadOnlyList<byte[]> requests,
        Action<byte[]> onResponse
    )
    {
        var duplex = new Method<byte[], byte[]>(MethodType.DuplexStreaming, service, method, RawBytes, RawBytes);
        using var call = invoker.AsyncDuplexStreamingCall(duplex, null, options);
        _ = WriteRequestsAsync(call.RequestStream, requests);
        try
        {
            while (await call.ResponseStream.MoveNext(options.CancellationToken))
                onResponse(call.ResponseStream.Current);
            return Status.DefaultSuccess;
        }
        catch (RpcException fault)
            when (fault.Status.DebugException is null && !options.CancellationToken.IsCancellationRequested)
        {
            return fault.Status;
        }
    }

    private async Task WriteRequestsAsync(IClientStreamWriter<byte[]> stream, IReadOnlyList<byte[]> requests)
    {
        try
        {
            foreach (var request in requests)
                await stream.WriteAsync(request, options.CancellationToken);
            await stream.CompleteAsync();
        }
        catch (Exception fault)
            when (fault is RpcException or InvalidOperationException or OperationCanceledException or IOException)
        {
            // The call ended before all requests were written. The response reader reports why.
        }
    }
}
