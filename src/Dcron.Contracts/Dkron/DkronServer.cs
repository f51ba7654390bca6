using System.Net;
using System.Text;
using Dcron.HttpHandlers;

namespace Dcron.Contracts.Dkron;

/// <summary>A running Dkron server whose jobs are read for a migration.</summary>
public sealed class DkronServer
{
    private const int MaxResponseBytes = 256 * 1024 * 1024;

    // Credentials for a reverse proxy in front of Dkron, which has no authentication of its own.
    private readonly string basicAuthCredentials;

    private DkronServer(Uri address)
    {
        var path = address.AbsolutePath.TrimEnd('/');
        var root = path.EndsWith("/v1", StringComparison.Ordinal) ? path[..^3] : path;
        JobsUrl = new Uri($"{address.Scheme}://{address.Authority}{root}/v1/jobs");
        basicAuthCredentials = Uri.UnescapeDataString(address.UserInfo);
    }

    /// <summary>The URL that is requested. It has no credentials, so it is safe to show.</summary>
    public Uri JobsUrl { get; }

    /// <summary>Parses an address such as <c>https://name:password@old:8080/v1</c>. Null if it is not an HTTP
    /// URL.</summary>
    public static DkronServer? At(string address) =>
        Uri.TryCreate(address.Trim(), UriKind.Absolute, out var uri)
        && uri is { Scheme: "http" or "https", Host.Length: > 0 }
            ? new DkronServer(uri)
            : null;

    /// <summary>Reads all jobs as the server sends them.</summary>
    /// <exception cref="HttpRequestException">The server is unreachable, returns an error or is not Dkron. The message
    /// is human-readable.</exception>
    public async Task<IReadOnlyList<JsonElement>> ReadJobsAsync(TimeSpan timeout, CancellationToken cancel)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = !JobsUrl.IsLoopback,
        };
        using var http = new HttpClient(new ConnectionResetHandler(handler))
        {
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = MaxResponseBytes,
        };
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(timeout);
        http.DefaultRequestHeaders.UserAgent.ParseAdd("dcron");
        var hasPassword = basicAuthCredentials.Contains(':', StringComparison.Ordinal);
        var basic = Encoding.UTF8.GetBytes(hasPassword ? basicAuthCredentials : basicAuthCredentials + ":");
        if (basicAuthCredentials.Length > 0)
            http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(basic));
        try
        {
            var jobs = JsonElement.Parse(await http.GetByteArrayAsync(JobsUrl, deadline.Token));
            return jobs.ValueKind == JsonValueKind.Array ? [.. jobs.EnumerateArray()] : throw new JsonException();
        }
        catch (JsonException)
        {
            throw CreateReadError("the response is not a list of jobs, so it does not seem to be a Dkron server");
        }
        catch (HttpRequestException e)
        {
            var reason = e.StatusCode is { } status
                ? $"the server returned status {(int)status}"
                : e.GetBaseException().Message.TrimEnd('.');
            throw CreateReadError(reason, e.StatusCode);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw CreateReadError($"there was no response within {timeout.TotalSeconds:0.###} s");
        }
    }

    private HttpRequestException CreateReadError(string why, HttpStatusCode? status = null) =>
        new($"Cannot read jobs from {JobsUrl}: {why}.", null, status);
}
