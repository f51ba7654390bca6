namespace Dcron.Core.Connectors;

/// <summary>The url of connector work: one address, or several with commas between them.</summary>
public static class ServerUrls
{
    /// <summary>Of the schemes that <see cref="Uri"/> does not know; null for others.</summary>
    public static int? DefaultPort(string scheme) => scheme switch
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
        [.. urls.Split(',').Select(text => new Uri(text)).Select(url => url.Port < 0 ? new UriBuilder(url) { Port = DefaultPort(url.Scheme) ?? 0 }.Uri : url)];

    /// <summary>What is wrong with them, or null. It never quotes them, since a wrong one may hold a password.</summary>
    internal static string? Wrong(string urls, ConnectorKind kind)
    {
        if (urls.Contains('@'))
            return $"must not hold a user or password; use {(kind.Name == ConnectorKind.Grpc ? "an authorization header" : "the fields user and password")}";
        if (urls.Any(c => char.IsWhiteSpace(c) || c is '?' or '#')) return "must not contain white space, '?' or '#'";
        if (!urls.Split(',').All(text => IsAddress(text, kind)))
            return $"must be an address that begins with {string.Join(" or ", kind.Schemes.Select(scheme => scheme + "://"))}";

        var servers = Parse(urls);
        return kind.Name switch
        {
            ConnectorKind.Grpc or ConnectorKind.RabbitMq when servers.Count > 1 => "must name one server",
            ConnectorKind.Grpc when servers[0].AbsolutePath.Split('/') is not ["", not "", not ""] => "must end in /package.Service/Method",
            ConnectorKind.Kafka when servers.Any(server => server.AbsolutePath != "/") => "must not have a path",
            _ => servers.Any(server => server.Scheme != servers[0].Scheme) ? "must have the same scheme for all servers" : null,
        };
    }

    private static bool IsAddress(string text, ConnectorKind kind) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && kind.Schemes.Contains(url.Scheme) && url.Host.Length > 0;
}
