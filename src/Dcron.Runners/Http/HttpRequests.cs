using System.Net.Http.Headers;
using Dcron.Runners.Attempts;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Http;

/// <summary>Builds an attempt's HTTP request. The job's headers take precedence over Dcron's defaults.</summary>
internal static class HttpRequests
{
    /// <summary>Prefix of the headers that identify the attempt.</summary>
    public const string DcronHeaderPrefix = "X-Dcron-";

    private static readonly SearchValues<char> ForbiddenHeaderChars = SearchValues.Create("\r\n\0");

    /// <exception cref="CannotSendException"/>
    public static HttpRequestMessage Create(HttpWork work, Run run)
    {
        var url = ParseUrl(work.Url);
        var request = new HttpRequestMessage(ParseMethod(work.Method), url);
        if (work.Body is { } body)
            request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body));
        foreach (var (name, value) in work.Headers)
            AddHeader(request, name, value);

        AddHeaderIfMissing(request, "User-Agent", "dcron");
        foreach (var (name, value) in GetAttemptHeaders(run))
            AddHeaderIfMissing(request, name, value);
        // .NET resends a request without a body if the server closes the connection, which could run the work twice.
        request.Content ??= new ByteArrayContent([]);
        // .NET also resends while waiting for 100 Continue, and servers do not need this header.
        request.Headers.Remove("Expect");
        if (url.UserInfo is not "")
            request.Headers.Authorization ??= CreateBasicAuthHeader(url.UserInfo);
        return request;
    }

    public static IEnumerable<(string Name, string Value)> GetAttemptHeaders(Run run)
    {
        var id = run.Attempt.Id;
        var execution = run.Attempt.Id.Execution.ToString();
        yield return ("Idempotency-Key", execution);
        yield return ("X-Dcron-Job", id.Execution.Job.Value);
        yield return ("X-Dcron-Execution-Id", execution);
        yield return ("X-Dcron-Attempt", id.Number.ToString(CultureInfo.InvariantCulture));
        yield return ("X-Dcron-Due-Time", Launch.FormatDueTime(id.Execution));
        if (run.TraceParent is { } trace)
            yield return ("traceparent", trace);
    }

    /// <summary>The job's Host header, or null if it sets none.</summary>
    public static string? FindHostHeader(HttpRequestMessage request) =>
        request.Headers.NonValidated.TryGetValues("Host", out var host) ? host.ToString() : null;

    private static Uri ParseUrl(string text)
    {
        if (Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https")
            return url;
        throw new CannotSendException(
            $"'{text}' is not an absolute http or https URL such as https://example.com/hook"
        );
    }

    private static HttpMethod ParseMethod(string text)
    {
        try
        {
            return HttpMethod.Parse(text);
        }
        catch (Exception fault) when (fault is FormatException or ArgumentException)
        {
            throw new CannotSendException($"'{text}' is not an HTTP method such as GET or POST", fault);
        }
    }

    private static void AddHeader(HttpRequestMessage request, string name, string value)
    {
        if (value.AsSpan().ContainsAny(ForbiddenHeaderChars))
            throw new CannotSendException($"the value of the header '{name}' contains a line end or NUL");
        if (request.Headers.TryAddWithoutValidation(name, value))
            return;

        // Headers such as Content-Type belong to the body, even to an empty one.
        request.Content ??= new ByteArrayContent([]);
        if (!request.Content.Headers.TryAddWithoutValidation(name, value))
            throw new CannotSendException($"'{name}' is not a header's name");
    }

    private static void AddHeaderIfMissing(HttpRequestMessage request, string name, string value)
    {
        if (!request.Headers.NonValidated.Contains(name))
            request.Headers.TryAddWithoutValidation(name, value);
    }

    private static AuthenticationHeaderValue CreateBasicAuthHeader(string userInfo) =>
        new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(userInfo))));
}
