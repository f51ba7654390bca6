using System.Globalization;
using Dcron.Application.Notifications;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Gets and caches the mail server's access token (client credentials grant, RFC 6749, 4.4).</summary>
public sealed class OAuthTokenProvider(TimeProvider clock) : IDisposable
{
    private const int MaxResponseBytes = 64 * 1024,
        DefaultLifetimeSeconds = 300;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

    private readonly Lazy<HttpClient> http = new(WebhookSender.CreateHttpClient);
    private readonly SemaphoreSlim requestLock = new(1);
    private volatile Token? cachedToken;

    /// <exception cref="OAuthException">The message is safe to show.</exception>
    public async Task<string> GetAsync(OAuthSettings settings, CancellationToken cancel)
    {
        await requestLock.WaitAsync(cancel);
        try
        {
            // A configuration reload creates new settings, which invalidates the token.
            if (
                cachedToken is { } token
                && token.Settings == settings
                && clock.GetElapsedTime(token.RequestedAt) < token.UsableFor
            )
                return token.Value;
            return (cachedToken = await RequestTokenAsync(settings, cancel)).Value;
        }
        finally
        {
            requestLock.Release();
        }
    }

    public void Invalidate() => cachedToken = null;

    public void Dispose()
    {
        if (http.IsValueCreated)
            http.Value.Dispose();
        requestLock.Dispose();
    }

    private async Task<Token> RequestTokenAsync(OAuthSettings settings, CancellationToken cancel)
    {
        Dictionary<string, string> form = new()
        {
            ["grant_type"] = "client_credentials",
            ["client_id"] = settings.ClientId,
            ["client_secret"] = settings.ClientSecret,
        };
        if (settings.Scope.Length > 0)
            form["scope"] = settings.Scope;
        using var timeout = new CancellationTokenSource(RequestTimeout, clock);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        using var request = new HttpRequestMessage(HttpMethod.Post, settings.TokenUrl)
        {
            Content = new FormUrlEncodedContent(form),
        };
        var requestedAt = clock.GetTimestamp();
        try
        {
            using var response = await http.Value.SendAsync(
                request,
                HttpCompletionOption.ResponseHeadersRead,
                linked.Token
            );
            await response.Content.LoadIntoBufferAsync(MaxResponseBytes, linked.Token);
            var json = ParseJsonOrDefault(await response.Content.ReadAsByteArrayAsync(linked.Token));
            if (!response.IsSuccessStatusCode)
                throw new OAuthException($"HTTP {(int)response.StatusCode}{DescribeError(json, settings)}");
            var value = GetJsonProperty(json, "access_token");
            if (value.ValueKind != JsonValueKind.String || value.ValueEquals(""))
                throw new OAuthException("the response has no access_token");
            // Some providers send the lifetime as a string.
            if (!int.TryParse($"{GetJsonProperty(json, "expires_in")}", CultureInfo.InvariantCulture, out var seconds))
                seconds = DefaultLifetimeSeconds;
            return new Token(settings, value.GetString()!, requestedAt, TimeSpan.FromSeconds(seconds * 0.9));
        }
        catch (HttpRequestException e)
        {
            throw new OAuthException(HttpSender.DescribeConnectionError(e));
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new OAuthException($"timed out after {RequestTimeout.TotalSeconds:0} s");
        }
    }

    // Uses only the standard error code and Microsoft Entra's number, because the description may echo the request.
    private static string DescribeError(JsonElement json, OAuthSettings settings)
    {
        var code = $"{GetJsonProperty(json, "error")}";
        var number = GetJsonProperty(json, "error_codes") is { ValueKind: JsonValueKind.Array } list
            ? list.EnumerateArray().FirstOrDefault()
            : default;
        var suffix =
            number.ValueKind == JsonValueKind.Number && number.TryGetInt32(out var entra) ? $" (AADSTS{entra})" : "";
        return HttpSender.IsErrorCode(code, [settings.ClientSecret]) ? $" {code}{suffix}" : suffix;
    }

    private static JsonElement GetJsonProperty(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value : default;

    private static JsonElement ParseJsonOrDefault(byte[] body)
    {
        try
        {
            return JsonElement.Parse(body);
        }
        catch (JsonException)
        {
            return default;
        }
    }

    // This is a class, because a record's ToString would print the token.
    private sealed class Token(OAuthSettings settings, string value, long requestedAt, TimeSpan usableFor)
    {
        public OAuthSettings Settings => settings;
        public string Value => value;
        public long RequestedAt => requestedAt;
        public TimeSpan UsableFor => usableFor;
    }
}

/// <summary>The token endpoint did not issue a token.</summary>
public sealed class OAuthException(string message) : Exception(message);
