using System.Text.RegularExpressions;

namespace Dcron.Storage.Options;

/// <summary>Splits PostgreSQL's own connection strings, which psql takes and providers hand out, into
/// parameters.</summary>
internal static partial class LibpqSyntax
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.Singleline;

    /// <summary>Returns null if the text has neither the URL form nor the keyword form.</summary>
    /// <exception cref="FormatException">The message quotes no part of the text.</exception>
    public static List<(string Key, string Value)>? Parse(string text) =>
        UrlRegex().Match(text) is { Success: true } url ? ParseUrl(url)
        : FirstKeywordRegex().IsMatch(text) ? ParseKeywords(text)
        : null;

    /// <summary>Splits <c>db:5432</c> or <c>[::1]:5432</c>. The port is empty if there is none.</summary>
    public static (string Host, string Port) SplitPort(string server) =>
        server.StartsWith('[') && server[1..].Split(']', 2) is [var address, var rest] ? (address, rest.TrimStart(':'))
        : server.Split(':') is [var host, var port] ? (host, port)
        : (server, "");

    private static List<(string Key, string Value)> ParseUrl(Match url)
    {
        // An unencoded slash ends the authority early, and would make the rest of the password the database's name.
        if (Part("database").Contains('@'))
            throw new FormatException("a '/' in the password and an '@' in the database name must be percent-encoded");
        // In a URL without a path, an '@' in a parameter would make the rest of that value the host.
        if ($"{Part("user")}:{Part("password")}".Split('?', 2) is [_, var query] && query.Contains('='))
            throw new FormatException("a '?' in the password and an '@' in a parameter must be percent-encoded");
        var servers = Part("servers").Split(',').Select(SplitPort).ToList();
        List<(string Key, string Value)> parameters =
        [
            ("user", Part("user")),
            ("password", Part("password")),
            ("host", string.Join(',', servers.Select(server => server.Host))),
            ("port", string.Join(',', servers.Select(server => server.Port))),
            ("dbname", Part("database")),
        ];
        foreach (var pair in Part("query").Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            if (pair.Split('=', 2) is not [var key, var value])
                throw new FormatException("a parameter of the URL has no '='");
            parameters.Add((key, value));
        }

        return [.. parameters.Select(one => (Uri.UnescapeDataString(one.Key), Uri.UnescapeDataString(one.Value)))];

        string Part(string name) => url.Groups[name].Value;
    }

    private static List<(string Key, string Value)> ParseKeywords(string text)
    {
        var pairs = KeywordRegex().Matches(text);
        if (pairs.Sum(pair => pair.Length) < text.Length)
            throw new FormatException(
                $"parameter {pairs.Count + 1} is not of the form keyword=value. Put single quotes around a value with spaces"
            );
        return
        [
            .. pairs.Select(pair =>
                (pair.Groups["key"].Value, string.Concat(pair.Groups["value"].Captures.Select(part => part.Value)))
            ),
        ];
    }

    [GeneratedRegex(
        @"^postgres(ql)?://((?<user>[^:/]*)(:(?<password>[^/]*))?@)?(?<servers>[^/?]*)(/(?<database>[^?]*))?(\?(?<query>.*))?$",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex UrlRegex();

    // A semicolon after the first value marks Npgsql's form.
    [GeneratedRegex(@"^[a-z_]+\s*=\s*('|[^\s;]*(\s|$))", Options, Timeout.Infinite)]
    private static partial Regex FirstKeywordRegex();

    [GeneratedRegex(
        @"\G(?<key>\w+)\s*=(?>\s*)('((?<value>[^'\\])|\\(?<value>.))*'|(?!')((?<value>[^\s\\])|\\(?<value>.))*)\s*",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex KeywordRegex();
}
