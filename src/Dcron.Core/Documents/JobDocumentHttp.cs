using System.Text.Json;
using Dcron.Core.Work;
using static Dcron.Core.Documents.JobDocumentWork;
using static Dcron.Core.Documents.JobDocumentWriter;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes work of the kind <c>http</c>.</summary>
internal static class JobDocumentHttp
{
    private static readonly TextRule UrlRule = new(8192, "https://example.org/refresh");
    private static readonly TextRule HeaderValueRule = new(8192, "application/json", Empty: true);
    private static readonly TextRule PatternRule = new(4096, "^ok");
    private static readonly TextRule RemarkRule = new(1024);

    public static HttpWork ReadHttp(JsonObjectReader work)
    {
        work.ReportIfMissing("url", UrlRule.Example);
        var url = work.ReadString("url", UrlRule);
        if (url is not null && WhyInvalidUrl(url) is { } wrong)
            work.AddProblem("url", wrong, UrlRule.Example);
        var method = work.ReadString("method", NameRule with { Example = "POST" }) ?? "GET";
        if (!method.All(char.IsAsciiLetterUpper) || method is "CONNECT")
            work.AddProblem(
                "method",
                "is not a valid HTTP method: use upper-case letters (CONNECT is not allowed)",
                "POST"
            );

        return new HttpWork
        {
            Url = url ?? "",
            Method = method,
            Headers = work.ReadMap(
                "headers",
                100,
                HeaderValueRule,
                """{"Accept": "application/json"}""",
                WhyInvalidHeaderName
            )
                is { } headers
                ? CheckHeaders(work, headers)
                : ImmutableSortedDictionary<string, string>.Empty,
            Body = work.ReadString("body", ContentRule),
            ExpectedStatus = IsAnyStatus(work) ? [] : work.ReadIntegers("expectedStatus", 50, 100, 599, 200) ?? [],
            AnyStatus = IsAnyStatus(work),
            ExpectedBody = ReadPattern(work),
            Verbose = work.ReadBoolean("verbose") ?? false,
            Remark = work.ReadString("remark", RemarkRule),
            NewConnection = work.ReadBoolean("newConnection") ?? false,
            Tls = ReadTls(work, url),
        };
    }

    public static void WriteHttp(Utf8JsonWriter writer, HttpWork http)
    {
        WriteText(writer, "method", http.Method, "GET");
        writer.WriteString("url", http.Url);
        WriteMap(writer, "headers", http.Headers);
        WriteText(writer, "body", http.Body);
        if (http.AnyStatus)
        {
            writer.WriteString("expectedStatus", JobDocumentWords.AnyStatus);
        }
        else if (http.ExpectedStatus is [var only])
        {
            writer.WriteNumber("expectedStatus", only);
        }
        else if (!http.ExpectedStatus.IsDefaultOrEmpty)
        {
            writer.WriteStartArray("expectedStatus");
            foreach (var status in http.ExpectedStatus)
                writer.WriteNumberValue(status);
            writer.WriteEndArray();
        }

        WriteText(writer, "expectedBody", http.ExpectedBody);
        if (http.Verbose)
            writer.WriteBoolean("verbose", true);
        WriteText(writer, "remark", http.Remark);
        if (http.NewConnection)
            writer.WriteBoolean("newConnection", true);
        if (http.Tls == HttpTls.Default)
            return;
        writer.WriteStartObject("tls");
        if (http.Tls.SkipVerify)
            writer.WriteBoolean("skipVerify", true);
        WriteText(writer, "caFile", http.Tls.CaFile);
        WriteText(writer, "certificateFile", http.Tls.CertificateFile);
        WriteText(writer, "keyFile", http.Tls.KeyFile);
        writer.WriteEndObject();
    }

    private static bool IsAnyStatus(JsonObjectReader work) =>
        work.HasKeyword("expectedStatus", JobDocumentWords.AnyStatus);

    private static string? ReadPattern(JsonObjectReader work)
    {
        var pattern = work.ReadString("expectedBody", PatternRule);
        if (pattern is null)
            return null;
        try
        {
            HttpWork.CompileBodyPattern(pattern);
        }
        catch (ArgumentException e)
        {
            work.AddProblem(
                "expectedBody",
                $"is not a valid regular expression: {TextRule.ToPrintable(e.Message)}",
                PatternRule.Example
            );
        }
        catch (NotSupportedException)
        {
            work.AddProblem(
                "expectedBody",
                "must not use lookarounds, backreferences or very large repeat counts, because matching must take linear time",
                PatternRule.Example
            );
        }

        return pattern;
    }

    private static HttpTls ReadTls(JsonObjectReader work, string? url)
    {
        if (work.ReadObject("tls", """{"caFile": "/etc/ssl/ours.pem"}""") is not { } tls)
            return HttpTls.Default;
        var pem = FilePathRule with { Example = "/etc/ssl/ours.pem" };
        var read = new HttpTls(
            tls.ReadBoolean("skipVerify") ?? false,
            tls.ReadString("caFile", pem),
            tls.ReadString("certificateFile", pem),
            tls.ReadString("keyFile", pem)
        );
        if (read is { SkipVerify: true, CaFile: not null })
            tls.AddProblem("caFile", "cannot be combined with skipVerify: true; remove one");
        if (read is { KeyFile: not null, CertificateFile: null } && !tls.Has("certificateFile"))
            tls.AddProblem("certificateFile", "is required when keyFile is set", pem.Example);
        if (url is not null && read != HttpTls.Default && url.StartsWith("http:", StringComparison.OrdinalIgnoreCase))
            tls.AddProblem("", "applies only to an https URL; omit it");
        tls.ReportUnknownMembers();
        return read;
    }

    private static ImmutableSortedDictionary<string, string> CheckHeaders(
        JsonObjectReader work,
        ImmutableSortedDictionary<string, string> headers
    )
    {
        foreach (
            var twice in headers
                .Keys.GroupBy(name => name, StringComparer.OrdinalIgnoreCase)
                .Where(group => group.Count() > 1)
        )
            work.AddProblem(
                $"headers.{twice.Last()}",
                "is specified twice (header names are case-insensitive); remove one"
            );
        foreach (var (name, value) in headers)
            if (!value.All(char.IsAscii))
                work.AddProblem($"headers.{name}", "must be ASCII", HeaderValueRule.Example);

        return headers;
    }

    private static string? WhyInvalidUrl(string url)
    {
        if (
            !Uri.TryCreate(url, UriKind.Absolute, out var uri)
            || uri.Scheme is not ("http" or "https")
            || uri.Host.Length == 0
        )
            return "must be an absolute http or https URL";
        if (url.Any(char.IsWhiteSpace))
            return "must not contain whitespace; write %20 for a space";
        return uri.UserInfo.Length > 0
            ? "must not contain a user name or password, which would not be sent; use an Authorization header"
            : null;
    }

    private static string? WhyInvalidHeaderName(string name)
    {
        if (name.Length is 0 or > 128 || !name.All(c => char.IsAsciiLetterOrDigit(c) || "!#$%&'*+-.^_`|~".Contains(c)))
            return "is not a valid header name";
        return name.ToLowerInvariant() is "content-length" or "transfer-encoding" or "connection"
            ? "is set automatically by the node; omit it"
            : null;
    }
}
