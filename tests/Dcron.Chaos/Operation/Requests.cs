using System.Net;

namespace Dcron.Chaos.Operation;

/// <summary>Sends client requests, and records each with its response.</summary>
internal sealed class Requests(ApiClient api, EventLog log)
{
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromMinutes(3);

    private readonly List<ClientCall> calls = [];

    public IReadOnlyList<ClientCall> Calls
    {
        get
        {
            lock (calls)
                return [.. calls];
        }
    }

    /// <summary>Retries until there is a definite response. <c>AtOnce</c> is false after a retry, when an earlier
    /// request may still take effect.</summary>
    /// <exception cref="ChaosException">No definite response arrived in time, or the request is invalid.</exception>
    public async Task<(ClientCall Call, bool AtOnce)> SendWithRetryAsync(ClientRequest request, CancellationToken stop)
    {
        var asked = 0;
        ClientCall? last = null;
        var done = await Wait.TryUntilAsync(
            RetryTimeout,
            async () =>
            {
                asked++;
                last = await SendOnceAsync(request, stop);
                // A 404 for a job that should exist is left for the checker to report.
                return last.Acknowledged || last.Refused || last.Response.StartsWith("404", StringComparison.Ordinal);
            },
            stop
        );
        return done
            ? (last!, asked == 1)
            : throw new ChaosException(
                $"{request.Kind} of {request.Job} was not acknowledged in {RetryTimeout.TotalMinutes} minutes: {last?.Response}"
            );
    }

    public async Task<ClientCall> SendOnceAsync(ClientRequest request, CancellationToken stop)
    {
        var sent = TimeProvider.System.GetUtcNow();
        try
        {
            var (status, body) = await api.TrySendAsync(
                request.Method,
                request.Path,
                request.Document,
                stop,
                request.Key
            );
            var call = RecordCall(request.ToCall(sent, status, body));
            // A rejected document is a bug in the workload, so retrying would not help.
            return status == HttpStatusCode.BadRequest
                ? throw new ChaosException($"{request.Kind} of {request.Job} was refused: {body}")
                : call;
        }
        catch (OperationCanceledException)
        {
            // A cancelled request may still take effect.
            RecordCall(request.ToCall(sent, ApiClient.NoResponse, "nobody waited for the answer"));
            throw;
        }
    }

    private ClientCall RecordCall(ClientCall call)
    {
        lock (calls)
            calls.Add(call);
        log.Write(call.ToString());
        return call;
    }
}
