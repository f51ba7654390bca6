using Grpc.Core;

namespace Dcron.Connectors.Protobuf;

/// <summary>Calls methods with bytes. On the wire every gRPC call is a stream in both directions, so one way serves for all four shapes.</summary>
internal sealed class RawCalls(CallInvoker invoker, CallOptions options)
{
    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(bytes => bytes, bytes => bytes);

    /// <returns>The status that the server gave. One that the library makes up for a broken connection is thrown, so no job can expect it.</returns>
    public async Task<Status> CallAsync(string service, string method, IReadOnlyList<byte[]> requests, Action<byte[]> answered)
    {
        using var call = invoker.AsyncDuplexStreamingCall(new Method<byte[], byte[]>(MethodType.DuplexStreaming, service, method, Bytes, Bytes), null, options);
        _ = WriteAsync(call.RequestStream, requests);
        try
        {
            while (await call.ResponseStream.MoveNext(options.CancellationToken)) answered(call.ResponseStream.Current);
            return Status.DefaultSuccess;
        }
        catch (RpcException fault) when (fault.Status.DebugException is null && !options.CancellationToken.IsCancellationRequested)
        {
            return fault.Status;
        }
    }

    private async Task WriteAsync(IClientStreamWriter<byte[]> stream, IReadOnlyList<byte[]> requests)
    {
        try
        {
            foreach (var request in requests) await stream.WriteAsync(request, options.CancellationToken);
            await stream.CompleteAsync();
        }
        catch (Exception fault) when (fault is RpcException or InvalidOperationException or OperationCanceledException or IOException)
        {
            // The call has ended before all was written; the reader learns how.
        }
    }
}
