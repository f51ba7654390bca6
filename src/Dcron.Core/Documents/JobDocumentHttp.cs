using Dcron.Core.Work;
using static Dcron.Core.Documents.JobDocumentWork;
using static Dcron.Core.Documents.ValueFormats;

namespace Dcron.Core.Documents;

/// <summary>The fields of work of the kind <c>http</c>.</summary>
internal static class JobDocumentHttp
{
    private const string TlsExample = """{"caFile": "/etc/ssl/ours.pem"}""";

    private static readonly TextRule UrlRule = new(8192, "https://example.org/refresh");
    private static readonly TextRule MethodRule = NameRule with { Example = "POST" };
    private static readonly TextRule HeaderValueRule = new(8192, "application/json", AllowsEmpty: true);
    private static readonly TextRule PatternRule = new(4096, "^ok");
    private static readonly TextRule PemFileRule = FilePathRule with { Example = "/etc/ssl/ours.pem" };

    private static readonly DocumentFields<HttpTls> TlsFields = new DocumentFields<HttpTls>(HttpTls.Default)
        .Add("skipVerify", Flag, t => t.SkipVerify, (t, v) => t with { SkipVerify = v })
        .Add("caFile", Text(PemFileRule), t => t.CaFile, (t, v) => t with { CaFile = v })
        .Add("certificateFile", Text(PemFileRule), t => t.CertificateFile, (t, v) => t with { CertificateFile = v })
        .Add("keyFile", Text(PemFileRule), t => t.KeyFile, (t, v) => t with { KeyFile = v });

    public static readonly DocumentFields<HttpWork> Fields = new DocumentFields<HttpWork>(new HttpWork { Url = "" })
        .Add("method", Text(MethodRule, WhyInvalidMethod), h => h.Method, (h, v) => h with { Method = v })
        .Add("url", Text(UrlRule, WhyInvalidUrl), h => h.Url, (h, v) => h with { Url = v })
        .MarkRequired(UrlRule.Example)
        .Add(
            "headers",
            Map(100, HeaderValueRule, """{"Accept": "application/json"}""", WhyInvalidHeaderName),
            h => h.Headers,
            (h, v) => h with { Headers = v }
        )
        .AddCheck(CheckHeaders)
        .Add("body", Text(ContentRule), h => h.Body, (h, v) => h with { Body = v })
        .AddCustom("expectedStatus", ReadExpectedStatus, WriteExpectedStatus)
        .Add(
            "expectedBody",
            Text(PatternRule, WhyInvalidPattern),
            h => h.ExpectedBody,
            (h, v) => h with { ExpectedBody = v }
        )
        .Add("verbose", Flag, h => h.Verbose, (h, v) => h with { Verbose = v })
        .Add("remark", Text(new TextRule(1024)), h => h.Remark, (h, v) => h with { Remark = v })
        .Add("newConnection", Flag, h => h.NewConnection, (h, v) => h with { NewConnection = v })
        .AddWithReader("tls", TlsFields.AsObject(TlsExample), h => h.Tls, ReadTls)
        .SetReadOrder(first: ["url"]);

    private static HttpWork ReadExpectedStatus(JsonObjectReader work, HttpWork http)
    {
        if (work.HasKeyword("expectedStatus", JobDocumentWords.AnyStatusKeyword))
            return http with { AnyStatus = true };
        return http with { ExpectedStatus = work.ReadIntegers("expectedStatus", 50, 100, 599, 200) ?? [] };
    }

    private static void WriteExpectedStatus(Utf8JsonWriter writer, HttpWork http)
    {
        if (http.AnyStatus)
            writer.WriteString("expectedStatus", JobDocumentWords.AnyStatusKeyword);
        else if (http.ExpectedStatus is [var only])
            writer.WriteNumber("expectedStatus", only);
        else if (!http.ExpectedStatus.IsDefaultOrEmpty)
        {
            writer.WriteStartArray("expectedStatus");
            foreach (var status in http.ExpectedStatus)
                writer.WriteNumberValue(status);
            writer.WriteEndArray();
        }
    }

    private static HttpWork ReadTls(JsonObjectReader work, HttpWork http)
    {
        if (work.ReadObject("tls", TlsExample) is not { } json)
            return http;
        var tls = TlsFields.Read(json);
        if (tls is { SkipVerify: true, CaFile: not null })
            json.AddProblem("caFile", "cannot be combined with skipVerify: true; remove one");
        if (tls.KeyFile is not null)
            json.ReportIfMissing("certificateFile", PemFileRule.Example, "is required when keyFile is set");
        if (tls != HttpTls.Default && http.Url.StartsWith("http:", StringComparison.OrdinalIgnoreCase))
            json.AddProblem("", "applies only to an https URL; omit it");
        json.ReportUnknownMembers();
        return http with { Tls = tls };
    }

    private static void CheckHeaders(JsonObjectReader work, HttpWork http)
    {
        const string duplicate = "is specified twice (header names are case-insensitive); remove one";
        foreach (var spellings in http.Headers.Keys.GroupBy(name => name, StringComparer.OrdinalIgnoreCase))
            if (spellings.Count() > 1)
                work.AddProblem($"headers.{spellings.Last()}", duplicate);
        foreach (var (name, value) in http.Headers)
            if (!value.All(char.IsAscii))
                work.AddProblem($"headers.{name}", "must be ASCII", HeaderValueRule.Example);
    }

    private static string? WhyInvalidMethod(string method) =>
        !method.All(char.IsAsciiLetterUpper) || method is "CONNECT"
            ? "is not a valid HTTP method: use upper-case letters (CONNECT is not allowed)"
            : null;

    private static string? WhyInvalidPattern(string pattern)
    {
        try
        {
            HttpWork.CompileBodyPattern(pattern);
            return null;
        }
        catch (ArgumentException e)
        {
            return $"is not a valid regular expression: {TextRule.ToPrintable(e.Message)}";
        }
        catch (NotSupportedException)
        {
            return "must not use lookarounds, backreferences or very large repeat counts, "
                + "because matching must take linear time";
        }
    }

    private static string? WhyInvalidUrl(string url)
    {
        if (
            !Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri is not { Scheme: "http" or "https", Host: not "" }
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
