using System.Globalization;
using System.Net.Sockets;
using System.Security.Cryptography;
using Dcron.Application.Notifications;
using Dcron.Application.Webhooks;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Sends notification requests. A receipt omits the URL and the response body, which may contain secrets,
/// except for an error code.</summary>
public sealed class HttpSender(TimeProvider clock) : IDisposable
{
    private const string ContentTypeHeader = "Content-Type";
    private const int MaxErrorCodeLength = 40;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

    private readonly HttpClient http = WebhookSender.CreateHttpClient();

    /// <inheritdoc cref="DkronWebhook.ParseHeader"/>
    public static (string Name, string Value) ParseHeader(string header) =>
        Ascii.IsValid(header)
            ? DkronWebhook.ParseHeader(header)
            : throw new FormatException("a header must contain only ASCII characters");

    public static string GetContentType(HttpTarget target) =>
        target.Headers.FirstOrDefault(IsContentType).Value ?? "application/json";

    /// <param name="delivery">The delivery id, which stays the same across retries so that the receiver can
    /// deduplicate. Null omits it.</param>
    public async Task<DeliveryResult> SendAsync(
        HttpTarget target,
        byte[] body,
        string? delivery,
        CancellationToken cancel
    ) => (await SendRequestAsync(target, body, delivery, cancel)).Receipt;

    /// <summary>After HTTP 400 or 413, retries once without job output, the part most often rejected.</summary>
    public async Task<DeliveryResult> SendAsync(
        HttpTarget target,
        byte[] body,
        Func<byte[]> withoutOutput,
        string delivery,
        CancellationToken cancel
    )
    {
        var (receipt, status) = await SendRequestAsync(target, body, delivery, cancel);
        if (status is not (400 or 413) || (withoutOutput() is var shorter && shorter.AsSpan().SequenceEqual(body)))
            return receipt;
        var second = await SendAsync(target, shorter, delivery, cancel);
        return second with { Detail = $"{second.Detail} (sent without output after HTTP {status})" };
    }

    public void Dispose() => http.Dispose();

    internal static string DescribeConnectionError(HttpRequestException e) =>
        e switch
        {
            { InnerException: SocketException socket } => $"connection failed: {socket.Message}",
            { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                "connection failed: the server does not support TLS, or its certificate is not trusted",
            _ => $"connection failed: transport error ({e.HttpRequestError})",
        };

    /// <summary>Whether the text is a code such as <c>channel_is_archived</c>, and not an echo of a secret.</summary>
    internal static bool IsErrorCode(string text, IEnumerable<string> secrets)
    {
        var isSnakeCase =
            text.Length <= MaxErrorCodeLength
            && text.Contains('_')
            && text.All(c => char.IsAsciiLetterLower(c) || c == '_');
        return isSnakeCase && !secrets.Any(secret => secret.Length > 0 && Overlaps(secret));

        bool Overlaps(string secret) =>
            secret.Contains(text, StringComparison.Ordinal) || text.Contains(secret, StringComparison.Ordinal);
    }

    private static string DescribeProxy(Uri url) =>
        ProxyRules.GetProxyAddress(HttpClient.DefaultProxy, url) is { } proxy ? $" (through the proxy {proxy})" : "";

    private static bool IsContentType((string Name, string Value) header) =>
        header.Name.Equals(ContentTypeHeader, StringComparison.OrdinalIgnoreCase);

    private async Task<(DeliveryResult Receipt, int? Status)> SendRequestAsync(
        HttpTarget target,
        byte[] body,
        string? delivery,
        CancellationToken cancel
    )
    {
        using var timeout = new CancellationTokenSource(RequestTimeout, clock);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        try
        {
            using var request = CreateRequest(target, body, delivery);
            using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, both.Token);
            var status = (int)answer.StatusCode;
            var code =
                status >= 400 && target.HasErrorCodeInBody ? await ReadErrorCodeAsync(answer, target, both.Token) : "";
            var receipt = status switch
            {
                < 300 => new DeliveryResult(DeliveryState.Delivered, $"HTTP {status}"),
                < 400 => Failed($"HTTP {status}; redirects are not followed, so configure the target URL"),
                >= 500 or 408 or 429 => new DeliveryResult(DeliveryState.Sending, $"HTTP {status} {code}".TrimEnd())
                {
                    RetryAfter = GetRetryAfterDelay(answer),
                },
                _ when code.Length > 0 => Failed($"rejected with HTTP {status} {code}"),
                400 or 422 when target.BodyTemplate is not null => Failed(
                    $"rejected with HTTP {status}; check the channel's body setting for a field that the receiver needs and that is missing or empty"
                ),
                413 => Failed("rejected with HTTP 413; lower the channel's max-size setting"),
                _ => Failed($"rejected with HTTP {status}; check the channel's url and headers settings"),
            };
            return (receipt, status);
        }
        catch (HttpRequestException e)
        {
            return (
                new DeliveryResult(DeliveryState.Sending, DescribeConnectionError(e) + DescribeProxy(target.Url)),
                null
            );
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            var detail = $"timed out after {RequestTimeout.TotalSeconds:0} s{DescribeProxy(target.Url)}";
            return (new DeliveryResult(DeliveryState.Sending, detail), null);
        }

        static DeliveryResult Failed(string reason) => new(DeliveryState.Failed, reason);
    }

    private TimeSpan? GetRetryAfterDelay(HttpResponseMessage answer)
    {
        // A Retry-After date refers to the receiver's clock, which may differ from this node's, so compare it with the
        // response's Date header.
        var wait = answer.Headers.RetryAfter?.Delta
            ?? (answer.Headers.RetryAfter?.Date - (answer.Headers.Date ?? clock.GetUtcNow()));
        return wait < TimeSpan.Zero ? TimeSpan.Zero : wait;
    }

    private static async Task<string> ReadErrorCodeAsync(
        HttpResponseMessage answer,
        HttpTarget target,
        CancellationToken cancel
    )
    {
        try
        {
            await answer.Content.LoadIntoBufferAsync(2 * MaxErrorCodeLength, cancel);
            var text = Encoding.ASCII.GetString(await answer.Content.ReadAsByteArrayAsync(cancel)).Trim();
            var headerValues = target.Headers.Select(header => header.Value);
            return IsErrorCode(text, [target.Url.OriginalString, target.SigningSecret, .. headerValues]) ? text : "";
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            // The body is too long or incomplete. The status alone decides the result.
            return "";
        }
    }

    private HttpRequestMessage CreateRequest(HttpTarget target, byte[] body, string? delivery)
    {
        var request = new HttpRequestMessage(target.Method, target.Url)
        {
            Content = body.Length > 0 ? new ByteArrayContent(body) : null,
        };
        var headers = target.Headers.Where(header => !IsContentType(header));
        foreach (var (name, value) in headers.Append((ContentTypeHeader, GetContentType(target))))
            if (!request.Headers.TryAddWithoutValidation(name, value))
                request.Content?.Headers.TryAddWithoutValidation(name, value);
        if (!request.Headers.Contains("User-Agent"))
            request.Headers.Add("User-Agent", "Dcron");
        if (target.Url.UserInfo is { Length: > 0 } account)
            request.Headers.Authorization = new(
                "Basic",
                Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(account)))
            );
        if (delivery is not null)
            request.Headers.Add("X-Dcron-Delivery", delivery);
        if (target.SigningSecret.Length == 0)
            return request;

        // The timestamp is signed too, to prevent replay attacks.
        var time = clock.GetUtcNow().ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        byte[] signed = [.. Encoding.ASCII.GetBytes(time + "."), .. body];
        request.Headers.Add("X-Dcron-Timestamp", time);
        var signature = HMACSHA256.HashData(Encoding.UTF8.GetBytes(target.SigningSecret), signed);
        request.Headers.Add("X-Dcron-Signature", "sha256=" + Convert.ToHexStringLower(signature));
        return request;
    }
}
