using Akka.Event;
using Akka.Persistence.Etcd.Client;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Mvccpb;

namespace Akka.Persistence.Etcd.Query;

/// <summary>A notification from <see cref="KeyWatch.NextAsync"/>.</summary>
/// <param name="Puts">The written keys, in revision order.</param>
internal readonly record struct WatchNotification(WatchNotification.Kind Type, IReadOnlyList<KeyValue> Puts)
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
/// <param name="from">The first revision to watch, or 0 to start at the latest on every connection.</param>
internal sealed class KeyWatch(
    EtcdConnection connection,
    string what,
    ByteString key,
    ByteString end,
    long from,
    ILoggingAdapter log,
    TimeProvider clock
) : IDisposable
{
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(2);

    private static readonly WatchCreateRequest.Types.FilterType[] OnlyPuts =
    [
        WatchCreateRequest.Types.FilterType.Nodelete,
    ];

    private long nextRevision = from;
    private AsyncDuplexStreamingCall<WatchRequest, WatchResponse>? call;
    private EtcdEndpoint endpoint = connection.Current;
    private Metadata? token;
    private TimeSpan backoff = InitialBackoff;
    private bool isInterrupted;
    private bool isTokenNew;

    /// <summary>Waits for the next notification.</summary>
    /// <exception cref="EtcdException">A permanent TLS, credential or permission failure. Other failures are retried
    /// indefinitely.</exception>
    public async Task<WatchNotification> NextAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                call ??= await OpenAsync(stop);
                if (!await call.ResponseStream.MoveNext(stop))
                    throw new RpcException(new Status(StatusCode.Unavailable, "the stream ended"));
                if (HandleResponse(call.ResponseStream.Current) is { } news)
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
        call?.Dispose();
        call = null;
    }

    private async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> OpenAsync(CancellationToken stop)
    {
        endpoint = connection.Current;
        var options = await connection.StreamOptionsAsync(endpoint, stop);
        token = options.Headers;

        // Makes a member that has no leader end the stream, so a partition cannot stall the watch.
        var headers = new Metadata { { "hasleader", "true" } };
        foreach (var header in token ?? [])
            headers.Add(header);
        var opened = endpoint.Watch.Watch(options.WithHeaders(headers));
        try
        {
            var create = new WatchCreateRequest
            {
                Key = key,
                RangeEnd = end,
                StartRevision = nextRevision,
                ProgressNotify = true,
            };
            create.Filters.Add(OnlyPuts);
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
        LogRecovery();
        backoff = InitialBackoff;
        isInterrupted = false;
        isTokenNew = false;
        if (response.Created)
            return new WatchNotification(WatchNotification.Kind.Opened, []);

        // An empty response reports progress. Track it to avoid resuming at a compacted revision.
        if (nextRevision > 0)
            nextRevision =
                (response.Events.Count > 0 ? response.Events[^1].Kv.ModRevision : response.Header.Revision) + 1;
        if (response.Events.Count == 0)
            return null;
        return new WatchNotification(WatchNotification.Kind.Changed, [.. response.Events.Select(e => e.Kv)]);
    }

    private void LogRecovery()
    {
        if (isInterrupted)
            log.Info("{0} resumed on etcd at {1}", what, endpoint);
    }

    private async Task HandleFailureAsync(RpcException e, CancellationToken stop)
    {
        Dispose();
        if (EtcdFaults.Classify(e) == EtcdFault.Tls)
            throw connection.Describe(what, endpoint, e);
        if (EtcdFaults.Classify(e) is EtcdFault.Credentials or EtcdFault.Permission)
        {
            // etcd also reports an expired token to a watch as a permission error.
            if (isTokenNew)
                throw connection.Describe(what, endpoint, e);
            connection.ForgetToken(token);
            isTokenNew = true;
        }

        connection.Suspect(endpoint);
        if (!isInterrupted)
            log.Warning(
                "{0} will be retried until it succeeds. {1}",
                what,
                connection.Describe(what, endpoint, e).Message
            );
        isInterrupted = true;
        EtcdMetrics.WatchBreaks.Add(1);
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
