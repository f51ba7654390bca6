using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;
using Grpc.Core;

namespace Akka.Persistence.Etcd.Client;

/// <summary>Calls etcd and fails over between endpoints, with one deadline for all attempts. Requests must be
/// idempotent, because an attempt whose response was lost may have been applied.</summary>
public sealed class EtcdConnection : IDisposable
{
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMilliseconds(500);

    private readonly EtcdSettings settings;
    private readonly TimeProvider time;
    private readonly EndpointList endpoints;
    private readonly AuthTokenCache tokenCache;
    private EtcdEndpoint currentEndpoint;

    /// <summary>Creates the client. The first call opens the connection.</summary>
    public EtcdConnection(EtcdSettings settings, TimeProvider time)
    {
        this.settings = settings;
        this.time = time;
        endpoints = new EndpointList(settings);
        tokenCache = new AuthTokenCache(settings);
        // All Akka nodes have the same endpoint list, so start at a random endpoint to spread the load.
        currentEndpoint = Random.Shared.GetItems(endpoints.Current, 1)[0];
    }

    /// <summary>The endpoint that calls go to now.</summary>
    public EtcdEndpoint Current
    {
        get
        {
            if (Volatile.Read(ref currentEndpoint) is var last && Array.IndexOf(endpoints.Current, last) < 0)
                Suspect(last);
            return Volatile.Read(ref currentEndpoint);
        }
    }

    /// <summary>All endpoints, in the order of the settings.</summary>
    public IReadOnlyList<EtcdEndpoint> Endpoints => endpoints.Current;

    /// <summary>Runs a transaction, with the retries of <see cref="CallAsync"/>.</summary>
    /// <exception cref="EtcdException">All attempts failed, or etcd refused the call.</exception>
    public Task<TxnResponse> TxnAsync(string what, TxnRequest request, CancellationToken stop = default) =>
        CallAsync(what, (e, o) => e.Kv.TxnAsync(request, o), stop);

    /// <summary>Reads a range, with the retries of <see cref="CallAsync"/>.</summary>
    /// <exception cref="EtcdException">All attempts failed, or etcd refused the call.</exception>
    public Task<RangeResponse> RangeAsync(string what, RangeRequest request, CancellationToken stop = default) =>
        CallAsync(what, (e, o) => e.Kv.RangeAsync(request, o), stop);

    /// <summary>Lazily reads all keys with a prefix. Each page may have a later revision.</summary>
    internal async IAsyncEnumerable<RangeResponse> ReadPagesAsync(
        string what,
        ByteString prefix,
        int pageSize,
        bool keysOnly,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var request = new RangeRequest
        {
            Key = prefix,
            RangeEnd = EtcdKeys.GetPrefixRangeEnd(prefix),
            Limit = pageSize,
            KeysOnly = keysOnly,
        };
        while (true)
        {
            var page = await RangeAsync(what, request, stop);
            yield return page;
            if (!page.More)
                yield break;
            request.Key = EtcdKeys.GetNextKey(page.Kvs[^1].Key);
        }
    }

    /// <summary>Runs a call, retrying across endpoints until the deadline.</summary>
    /// <param name="what">Names the call in error messages, as in "Replay of 'id'".</param>
    /// <param name="start">Starts the call at an endpoint. May run several times.</param>
    /// <param name="stop">Cancels the call.</param>
    /// <exception cref="EtcdException">All attempts failed, or etcd refused the call.</exception>
    public async Task<T> CallAsync<T>(
        string what,
        Func<EtcdEndpoint, CallOptions, AsyncUnaryCall<T>> start,
        CancellationToken stop = default
    )
    {
        var began = time.GetTimestamp();
        var refusedTokens = 0;
        RpcException? previousError = null;
        for (var attempt = 1; ; attempt++)
        {
            var endpoint = Current;
            var left = settings.Deadline - time.GetElapsedTime(began);
            var isCutShort = left < settings.AttemptTimeout;
            Metadata? headers = null;
            try
            {
                var until = GetDeadline(isCutShort ? left : settings.AttemptTimeout);
                headers = await tokenCache.GetHeadersAsync(endpoint, until, stop);
                using var call = start(endpoint, new CallOptions(headers, until, stop));
                return await call.ResponseAsync;
            }
            catch (RpcException e) when (!stop.IsCancellationRequested)
            {
                var isStaleToken = settings.HasCredentials && headers is not null && EtcdFaults.IsStaleToken(e);
                if (isStaleToken)
                    tokenCache.Invalidate(headers);
                else if (EtcdFaults.IsTransient(e))
                    Suspect(endpoint);
                else
                    throw Describe(what, endpoint, e);

                // Tokens expire in normal operation, so retry immediately the first time that etcd rejects the token.
                var pause = isStaleToken && refusedTokens++ == 0 ? TimeSpan.Zero : GetBackoff(attempt);
                if (time.GetElapsedTime(began) + pause >= settings.Deadline)
                {
                    // If the overall deadline caused this timeout, the previous error is more useful.
                    var hitDeadline = isCutShort && EtcdFaults.Classify(e) == EtcdFault.TimedOut;
                    var reported = hitDeadline ? previousError ?? e : e;
                    var fault = EtcdFaults.Classify(reported);
                    throw EtcdFaults.CreateException(fault, what, DescribeAttempts(attempt), reported, settings);
                }

                previousError = e;
                if (pause > TimeSpan.Zero)
                    await Task.Delay(pause, time, stop);
            }
        }
    }

    /// <summary>Calls one endpoint without failover, and returns the response or the failure within the
    /// timeout.</summary>
    internal async Task<(T? Answer, EtcdException? Failure)> TryCallEndpointAsync<T>(
        string what,
        EtcdEndpoint endpoint,
        TimeSpan timeout,
        Func<EtcdEndpoint, CallOptions, AsyncUnaryCall<T>> start,
        CancellationToken stop
    )
        where T : class
    {
        var until = GetDeadline(timeout);
        for (var isRepeated = false; ; isRepeated = true)
        {
            Metadata? headers = null;
            try
            {
                headers = await tokenCache.GetHeadersAsync(endpoint, until, stop);
                using var call = start(endpoint, new CallOptions(headers, until, stop));
                return (await call.ResponseAsync, null);
            }
            catch (RpcException e)
                when (!isRepeated && headers is not null && settings.HasCredentials && EtcdFaults.IsStaleToken(e))
            {
                tokenCache.Invalidate(headers);
            }
            catch (RpcException e)
            {
                return (null, Describe(what, endpoint, e));
            }
            catch (EtcdException e)
            {
                return (null, e);
            }
            catch (OperationCanceledException e)
            {
                return (null, new EtcdException(EtcdFault.TimedOut, $"{what} was cancelled.", e));
            }
        }
    }

    /// <summary>Calls all endpoints concurrently and returns the first successful response.</summary>
    internal async Task<(T? Answer, EtcdException? Failure)> TryCallAnyEndpointAsync<T>(
        string what,
        TimeSpan timeout,
        Func<EtcdEndpoint, CallOptions, AsyncUnaryCall<T>> start,
        CancellationToken stop
    )
        where T : class
    {
        using var answered = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var asked = Endpoints.Select(e => TryCallEndpointAsync(what, e, timeout, start, answered.Token)).ToList();
        EtcdException? failure = null;
        while (asked.Count > 0)
        {
            var first = await Task.WhenAny(asked);
            asked.Remove(first);
            var result = await first;
            if (result.Answer is not null)
            {
                await answered.CancelAsync();
                return result;
            }

            // Prefer an error from a reachable member. Unreachable members are reported separately.
            if (failure is null || failure.Fault is EtcdFault.Unavailable or EtcdFault.TimedOut)
                failure = result.Failure;
        }

        stop.ThrowIfCancellationRequested();
        return (null, failure);
    }

    /// <summary>Returns the call options for a watch or keep-alive stream: the token, and no deadline.</summary>
    public async Task<CallOptions> StreamOptionsAsync(EtcdEndpoint endpoint, CancellationToken stop) =>
        new(
            await tokenCache.GetHeadersAsync(endpoint, GetDeadline(settings.AttemptTimeout), stop),
            cancellationToken: stop
        );

    /// <summary>Marks an endpoint as failed, so that the next call uses another.</summary>
    public void Suspect(EtcdEndpoint endpoint)
    {
        var present = endpoints.Current;
        var next = present[(Array.IndexOf(present, endpoint) + 1) % present.Length];
        Interlocked.CompareExchange(ref currentEndpoint, next, endpoint);
    }

    /// <summary>Discards a token that etcd rejected, so that the next call authenticates again.</summary>
    public void ForgetToken() => tokenCache.Invalidate();

    /// <summary>Discards a rejected token, unless another call has already renewed it.</summary>
    /// <param name="refused">The headers of the call that was refused.</param>
    internal void ForgetToken(Metadata? refused) => tokenCache.Invalidate(refused);

    /// <summary>Converts a stream failure to the exception that a failed call would throw.</summary>
    public EtcdException Describe(string what, EtcdEndpoint endpoint, RpcException e) =>
        EtcdFaults.CreateException(EtcdFaults.Classify(e), what, endpoint.ToString(), e, settings);

    /// <summary>Closes the connections to all endpoints.</summary>
    public void Dispose() => endpoints.Dispose();

    // Returns no delay until every endpoint has been tried. After each pass over all endpoints, the delay grows
    // exponentially.
    private TimeSpan GetBackoff(int attempt)
    {
        if (attempt % Endpoints.Count != 0)
            return TimeSpan.Zero;
        var pause = InitialBackoff * Math.Pow(2, Math.Min(10, attempt / Endpoints.Count - 1));
        return pause < MaxBackoff ? pause : MaxBackoff;
    }

    private string DescribeAttempts(int attempts) =>
        $"{string.Join(", ", Endpoints.Take(attempts).Select(e => e.ToString()))} ({attempts} {(attempts == 1 ? "attempt" : "attempts")})";

    private DateTime GetDeadline(TimeSpan timeout) => (time.GetUtcNow() + timeout).UtcDateTime;
}
