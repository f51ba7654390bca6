using Akka.Event;
using Akka.Persistence.Etcd.Client;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Mvccpb;

namespace Akka.Persistence.Etcd.Query;

/// <summary>A notification from <see cref="KeyWatch.ReadNextNotificationAsync"/>.</summary>
/// <param name="WrittenKeys">The written keys, in revision order.</param>
internal readonly record struct WatchNotification(WatchNotification.Kind Type, IReadOnlyList<KeyValue> WrittenKeys)
{
    internal enum Kind
    {
        /// <summary>The watch was opened or reopened. Every change from now on is reported.</summary>
        Opened,

        /// <summary>Keys were put.</summary>
        Changed,

        /// <summary>The next revision was compacted. Read the current state and start a new watch.</summary>
        Compacted,
    }
}

/// <summary>
/// Watches a key range for puts. After an interruption, it resumes on another member from the next unseen revision. It
/// reads only on demand, so a slow consumer causes backpressure instead of buffering.
/// </summary>
/// <param name="startRevision">The first revision to watch, or 0 to start at the latest on every connection.</param>
internal sealed class KeyWatch(
    EtcdConnection connection,
    string operationName,
    ByteString rangeStart,
    ByteString rangeEnd,
    long startRevision,
    ILoggingAdapter log,
    TimeProvider clock
) : IDisposable
{
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(2);

    private long nextRevision = startRevision;
    private AsyncDuplexStreamingCall<WatchRequest, WatchResponse>? watchStream;
    private EtcdEndpoint endpoint = connection.Current;
    private Metadata? authHeaders;
    private TimeSpan backoff = InitialBackoff;
    private bool isInterrupted;
    private bool hasRetriedWithNewToken;

    /// <summary>Waits for the next notification.</summary>
    /// <exception cref="EtcdException">A permanent TLS, credential or permission failure. Other failures are retried
    /// indefinitely.</exception>
    public async Task<WatchNotification> ReadNextNotificationAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                watchStream ??= await OpenAsync(stop);
                if (!await watchStream.ResponseStream.MoveNext(stop))
                    throw new RpcException(new Status(StatusCode.Unavailable, "the stream ended"));
                if (HandleResponse(watchStream.ResponseStream.Current) is { } news)
                    return news;
            }
            catch (RpcException e)
            {
                stop.ThrowIfCancellationRequested();
                await HandleFailureAsync(e, stop);
            }
        }
    }

    public void Dispose()
    {
        watchStream?.Dispose();
        watchStream = null;
    }

    private async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> OpenAsync(CancellationToken stop)
    {
        endpoint = connection.Current;
        var options = await connection.StreamOptionsAsync(endpoint, stop);
        authHeaders = options.Headers;

        // Makes a member that has no leader end the stream, so a partition cannot stall the watch.
        var headers = new Metadata { { "hasleader", "true" } };
        foreach (var header in authHeaders ?? [])
            headers.Add(header);
        var opened = endpoint.Watch.Watch(options.WithHeaders(headers));
        try
        {
            var create = new WatchCreateRequest
            {
                Key = rangeStart,
                RangeEnd = rangeEnd,
                StartRevision = nextRevision,
                ProgressNotify = true,
            };
            create.Filters.Add(WatchCreateRequest.Types.FilterType.Nodelete);
            await opened.SendAsync(new WatchRequest { CreateRequest = create }, stop);
            return opened;
        }
        catch
        {
            opened.Dispose();
            throw;
        }
    }

    private WatchNotification? HandleResponse(WatchResponse response)
    {
        if (response.CompactRevision > 0)
            return new WatchNotification(WatchNotification.Kind.Compacted, []);
        if (response.Canceled)
            throw new RpcException(new Status(GetStatusCode(response.CancelReason), response.CancelReason));
        if (isInterrupted)
            log.Info("{0} resumed on etcd at {1}", operationName, endpoint);
        backoff = InitialBackoff;
        isInterrupted = false;
        hasRetriedWithNewToken = false;
        if (response.Created)
            return new WatchNotification(WatchNotification.Kind.Opened, []);

        // A response without events is a progress notification. Advance the revision for those too, so that the watch
        // does not resume at a compacted revision.
        if (nextRevision > 0)
            nextRevision =
                (response.Events.Count > 0 ? response.Events[^1].Kv.ModRevision : response.Header.Revision) + 1;
        if (response.Events.Count == 0)
            return null;
        return new WatchNotification(WatchNotification.Kind.Changed, [.. response.Events.Select(e => e.Kv)]);
    }

    private async Task HandleFailureAsync(RpcException e, CancellationToken stop)
    {
        Dispose();
        if (EtcdFaults.Classify(e) == EtcdFault.Tls)
            throw connection.Describe(operationName, endpoint, e);
        if (EtcdFaults.Classify(e) is EtcdFault.Credentials or EtcdFault.Permission)
        {
            // On a watch, etcd reports an expired token as a permission error. The failure is therefore permanent only
            // if a new token is rejected too.
            if (hasRetriedWithNewToken)
                throw connection.Describe(operationName, endpoint, e);
            connection.ForgetToken(authHeaders);
            hasRetriedWithNewToken = true;
        }

        connection.Suspect(endpoint);
        if (!isInterrupted)
            log.Warning(
                "{0} will be retried until it succeeds. {1}",
                operationName,
                connection.Describe(operationName, endpoint, e).Message
            );
        isInterrupted = true;
        EtcdMetrics.WatchInterruptions.Add(1);
        await Task.Delay(backoff, clock, stop);
        backoff = backoff * 2 < MaxBackoff ? backoff * 2 : MaxBackoff;
    }

    private static StatusCode GetStatusCode(string reason)
    {
        if (reason.Contains("permission denied", StringComparison.Ordinal))
            return StatusCode.PermissionDenied;
        if (reason.Contains("auth", StringComparison.Ordinal))
            return StatusCode.Unauthenticated;
        return StatusCode.Unavailable;
    }
}
