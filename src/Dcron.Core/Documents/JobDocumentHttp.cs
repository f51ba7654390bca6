using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Work;
using static Dcron.Core.Documents.JobDocumentWork;
using static Dcron.Core.Documents.JobDocumentWriter;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes work of the kind <c>http</c>.</summary>
internal static class JobDocumentHttp
{
    private static readonly TextRule Url = new(8192, "https://example.org/refresh");
    private static readonly TextRule HeaderValue = new(8192, "application/json", Empty: true);
    private static readonly TextRule Pattern = new(4096, "^ok");
    private static readonly TextRule Remark = new(1024);

    public static HttpWork ReadHttp(JobDocumentObject work)
    {
        if (!work.Has("url")) work.Wrong("url", "is missing", Url.Example);
        var url = work.Text("url", Url);
        if (url is not null && WrongUrl(url) is { } wrong) work.Wrong("url", wrong, Url.Example);
        var method = work.Text("method", Name with { Example = "POST" }) ?? "GET";
        if (!method.All(char.IsAsciiLetterUpper) || method is "CONNECT")
            work.Wrong("method", "is not a valid HTTP method: use upper-case letters (CONNECT is not allowed)", "POST");

        return new HttpWork
        {
            Url = url ?? "",
            Method = method,
            Headers = work.Map("headers", 100, HeaderValue, """{"Accept": "application/json"}""", WrongHeader) is { } headers
                ? CheckHeaders(work, headers)
                : ImmutableSortedDictionary<string, string>.Empty,
            Body = work.Text("body", Content),
            ExpectedStatus = IsAnyStatus(work) ? [] : work.Wholes("expectedStatus", 50, 100, 599, 200) ?? [],
            AnyStatus = IsAnyStatus(work),
            ExpectedBody = ReadPattern(work),
            Verbose = work.Flag("verbose") ?? false,
            Remark = work.Text("remark", Remark),
            NewConnection = work.Flag("newConnection") ?? false,
            Tls = ReadTls(work, url),
        };
    }

    public static void WriteHttp(Utf8JsonWriter writer, HttpWork http)
    {
        Text(writer, "method", http.Method, "GET");
        writer.WriteString("url", http.Url);
        Map(writer, "headers", http.Headers);
        Text(writer, "body", http.Body);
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
            foreach (var status in http.ExpectedStatus) writer.WriteNumberValue(status);
            writer.WriteEndArray();
        }

        Text(writer, "expectedBody", http.ExpectedBody);
        if (http.Verbose) writer.WriteBoolean("verbose", true);
        Text(writer, "remark", http.Remark);
        if (http.NewConnection) writer.WriteBoolean("newConnection", true);
        if (http.Tls == HttpTls.Default) return;
        writer.WriteStartObject("tls");
        if (http.Tls.SkipVerify) writer.WriteBoolean("skipVerify", true);
        Text(writer, "caFile", http.Tls.CaFile);
        Text(writer, "certificateFile", http.Tls.CertificateFile);
        Text(writer, "keyFile", http.Tls.KeyFile);
        writer.WriteEndObject();
    }

    private static bool IsAnyStatus(JobDocumentObject work) =>
        work.Take("expectedStatus") is { } word && JobDocumentObject.IsWord(word, JobDocumentWords.AnyStatus);

    private static string? ReadPattern(JobDocumentObject work)
    {
        var pattern = work.Text("expectedBody", Pattern);
        if (pattern is null) return null;
        try
        {
            HttpWork.BodyPattern(pattern);
        }
        catch (ArgumentException e)
        {
            work.Wrong("expectedBody", $"is not a valid regular expression: {TextRule.Shown(e.Message)}", Pattern.Example);
        }
        catch (NotSupportedException)
        {
            work.Wrong("expectedBody", "must not use lookarounds, backreferences or very large repeat counts, because matching must take linear time",
                Pattern.Example);
        }

        return pattern;
    }

    private static HttpTls ReadTls(JobDocumentObject work, string? url)
    {
        if (work.Child("tls", """{"caFile": "/etc/ssl/ours.pem"}""") is not { } tls) return HttpTls.Default;
        var pem = FilePath with { Example = "/etc/ssl/ours.pem" };
        var read = new HttpTls(tls.Flag("skipVerify") ?? false, tls.Text("caFile", pem), tls.Text("certificateFile", pem), tls.Text("keyFile", pem));
        if (read is { SkipVerify: true, CaFile: not null }) tls.Wrong("caFile", "cannot be combined with skipVerify: true; remove one");
        if (read is { KeyFile: not null, CertificateFile: null }
            && !tls.Has("certificateFile")) tls.Wrong("certificateFile", "is required when keyFile is set", pem.Example);
        if (url is not null && read != HttpTls.Default && url.StartsWith("http:", StringComparison.OrdinalIgnoreCase))
            tls.Wrong("", "applies only to an https URL; omit it");
        tls.Close();
        return read;
    }

    private static ImmutableSortedDictionary<string, string> CheckHeaders(JobDocumentObject work, ImmutableSortedDictionary<string, string> headers)
    {
        foreach (var twice in headers.Keys.GroupBy(name => name, StringComparer.OrdinalIgnoreCase).Where(group => group.Count() > 1))
            work.Wrong($"headers.{twice.Last()}", "is specified twice (header names are case-insensitive); remove one");
        foreach (var (name, value) in headers)
            if (!value.All(char.IsAscii)) work.Wrong($"headers.{name}", "must be ASCII", HeaderValue.Example);

        return headers;
    }

    private static string? WrongUrl(string url)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https") || uri.Host.Length == 0)
            return "must be an absolute http or https URL";
        if (url.Any(char.IsWhiteSpace)) return "must not contain whitespace; write %20 for a space";
        return uri.UserInfo.Length > 0 ? "must not contain a user name or password, which would not be sent; use an Authorization header" : null;
    }

    private static string? WrongHeader(string name)
    {
        if (name.Length is 0 or > 128 || !name.All(c => char.IsAsciiLetterOrDigit(c) || "!#$%&'*+-.^_`|~".Contains(c))) return "is not a valid header name";
        return name.ToLowerInvariant() is "content-length" or "transfer-encoding" or "connection" ? "is set automatically by the node; omit it"
            : null;
    }
}
