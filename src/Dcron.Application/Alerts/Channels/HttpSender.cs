using System.Globalization;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Dcron.Application.Notifications;
using Dcron.Application.Webhooks;
using Dcron.Core.Alerts;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Sends one request. Its receipt has neither the address nor the body of the answer, which may repeat a secret.</summary>
public sealed class HttpSender(TimeProvider clock) : IDisposable
{
    private const string TypeHeader = "Content-Type";

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(15);

    private readonly HttpClient http = WebhookSender.Client();

    /// <inheritdoc cref="DkronWebhook.ReadHeader"/>
    public static (string Name, string Value) ReadHeader(string header) =>
        Ascii.IsValid(header) ? DkronWebhook.ReadHeader(header) : throw new FormatException("a header must contain only ASCII characters");

    public static string ContentType(HttpTarget target) => target.Headers.FirstOrDefault(IsType).Value ?? "application/json";

    /// <param name="delivery">The same in each try, so that the receiver can tell what it has already; null: it is none.</param>
    public async Task<Receipt> SendAsync(HttpTarget target, byte[] body, string? delivery, CancellationToken cancel)
    {
        using var patience = new CancellationTokenSource(AnswerWithin, clock);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(cancel, patience.Token);
        try
        {
            using var request = RequestOf(target, body, delivery);
            using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, both.Token);
            return (int)answer.StatusCode switch
            {
                < 300 and var status => new Receipt(DeliveryState.Delivered, $"HTTP {status}"),
                < 400 and var status => new Receipt(DeliveryState.Failed, $"HTTP {status}; redirects are not followed, so configure the target URL"),
                (>= 500 or 408 or 429) and var status => new Receipt(DeliveryState.Sending, $"HTTP {status}"),
                var status => new Receipt(DeliveryState.Failed, $"rejected with HTTP {status}; check the channel's url and headers settings"),
            };
        }
        catch (HttpRequestException e)
        {
            return new Receipt(DeliveryState.Sending, "connection failed: " + (e.InnerException is SocketException socket ? socket.Message : Words(e)));
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return new Receipt(DeliveryState.Sending, $"timed out after {AnswerWithin.TotalSeconds:0} s");
        }
    }

    public void Dispose() => http.Dispose();

    private static bool IsType((string Name, string Value) header) => header.Name.Equals(TypeHeader, StringComparison.OrdinalIgnoreCase);

    private static string Words(HttpRequestException e) => e.HttpRequestError == HttpRequestError.SecureConnectionError
        ? "the server does not support TLS, or its certificate is not trusted"
        : $"transport error ({e.HttpRequestError})";

    private HttpRequestMessage RequestOf(HttpTarget target, byte[] body, string? delivery)
    {
        var request = new HttpRequestMessage(target.Method, target.Url) { Content = body.Length > 0 ? new ByteArrayContent(body) : null };
        foreach (var (name, value) in target.Headers.Where(header => !IsType(header)).Append((TypeHeader, ContentType(target))))
            if (!request.Headers.TryAddWithoutValidation(name, value)) request.Content?.Headers.TryAddWithoutValidation(name, value);
        if (!request.Headers.Contains("User-Agent")) request.Headers.Add("User-Agent", "Dcron");
        if (target.Url.UserInfo is { Length: > 0 } account)
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(account))));
        if (delivery is not null) request.Headers.Add("X-Dcron-Delivery", delivery);
        if (target.Secret.Length == 0) return request;

        // The time is signed too, so that a request which was overheard is good for no later one.
        var time = clock.GetUtcNow().ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        byte[] signed = [.. Encoding.ASCII.GetBytes(time + "."), .. body];
        request.Headers.Add("X-Dcron-Timestamp", time);
        request.Headers.Add("X-Dcron-Signature", "sha256=" + Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(target.Secret), signed)));
        return request;
    }
}
