namespace Dcron.Runners.Http;

/// <summary>Formats request and response headers for the job output. Secret values are masked, because viewers can read
/// the output.</summary>
internal static class HttpHeaderFormatter
{
    private static readonly string[] SecretHeaders = ["Authorization", "Proxy-Authorization", "Cookie", "Set-Cookie"];

    private static readonly HashSet<string> NonSecretHeaders = new(StringComparer.OrdinalIgnoreCase)
    {
        "Accept",
        "Accept-Charset",
        "Accept-Encoding",
        "Accept-Language",
        "Cache-Control",
        "Content-Length",
        "Content-Type",
        "If-Match",
        "If-Modified-Since",
        "If-None-Match",
        "If-Unmodified-Since",
        "Idempotency-Key",
        "Pragma",
        "Prefer",
        "Range",
        "traceparent",
        "User-Agent",
    };

    /// <summary>Whether a request header is known not to hold a secret. Any other job header might, regardless of its
    /// name.</summary>
    public static bool IsKnownNonSecretHeader(string name) =>
        NonSecretHeaders.Contains(name)
        || name.StartsWith(HttpRequests.DcronHeaderPrefix, StringComparison.OrdinalIgnoreCase);

    public static string FormatRequest(HttpRequestMessage request, HttpWork work)
    {
        var url = request.RequestUri!.GetComponents(UriComponents.HttpRequestUrl, UriFormat.UriEscaped);
        var text = new StringBuilder($"{request.Method} {url}\n");
        AppendHeaders(text, request.Headers, work);
        if (request.Content is { } content)
            AppendHeaders(text, content.Headers, work);
        return text.Append('\n').ToString();
    }

    public static string FormatResponse(HttpResponseMessage response, HttpWork work)
    {
        var text = new StringBuilder();
        AppendHeaders(text, response.Headers, work);
        AppendHeaders(text, response.Content.Headers, work);
        return text.ToString();
    }

    private static void AppendHeaders(StringBuilder text, System.Net.Http.Headers.HttpHeaders headers, HttpWork work)
    {
        foreach (var (name, values) in headers.NonValidated)
        foreach (var value in values)
            text.Append(name).Append(": ").Append(IsSecret(name, work) ? SecretNames.Mask : value).Append('\n');
    }

    // The job's own headers are also masked in the response, since a server may echo them.
    private static bool IsSecret(string name, HttpWork work) =>
        SecretHeaders.Contains(name, StringComparer.OrdinalIgnoreCase)
        || SecretNames.IsSecret(name)
        || (!IsKnownNonSecretHeader(name) && work.Headers.Keys.Contains(name, StringComparer.OrdinalIgnoreCase));
}
