namespace Dcron.Application.Webhooks;

/// <summary>A webhook's URL, payload and headers, from Dkron's settings.</summary>
public sealed record DkronWebhook(
    Uri Url,
    DkronTemplate PayloadTemplate,
    ImmutableArray<(string Name, string Value)> Headers
)
{
    /// <exception cref="FormatException">The header does not have the form <c>Name: value</c>.</exception>
    public static (string Name, string Value) ParseHeader(string header)
    {
        var colon = header.IndexOf(':', StringComparison.Ordinal);
        var name = colon < 0 ? "" : header[..colon].Trim();
        var isValidName = name.Length > 0 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
        if (!isValidName || header.Any(char.IsControl))
            throw new FormatException("a header must have the form 'Name: value'");
        return (name, header[(colon + 1)..].Trim());
    }

    public HttpRequestMessage CreateRequest(Func<string, string> valueOf)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, Url)
        {
            Content = new ByteArrayContent(System.Text.Encoding.UTF8.GetBytes(PayloadTemplate.Render(valueOf))),
        };
        foreach (var (name, value) in Headers)
            if (!request.Headers.TryAddWithoutValidation(name, value))
                request.Content.Headers.TryAddWithoutValidation(name, value);
        return request;
    }
}

/// <summary>Dkron's webhooks for an execution's start and end. Each is null if not configured.</summary>
public sealed record DkronWebhooks(DkronWebhook? OnStart, DkronWebhook? OnEnd)
{
    public static readonly DkronWebhooks None = new(null, null);

    public bool IsAnyConfigured => OnStart is not null || OnEnd is not null;
}
