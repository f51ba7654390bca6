using System.Collections.Frozen;
using System.Globalization;

namespace Dcron.Application.Dkron;

/// <summary>Converts the configuration of Dkron's http executor to and from Dcron's.</summary>
internal static partial class DkronHttp
{
    private const int DefaultTimeoutSeconds = 30;
    private const int MaxTimeoutSeconds = 30 * 24 * 3600;

    private const string InvalidHeadersNote =
        "headers is not a JSON array of texts such as [\"Accept: text/plain\"]: the request is sent without headers";

    /// <summary>The status codes that Dcron accepts by default. Dkron needs them listed.</summary>
    private const string DefaultSuccessCodes = "200,201,202,203,204,205,206";

    // These headers are often copied into a job from a browser or curl. The node sets them itself, so a job's values
    // could only be wrong.
    private static readonly FrozenSet<string> ReservedHeaders = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "Connection",
        "Content-Length",
        "Transfer-Encoding"
    );

    /// <exception cref="FormatException">Dkron would accept the configuration, but every run would fail.</exception>
    public static DkronWork FromDkronJob(DkronJob job)
    {
        var url = ReadUrl(job, out var authorization);
        var notes = new List<string>();
        var lines = ParseHeaderLines(job.GetExecutorSetting("headers"));
        if (lines is null)
            notes.Add(InvalidHeadersNote);
        var headers = ParseHeaders(lines ?? [], notes);
        if (authorization is not null && !headers.ContainsKey("Authorization"))
            headers = headers.Add("Authorization", authorization);
        var codes = ParseStatusCodes(job.GetExecutorSetting("expectCode"));
        var method = job.GetExecutorSetting("method") ?? throw new FormatException("it has no method");
        var work = new HttpWork
        {
            Method = method.ToUpperInvariant(),
            Url = url,
            Headers = headers,
            Body = job.GetExecutorSetting("body"),
            ExpectedStatus = codes,
            AnyStatus = codes.IsEmpty,
            ExpectedBody = ValidatePattern(job.GetExecutorSetting("expectBody")),
            Verbose = job.GetExecutorSetting("debug") is not null,
            Remark = lines is null ? InvalidHeadersNote : null,
            Tls = url.StartsWith("https:", StringComparison.OrdinalIgnoreCase) ? ReadTls(job) : HttpTls.Default,
        };
        return new DkronWork(work, ReadTimeout(job), [.. notes]);
    }

    public static ImmutableSortedDictionary<string, string> ToDkronConfig(HttpWork http, JobDefinition job)
    {
        var config = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        config["method"] = http.Method;
        config["url"] = http.Url;
        if (!http.Headers.IsEmpty)
            config["headers"] = FormatHeaders(http.Headers);
        if (http.Body is { } body)
            config["body"] = body;
        if (!http.AnyStatus)
            config["expectCode"] = http.ExpectedStatus.IsEmpty
                ? DefaultSuccessCodes
                : string.Join(',', http.ExpectedStatus);
        if (http.ExpectedBody is { } pattern)
            config["expectBody"] = pattern;
        if (http.Verbose)
            config["debug"] = "true";
        if (http.Tls.SkipVerify)
            config["tlsNoVerifyPeer"] = "true";
        if (http.Tls.CaFile is { } ca)
            config["tlsRootCAsFile"] = ca;
        if (http.Tls.CertificateFile is { } certificate)
            config["tlsCertificateFile"] = certificate;
        if (http.Tls.KeyFile is { } key)
            config["tlsCertificateKeyFile"] = key;
        AddTimeout(config, job);
        return config.ToImmutable();
    }

    public static void AddTimeout(IDictionary<string, string> config, JobDefinition job)
    {
        var seconds = job.Timeout is { } timeout ? (long)Math.Ceiling(timeout.TotalSeconds) : MaxTimeoutSeconds;
        if (seconds != DefaultTimeoutSeconds)
            config["timeout"] = seconds.ToString(CultureInfo.InvariantCulture);
    }

    private static string ReadUrl(DkronJob job, out string? authorization)
    {
        authorization = null;
        var text = job.GetExecutorSetting("url") ?? throw new FormatException("it has no url");
        if (
            !Uri.TryCreate(text, UriKind.Absolute, out var url)
            || url.Scheme is not ("http" or "https")
            || text.Any(char.IsWhiteSpace)
        )
            throw new FormatException($"'{Redaction.RedactText(text)}' is not an absolute http or https address");
        if (url.UserInfo.Length == 0)
            return text;

        // Dcron stores credentials only in headers.
        authorization = "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo)));
        return text.Replace(url.UserInfo + "@", "", StringComparison.Ordinal);
    }

    private static ImmutableSortedDictionary<string, string> ParseHeaders(string[] lines, List<string> notes)
    {
        var headers = new SortedDictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var line in lines)
        {
            var colon = line.IndexOf(':', StringComparison.Ordinal);
            // A colon after a space belongs to the value, as in "Authorization Basic user:password".
            if (colon <= 0 || line[..colon].Trim().AsSpan().ContainsAny(' ', '='))
                throw new FormatException($"the header '{MaskHeaderValue(line)}' has no colon");
            var name = line[..colon].Trim();
            var value = line[(colon + 1)..].Trim();
            if (!value.All(char.IsAscii))
                throw new FormatException($"the header {name} has letters that are not ASCII");
            if (ReservedHeaders.Contains(name))
            {
                notes.Add($"headers: {name} is set by the node itself");
                continue;
            }

            headers[name] = headers.TryGetValue(name, out var before) ? $"{before}, {value}" : value;
        }

        return headers.ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    /// <summary>Removes the header value or URL password that release 0.2.0 quoted in a stored job's error
    /// reason.</summary>
    public static string RedactCredentials(string reason)
    {
        const string start = "executor http: the header '",
            end = "' has no colon";
        if (reason.EndsWith("' is not an absolute http or https address", StringComparison.Ordinal))
            return Redaction.RedactText(reason);
        return
            reason.Length >= start.Length + end.Length
            && reason.StartsWith(start, StringComparison.Ordinal)
            && reason.EndsWith(end, StringComparison.Ordinal)
            ? start + MaskHeaderValue(reason[start.Length..^end.Length]) + end
            : reason;
    }

    // Keeps only what looks like a header name: viewers and auditors can read the error.
    private static string MaskHeaderValue(string line)
    {
        if (line.Split([' ', '='], 2) is not [{ Length: > 0 } name, .. var rest])
            return SecretNames.Mask;
        if (!name.All(c => char.IsAsciiLetter(c) || c == '-'))
            return SecretNames.Mask;
        return rest is [] ? name : $"{name} {SecretNames.Mask}";
    }

    // Returns null for invalid JSON. Dkron then sends the request without headers.
    public static string[]? ParseHeaderLines(string? json)
    {
        if (json is null)
            return [];
        try
        {
            return [.. (JsonSerializer.Deserialize<string?[]>(json) ?? []).Select(line => line ?? "")];
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static string FormatHeaders(ImmutableSortedDictionary<string, string> headers) =>
        JsonSerializer.Serialize(
            headers.Select(h => $"{h.Key}: {h.Value}"),
            new JsonSerializerOptions { Encoder = JobDocument.WriterOptions.Encoder }
        );

    // Dkron searches the text for the status code, so any separator works.
    private static ImmutableArray<int> ParseStatusCodes(string? text)
    {
        if (text is null)
            return [];
        var matches = StatusCodePattern().Matches(text);
        if (matches.Count == 0)
            throw new FormatException($"expectCode '{text}' names no status code");
        var codes = matches.Select(code => int.Parse(code.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture));
        return [.. codes.Distinct()];
    }

    private static string? ValidatePattern(string? pattern)
    {
        if (pattern is null)
            return null;
        try
        {
            HttpWork.CompileBodyPattern(pattern);
            return pattern;
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            throw new FormatException($"expectBody is no regular expression that Dcron can match: {e.Message}", e);
        }
    }

    private static HttpTls ReadTls(DkronJob job)
    {
        var skip = DkronJob.IsTrue(job.GetExecutorSetting("tlsNoVerifyPeer"));
        return new HttpTls(
            skip,
            skip ? null : job.GetExecutorSetting("tlsRootCAsFile"),
            job.GetExecutorSetting("tlsCertificateFile"),
            job.GetExecutorSetting("tlsCertificateKeyFile")
        );
    }

    public static TimeSpan ReadTimeout(DkronJob job)
    {
        // Like Dkron, use the default for an unparsable value.
        var text = job.GetExecutorSetting("timeout");
        var isNumber = int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var seconds);
        return TimeSpan.FromSeconds(
            isNumber && seconds > 0 ? Math.Min(seconds, MaxTimeoutSeconds) : DefaultTimeoutSeconds
        );
    }

    [GeneratedRegex(@"(?<!\d)[1-5]\d\d(?!\d)", RegexOptions.CultureInvariant, System.Threading.Timeout.Infinite)]
    private static partial Regex StatusCodePattern();
}
