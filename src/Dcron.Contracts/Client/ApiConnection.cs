using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Client;

/// <summary>The HTTP transport below <see cref="DcronApiClient"/>. Every call ends in a response or in a
/// <see cref="DcronApiException"/>.</summary>
public sealed class ApiConnection : IDisposable
{
    /// <summary>Marks a node's response to plain HTTP on its HTTPS port.</summary>
    public const string HttpsRequiredHeader = "Dcron-Https-Required";

    /// <summary>Lists the API nodes for an authenticated caller, as comma-separated <c>host:port</c>.</summary>
    public const string ApiNodesHeader = "Dcron-Api-Nodes";

    /// <summary>The number of concurrent requests for bulk work. More would only queue on the server.</summary>
    public const int Parallelism = 32;

    /// <summary>The request header that carries <see cref="ChangeKey"/>.</summary>
    public const string ChangeKeyHeader = "Dcron-Change-Key";

    private const int MaxPageSize = 1000;

    private readonly HttpClient http;
    private readonly TimeSpan timeout;
    private readonly EndpointFailover endpoints;
    private readonly Func<DcronApiException, Exception>? exceptionTranslator;

    /// <param name="endpoints">Addresses of one cluster, in the order in which they are tried.</param>
    /// <param name="timeout">The timeout of each request, except for long-running operations.</param>
    /// <param name="translate">Maps a <see cref="DcronApiException"/> to the exception that is thrown instead.</param>
    public ApiConnection(
        IReadOnlyList<ApiEndpoint> endpoints,
        TimeSpan timeout,
        Func<DcronApiException, Exception>? translate = null
    )
    {
        if (endpoints.Count == 0)
            throw new ArgumentException("At least one endpoint is required.", nameof(endpoints));
        this.endpoints = new EndpointFailover(endpoints, timeout);
        this.timeout = timeout;
        exceptionTranslator = translate;
        http = new HttpClient(this.endpoints)
        {
            BaseAddress = EndpointFailover.PlaceholderBaseAddress,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        http.DefaultRequestHeaders.UserAgent.ParseAdd("dcron");
    }

    /// <summary>A caller's requests with the same key are recorded and undone as one change. If null, each request is a
    /// separate change.</summary>
    public string? ChangeKey
    {
        get;
        init
        {
            field = value;
            if (value is not null)
                http.DefaultRequestHeaders.Add(ChangeKeyHeader, value);
        }
    }

    /// <summary>The current address, for messages.</summary>
    public string Endpoint => endpoints.CurrentEndpoint.DisplayAddress;

    /// <summary>Sends any request whose response is JSON.</summary>
    /// <param name="path">The escaped path relative to the endpoint, such as <c>api/jobs/backup</c>.</param>
    /// <param name="header">Sent unless its value is null.</param>
    /// <param name="untimed">Disables the timeout for this request.</param>
    public async Task<Response<T>> SendAsync<T>(
        HttpMethod method,
        string path,
        HttpContent? body,
        CancellationToken cancel,
        (string Name, string? Value) header = default,
        bool untimed = false
    )
        where T : class
    {
        var request = CreateRequest(method, path, body, header);
        using var response = await SendRequestAsync(request, cancel, untimed: untimed);
        var bytes = await response.Content.ReadAsByteArrayAsync(cancel);
        if (!response.IsSuccessStatusCode)
            throw CreateResponseError((int)response.StatusCode, bytes);
        var json = ParseJsonOrNull(bytes)
            ?? throw CreateUnavailableError(
                "returned a response that is not JSON; it does not seem to be a Dcron node."
            );
        return new Response<T>(this, json)
        {
            ETag = response.Headers.ETag?.ToString(),
            IsStale = response.Headers.Contains("X-Dcron-Stale-Seconds"),
        };
    }

    /// <summary>Posts to the Dkron API, whose errors are plain text.</summary>
    public async Task<PlainAnswer> PostPlainAsync(string path, string body, CancellationToken cancel)
    {
        var request = CreateRequest(HttpMethod.Post, path, RequestBody.FromJson(body));
        using var response = await SendRequestAsync(request, cancel);
        var status = (int)response.StatusCode;
        if (IsUnavailableStatus(status))
            throw CreateUnavailableError(
                $"has no active scheduler, or its reverse proxy cannot reach it ({status}). Try again in a few seconds."
            );
        return new(status, await response.Content.ReadAsStringAsync(cancel), [.. GetWarningHeaders(response)]);
    }

    public void Dispose() => http.Dispose();

    /// <summary>Gets the node's health report, which an unhealthy node returns with an error status.</summary>
    internal async Task<Response<HealthResponse>> GetHealthAsync(CancellationToken cancel)
    {
        using var response = await SendRequestAsync(CreateRequest(HttpMethod.Get, "health/ready", null), cancel);
        var json = ParseJsonOrNull(await response.Content.ReadAsByteArrayAsync(cancel));
        if (json is { } health && health.FindMember("checks") is not null)
            return new(this, health);
        throw CreateUnavailableError("returned an unexpected response; it does not seem to be a Dcron node.");
    }

    /// <summary>Enumerates the items of a paged list.</summary>
    /// <param name="limit">The maximum number of items, or null for all.</param>
    /// <param name="wanted">A filter. Rejected items do not count towards the limit.</param>
    internal async IAsyncEnumerable<Response<T>> EnumeratePagedItemsAsync<T>(
        string path,
        int? limit,
        [EnumeratorCancellation] CancellationToken cancel,
        Func<T, bool>? wanted = null
    )
        where T : class
    {
        var left = limit ?? int.MaxValue;
        var cursor = "";
        while (left > 0)
        {
            var pageSize = Math.Min(left, MaxPageSize);
            var query = Query.Build(("limit", $"{pageSize}"), ("cursor", cursor.Length == 0 ? null : cursor));
            var pagePath = path + (path.Contains('?') ? '&' + query[1..] : query);
            var page = await SendAsync<T>(HttpMethod.Get, pagePath, null, cancel);
            foreach (var item in GetItems(page))
            {
                if (wanted?.Invoke(item.Value) == false)
                    continue;
                yield return item;
                if (--left == 0)
                    yield break;
            }

            var next = page.Json.GetText("next");
            if (next.Length == 0 || next == cursor)
                yield break;
            cursor = next;
        }
    }

    /// <summary>The items of one page, or of an unpaged list.</summary>
    internal IReadOnlyList<Response<T>> GetItems<T>(Response<T> page)
        where T : class
    {
        List<Response<T>> items = [];
        if (page.Json.FindMember("items") is { ValueKind: JsonValueKind.Array } array)
            foreach (var item in array.EnumerateArray())
                items.Add(new(this, item) { IsStale = page.IsStale });
        return items;
    }

    /// <summary>The caller must dispose the response.</summary>
    internal async Task<HttpResponseMessage> OpenStreamingResponseAsync(
        HttpRequestMessage request,
        CancellationToken cancel
    )
    {
        var response = await SendRequestAsync(request, cancel, HttpCompletionOption.ResponseHeadersRead);
        if (response.IsSuccessStatusCode)
            return response;
        using (response)
            throw CreateResponseError((int)response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancel));
    }

    /// <summary>The lines of a response, as they arrive.</summary>
    /// <param name="incomplete">The message for a connection that breaks before the end.</param>
    /// <param name="body">The body to post, or null for a GET request.</param>
    /// <param name="onNote">Receives the server's warnings before the first line.</param>
    internal async IAsyncEnumerable<string> ReadLinesAsync(
        string path,
        string incomplete,
        [EnumeratorCancellation] CancellationToken cancel,
        HttpContent? body = null,
        Action<string>? onNote = null
    )
    {
        var request = CreateRequest(body is null ? HttpMethod.Get : HttpMethod.Post, path, body);
        using var response = await OpenStreamingResponseAsync(request, cancel);
        foreach (var note in GetWarningHeaders(response))
            onNote?.Invoke(note);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancel));
        while (await NextAsync() is { } line)
            yield return line;

        async Task<string?> NextAsync()
        {
            try
            {
                return await lines.ReadLineAsync(cancel);
            }
            catch (Exception e) when (e is IOException or HttpRequestException)
            {
                throw TranslateException(new(ApiError.Unavailable, incomplete));
            }
        }
    }

    internal T Deserialize<T>(JsonElement json)
        where T : class
    {
        try
        {
            return ResponseReader.Read<T>(json);
        }
        catch (JsonException e)
        {
            throw CreateUnavailableError(
                $"returned JSON that does not match the API ({e.Message.TrimEnd('.')}); it does not seem to be a Dcron node."
            );
        }
    }

    internal static HttpRequestMessage CreateRequest(
        HttpMethod method,
        string path,
        HttpContent? body,
        (string Name, string? Value) header = default
    )
    {
        var request = new HttpRequestMessage(method, path) { Content = body };
        if (header is ({ } name, { } value))
            request.Headers.TryAddWithoutValidation(name, value);
        return request;
    }

    internal Exception CreateUnavailableError(string what) =>
        TranslateException(new(ApiError.Unavailable, $"{Endpoint} {what}"));

    private static IEnumerable<string> GetWarningHeaders(HttpResponseMessage response) =>
        response.Headers.TryGetValues("X-Dcron-Note", out var notes) ? notes : [];

    private async Task<HttpResponseMessage> SendRequestAsync(
        HttpRequestMessage request,
        CancellationToken cancel,
        HttpCompletionOption until = HttpCompletionOption.ResponseContentRead,
        bool untimed = false
    )
    {
        using var disposed = request;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        if (!untimed)
            deadline.CancelAfter(timeout);
        try
        {
            var response = await http.SendAsync(request, until, deadline.Token);
            if (
                response.Headers.Contains(HttpsRequiredHeader)
                && endpoints.CurrentEndpoint.Address.Scheme == Uri.UriSchemeHttp
            )
            {
                response.Dispose();
                throw new HttpRequestException("this node requires https:// and a token");
            }

            if (!response.IsSuccessStatusCode)
                await response.Content.LoadIntoBufferAsync(deadline.Token);
            return response;
        }
        catch (HttpRequestException e)
            when (e.HttpRequestError == HttpRequestError.SecureConnectionError
                && endpoints.CurrentEndpoint.Trust?.Refusal is { } refusal
            )
        {
            throw CreateUnavailableError(
                $"is not trusted, so the request was not sent: {refusal}.{DescribeOtherEndpoints(e)}"
            );
        }
        catch (HttpRequestException e)
        {
            var reason = $"{DescribeConnectionError(e)}.{DescribeOtherEndpoints(e)}";
            throw TranslateException(new(ApiError.ConnectionFailed, $"{Endpoint} cannot be reached: {reason}"));
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            var message = $"{Endpoint} did not respond within {timeout.TotalSeconds:0.###} s";
            throw TranslateException(
                new(ApiError.Timeout, $"{message}; the request may or may not have been applied.")
            );
        }
    }

    // Parses member by member, because a proxy may return an error of any shape.
    private Exception CreateResponseError(int status, byte[] body)
    {
        if (status < 400)
            return CreateUnavailableError($"returned a redirect ({status}); it does not seem to be a Dcron node.");
        var problem = ParseJsonOrNull(body) ?? default;
        var details = new List<string>();
        if (problem.FindMember("errors") is { ValueKind: JsonValueKind.Object } errors)
        {
            foreach (var field in errors.EnumerateObject())
                if (field.Value.ValueKind == JsonValueKind.Array)
                    details.AddRange(field.Value.EnumerateArray().Select(item => $"{field.Name}: {item}"));
                else
                    details.Add($"{field.Name}: {field.Value}");
        }

        var said = problem.GetText(details.Count > 0 ? "title" : "detail");
        if (said.Length == 0)
            said = problem.GetText("title");
        if (said.Length == 0)
            said = $"{Endpoint} rejected the request without an error message; is it a Dcron node?";
        var error =
            IsUnavailableStatus(status) ? ApiError.Unavailable
            : status == 401 && endpoints.CurrentEndpoint.Authorization is null ? ApiError.NoCredentials
            : ApiError.Refused;
        var type = problem.FindMember("type")?.ToString();
        var message = $"{said.TrimEnd('.')} ({status})";
        return TranslateException(
            new(error, message)
            {
                Status = status,
                ProblemType = type,
                ProblemCode = problem.FindMember("code")?.ToString(),
                Details = details,
            }
        );
    }

    internal Exception TranslateException(DcronApiException error) => exceptionTranslator?.Invoke(error) ?? error;

    // Whether the status means that no scheduler or backend is available, rather than that the request was rejected.
    private static bool IsUnavailableStatus(int status) => status is 502 or 503 or 504;

    private static JsonElement? ParseJsonOrNull(byte[] bytes)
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

    private string DescribeOtherEndpoints(HttpRequestException e) =>
        EndpointFailover.FailedBeforeSending(e) && string.Join(", ", endpoints.OtherAddresses) is { Length: > 0 } others
            ? $" Also tried: {others}."
            : "";

    private string DescribeConnectionError(HttpRequestException e) =>
        e switch
        {
            { InnerException: SocketException { SocketErrorCode: SocketError.ConnectionRefused } } =>
                "the connection was refused",
            { HttpRequestError: HttpRequestError.NameResolutionError } => "the host name could not be resolved",
            { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                $"the TLS handshake failed ({GetInnermostMessage(e)})",
            { HttpRequestError: HttpRequestError.ResponseEnded }
                when endpoints.CurrentEndpoint.Address.Scheme == Uri.UriSchemeHttp =>
                "it closed the connection without responding (a node set up with init or join requires https:// and a token)",
            _ => GetInnermostMessage(e),
        };

    private static string GetInnermostMessage(Exception e)
    {
        while (e.InnerException is not null)
            e = e.InnerException;
        return e.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ');
    }
}

/// <summary>A response of the Dkron API, with the warnings of its <c>X-Dcron-Note</c> headers.</summary>
public sealed record PlainAnswer(int Status, string Text, IReadOnlyList<string> Notes)
{
    public bool IsSuccess => Status is >= 200 and <= 299;
}
