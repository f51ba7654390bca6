using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Api;

/// <summary>The HTTP API of a node. Every call ends in an answer or in a <see cref="Failure"/> that says what to do.</summary>
internal sealed class ApiConnection : IDisposable
{
    /// <summary>Requests at a time when there are many; more than this only makes them wait on the server.</summary>
    public const int Parallelism = 32;

    private const int LargestPage = 1000;
    private const string JsonType = "application/json";

    private readonly HttpClient http;
    private readonly TimeSpan timeout;
    private readonly EndpointFailover endpoints;

    public ApiConnection(Uri endpoint, TimeSpan timeout) : this([new ApiEndpoint(endpoint)], timeout)
    {
    }

    /// <param name="endpoints">Addresses of one cluster, in the order in which they are tried.</param>
    public ApiConnection(IReadOnlyList<ApiEndpoint> endpoints, TimeSpan timeout)
    {
        (this.endpoints, this.timeout) = (new EndpointFailover(endpoints, timeout), timeout);
        http = new HttpClient(this.endpoints) { BaseAddress = EndpointFailover.Placeholder, Timeout = Timeout.InfiniteTimeSpan };
        http.DefaultRequestHeaders.UserAgent.ParseAdd("dcron");
    }

    /// <summary>The address that it talks to, for messages.</summary>
    public string Endpoint => endpoints.Current.Shown;

    public Task<JsonElement> GetAsync(string path, CancellationToken cancel) => SendAsync(HttpMethod.Get, path, null, cancel);

    /// <param name="path">Below the endpoint, such as <c>api/jobs/backup</c>, escaped.</param>
    /// <param name="body">JSON, or what its type says; null: none.</param>
    /// <exception cref="Failure">The server refused, could not be reached, or is no Dcron.</exception>
    public Task<JsonElement> SendAsync(
        HttpMethod method, string path, string? body, CancellationToken cancel, (string Name, string Value)? header = null, string bodyType = JsonType) =>
        CallAsync(Request(method, path, body, bodyType, header), async response => Read(response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancel)), cancel);

    /// <summary>The health of the node, which it answers with an error's status where something is wrong.</summary>
    public Task<JsonElement> GetHealthAsync(CancellationToken cancel) => CallAsync(
        new HttpRequestMessage(HttpMethod.Get, "health/ready"),
        async response => Parse(await response.Content.ReadAsByteArrayAsync(cancel)) is { } health && health.Member("checks") is not null
            ? health
            : throw Failure.Unreachable($"{Endpoint} answered, but not as a Dcron node does."),
        cancel);

    /// <summary>A thing with the tag by which <c>If-Match</c> knows it.</summary>
    public Task<(JsonElement Thing, string Tag)> GetTaggedAsync(string path, CancellationToken cancel) => CallAsync(
        new HttpRequestMessage(HttpMethod.Get, path),
        async response => (Read(response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancel)), response.Headers.ETag?.ToString() ?? ""),
        cancel);

    /// <summary>Posts what the server answers when it is done: it is waited for as long as the connection holds.</summary>
    public Task<JsonElement> SendLongAsync(string path, string? body, CancellationToken cancel) =>
        SendLongAsync(Request(HttpMethod.Post, path, body, JsonType, header: null), cancel);

    /// <summary>The same, with a body that may take long to send.</summary>
    public Task<JsonElement> SendLongAsync(string path, HttpContent body, CancellationToken cancel) =>
        SendLongAsync(new HttpRequestMessage(HttpMethod.Post, path) { Content = body }, cancel);

    private Task<JsonElement> SendLongAsync(HttpRequestMessage request, CancellationToken cancel) => CallAsync(
        request,
        async response => Read(response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancel)),
        cancel,
        within: Timeout.InfiniteTimeSpan);

    /// <summary>An answer that has begun and goes on; the caller reads and disposes it.</summary>
    /// <exception cref="Failure">The server refused, or could not be reached.</exception>
    /// <param name="body">JSON to post; null: the answer is got.</param>
    public Task<HttpResponseMessage> OpenAsync(string path, CancellationToken cancel, string? body = null) =>
        OpenAsync(Request(body is null ? HttpMethod.Get : HttpMethod.Post, path, body, JsonType, header: null), cancel);

    /// <summary>A stream of server-sent events, likewise.</summary>
    /// <param name="after">The id of the last one that the caller has seen; empty: from the beginning.</param>
    public Task<HttpResponseMessage> OpenEventsAsync(string path, string after, CancellationToken cancel)
    {
        var request = Request(HttpMethod.Get, path, body: null, JsonType, after.Length == 0 ? null : ("Last-Event-ID", after));
        request.Headers.Accept.ParseAdd("text/event-stream");
        return OpenAsync(request, cancel);
    }

    private Task<HttpResponseMessage> OpenAsync(HttpRequestMessage request, CancellationToken cancel) => CallAsync(
        request,
        async response =>
        {
            if (response.IsSuccessStatusCode) return response;
            using (response) Read(response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancel));
            throw Failure.Unreachable($"{Endpoint} did not answer as a Dcron node does.");
        },
        cancel,
        HttpCompletionOption.ResponseHeadersRead);

    /// <summary>Posts to Dkron's API, whose refusals are plain text.</summary>
    /// <exception cref="Failure">The server could not be reached, or has no scheduler.</exception>
    public Task<PlainAnswer> PostPlainAsync(string path, string body, CancellationToken cancel) => CallAsync(
        Request(HttpMethod.Post, path, body, JsonType, header: null),
        async response => IsAway((int)response.StatusCode)
            ? throw Failure.Unreachable($"{Endpoint} has no scheduler just now, or does not answer the proxy before it ({(int)response.StatusCode}). Try again in some seconds.")
            : new PlainAnswer(
                (int)response.StatusCode,
                await response.Content.ReadAsStringAsync(cancel),
                response.Headers.TryGetValues("X-Dcron-Note", out var notes) ? [.. notes] : []),
        cancel);

    private static HttpRequestMessage Request(HttpMethod method, string path, string? body, string bodyType, (string Name, string Value)? header)
    {
        var request = new HttpRequestMessage(method, path);
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, bodyType);
        if (header is { } added) request.Headers.TryAddWithoutValidation(added.Name, added.Value);
        return request;
    }

    private async Task<T> CallAsync<T>(
        HttpRequestMessage request, Func<HttpResponseMessage, Task<T>> read, CancellationToken cancel,
        HttpCompletionOption until = HttpCompletionOption.ResponseContentRead, TimeSpan? within = null)
    {
        using var disposed = request;
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        patience.CancelAfter(within ?? timeout);
        try
        {
            var response = await http.SendAsync(request, until, patience.Token);
            if (until == HttpCompletionOption.ResponseHeadersRead) return await read(response);
            using (response) return await read(response);
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.SecureConnectionError && endpoints.Current.Trust?.Refusal is { } refusal)
        {
            throw Failure.Unreachable($"{Endpoint} is not trusted, and nothing was sent to it: {refusal}.{AlsoTried(e)}");
        }
        catch (HttpRequestException e)
        {
            throw Failure.Unreachable(
                $"{Endpoint} cannot be reached: {Why(e)}.{AlsoTried(e)} Is dcrond running there? --endpoint or DCRON_ENDPOINT names another address.");
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw Failure.Unreachable($"{Endpoint} did not answer within {timeout.TotalSeconds:0.###} s; whether the request was carried out is not known. --timeout waits longer.");
        }
    }

    /// <summary>The items of a list, page after page.</summary>
    /// <param name="most">Stop after this many; null: all of them.</param>
    /// <param name="wanted">Items that are not are left out, and not counted.</param>
    /// <param name="paged">False: the list comes whole, and takes no parameters.</param>
    public async IAsyncEnumerable<JsonElement> ListAsync(
        string path, int? most, [EnumeratorCancellation] CancellationToken cancel, Func<JsonElement, bool>? wanted = null, bool paged = true)
    {
        var left = most ?? int.MaxValue;
        string? cursor = null;
        while (left > 0)
        {
            var at = !paged ? path : $"{path}{(path.Contains('?') ? '&' : '?')}limit={Math.Min(left, LargestPage)}" + (cursor is null ? "" : "&cursor=" + Uri.EscapeDataString(cursor));
            var page = await GetAsync(at, cancel);
            foreach (var item in page.Items("items"))
            {
                if (wanted?.Invoke(item) == false) continue;
                yield return item;
                if (--left == 0) yield break;
            }

            var next = page.Text("next");
            if (next.Length == 0 || next == cursor) yield break;
            cursor = next;
        }
    }

    public void Dispose() => http.Dispose();

    private JsonElement Read(HttpStatusCode status, byte[] bytes)
    {
        var json = Parse(bytes);
        if ((int)status is >= 200 and <= 299)
            return json ?? throw Failure.Unreachable($"{Endpoint} answered something other than JSON; it does not seem to be a Dcron node.");
        if ((int)status < 400) throw Failure.Unreachable($"{Endpoint} answered with a redirection ({(int)status}); it does not seem to be a Dcron node.");
        throw Refusal((int)status, json ?? default);
    }

    private Failure Refusal(int status, JsonElement problem)
    {
        var details = new List<string>();
        if (problem.Member("errors") is { ValueKind: JsonValueKind.Object } errors)
        {
            foreach (var field in errors.EnumerateObject())
                foreach (var message in field.Value.ValueKind == JsonValueKind.Array ? field.Value.EnumerateArray().Select(m => m.ToString()) : [field.Value.ToString()])
                    details.Add($"{field.Name}: {message}");
        }

        var said = details.Count > 0 ? problem.Text("title") : problem.Text("detail");
        if (said.Length == 0) said = problem.Text("title");
        if (said.Length == 0) said = $"{Endpoint} refused the request without saying why; is it a Dcron node?";
        if (status == 401 && endpoints.Current.Authorization is null) details.Add("dcron sends the token in DCRON_TOKEN, or that of its context.");
        return new Failure(IsAway(status) ? ExitCode.Unreachable : ExitCode.Refused, $"{said.TrimEnd('.')} ({status})", details) { Status = status };
    }

    // Nothing was refused: there is nobody just now who could do it, behind a proxy or not.
    private static bool IsAway(int status) => status is 502 or 503 or 504;

    private static JsonElement? Parse(byte[] bytes)
    {
        try
        {
            return JsonElement.Parse(bytes);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private string AlsoTried(HttpRequestException e) =>
        EndpointFailover.SentNothing(e) && string.Join(", ", endpoints.Others) is { Length: > 0 } others ? $" Also tried: {others}." : "";

    private string Why(HttpRequestException e) => e switch
    {
        { InnerException: SocketException { SocketErrorCode: SocketError.ConnectionRefused } } => "the connection was refused",
        { HttpRequestError: HttpRequestError.NameResolutionError } => "the name is not known",
        { HttpRequestError: HttpRequestError.SecureConnectionError } => "no secure connection could be made (" + Innermost(e) + ")",
        { HttpRequestError: HttpRequestError.ResponseEnded } when endpoints.Current.Address.Scheme == Uri.UriSchemeHttp =>
            "it hung up without an answer (a node that was set up by init or join wants https:// and DCRON_TOKEN)",
        _ => Innermost(e),
    };

    private static string Innermost(Exception e)
    {
        while (e.InnerException is not null) e = e.InnerException;
        return e.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ');
    }
}

/// <param name="Notes">What the server wants its reader to know besides.</param>
internal sealed record PlainAnswer(int Status, string Text, IReadOnlyList<string> Notes)
{
    public bool IsSuccess => Status is >= 200 and <= 299;
}
