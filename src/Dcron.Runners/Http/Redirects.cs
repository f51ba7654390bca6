using Dcron.Runners.Attempts;

namespace Dcron.Runners.Http;

/// <summary>Follows redirects like a browser, except that another server receives only headers known not to hold
/// secrets. A header's name does not reveal whether it is secret.</summary>
internal static class Redirects
{
    public const int MaxRedirects = 10;

    public static bool IsRedirect(int status) => status is 300 or 301 or 302 or 303 or 307 or 308;

    /// <summary>Returns the first response that is not a redirect or must not be followed.</summary>
    /// <param name="run">Its output records the dropped headers, and its node's policy must allow each URL.</param>
    public static async Task<HttpResponseMessage> SendAsync(
        HttpConnections client,
        HttpRequestMessage request,
        Run run,
        CancellationToken stop
    )
    {
        var response = await client.SendAsync(request, (HttpWork)run.Attempt.Work, run.Clock, stop);
        for (var followed = 0; followed < MaxRedirects; followed++)
        {
            if (FindRedirectTarget(request.RequestUri!, response) is not { } next)
                break;
            RewriteRequestForRedirect(request, response.StatusCode, next, run.Output.Append);
            response.Dispose();
            run.Rules.Policy.CheckRequest(run.Attempt, next, HttpRequests.FindHostHeader(request));
            response = await client.SendAsync(request, (HttpWork)run.Attempt.Work, run.Clock, stop);
        }

        return response;
    }

    private static Uri? FindRedirectTarget(Uri from, HttpResponseMessage response)
    {
        if (!IsRedirect((int)response.StatusCode) || response.Headers.Location is not { } location)
            return null;
        var next = location.IsAbsoluteUri ? location : new Uri(from, location);
        if (next.Scheme != "https" && (next.Scheme != "http" || from.Scheme == "https"))
            return null;
        return next.Fragment is "" && from.Fragment is not ""
            ? new UriBuilder(next) { Fragment = from.Fragment }.Uri
            : next;
    }

    private static void RewriteRequestForRedirect(
        HttpRequestMessage request,
        HttpStatusCode status,
        Uri next,
        Action<string> note
    )
    {
        if (!IsSameServer(request.RequestUri!, next) && RemoveSecretHeaders(request) is { Count: > 0 } left)
            note($"[redirected to {next.Authority}, without the job's headers {string.Join(", ", left)}]\n");
        request.RequestUri = next;
        var switchesToGet =
            status is HttpStatusCode.SeeOther
                ? request.Method != HttpMethod.Head
                : (int)status < 303 && request.Method == HttpMethod.Post;
        if (!switchesToGet)
            return;
        request.Method = HttpMethod.Get;
        request.Content = new ByteArrayContent([]);
    }

    // An upgrade from HTTP to HTTPS on the default ports counts as the same server.
    private static bool IsSameServer(Uri a, Uri b)
    {
        if (!a.IdnHost.Equals(b.IdnHost, StringComparison.OrdinalIgnoreCase))
            return false;
        if (a.Scheme == b.Scheme && a.Port == b.Port)
            return true;
        return a.Scheme == Uri.UriSchemeHttp && a.IsDefaultPort && b.Scheme == Uri.UriSchemeHttps && b.IsDefaultPort;
    }

    private static List<string> RemoveSecretHeaders(HttpRequestMessage request)
    {
        var names = request.Headers.NonValidated.Select(header => header.Key);
        var left = names.Where(name => !HttpHeaderFormatter.IsKnownNonSecretHeader(name)).ToList();
        foreach (var name in left)
            request.Headers.Remove(name);
        return left;
    }
}
