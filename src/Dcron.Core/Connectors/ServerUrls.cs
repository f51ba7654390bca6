namespace Dcron.Core.Connectors;

/// <summary>Parses and validates the URL field of connector work, which is a comma-separated list of
/// addresses.</summary>
public static class ServerUrls
{
    /// <summary>The default port of a scheme that <see cref="Uri"/> does not know. Null for other schemes.</summary>
    public static int? DefaultPort(string scheme) =>
        scheme switch
        {
            "nats" or "tls" => 4222,
            "amqp" => 5672,
            "amqps" => 5671,
            "kafka" or "kafkas" => 9092,
            _ => null,
        };

    public static bool HasTls(Uri server) => server.Scheme is "https" or "tls" or "wss" or "amqps" or "kafkas";

    /// <exception cref="UriFormatException"/>
    internal static IReadOnlyList<Uri> Parse(string urls) =>
        [
            .. urls.Split(',')
                .Select(text => new Uri(text))
                .Select(url => url.Port < 0 ? new UriBuilder(url) { Port = DefaultPort(url.Scheme) ?? 0 }.Uri : url),
        ];

    /// <summary>Returns an error message, or null if the URLs are valid. It never quotes a URL, which may contain a
    /// password.</summary>
    internal static string? WhyInvalid(string urls, ConnectorKind kind)
    {
        if (urls.Contains('@'))
            return $"must not hold a user or password; use {(kind.Name == ConnectorKind.Grpc ? "an authorization header" : "the fields user and password")}";
        if (urls.Any(c => char.IsWhiteSpace(c) || c is '?' or '#'))
            return "must not contain white space, '?' or '#'";
        if (!urls.Split(',').All(text => IsValidServerUrl(text, kind)))
            return $"must be an address that begins with {string.Join(" or ", kind.Schemes.Select(scheme => scheme + "://"))}";

        var servers = Parse(urls);
        return kind.Name switch
        {
            ConnectorKind.Grpc or ConnectorKind.RabbitMq when servers.Count > 1 => "must name one server",
            ConnectorKind.Grpc when servers[0].AbsolutePath.Split('/') is not ["", not "", not ""] =>
                "must end in /package.Service/Method",
            ConnectorKind.Kafka when servers.Any(server => server.AbsolutePath != "/") => "must not have a path",
            _ => servers.Any(server => server.Scheme != servers[0].Scheme)
                ? "must have the same scheme for all servers"
                : null,
        };
    }

    private static bool IsValidServerUrl(string text, ConnectorKind kind) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && kind.Schemes.Contains(url.Scheme) && url.Host.Length > 0;
}
