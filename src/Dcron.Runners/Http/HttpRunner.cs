using System.Text.RegularExpressions;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;

namespace Dcron.Runners.Http;

/// <summary>Sends one HTTP request, reads the whole response and evaluates it. Only the attempt's timeout
/// applies.</summary>
public sealed class HttpRunner : IWorkRunner
{
    /// <summary>Bytes at each end of the body that are matched against the expected pattern.</summary>
    public const int MatchedBytesPerBodyEnd = OutputBuffer.DefaultCapacity;

    private readonly HttpClients clients = new();

    public string Kind => HttpWork.KindName;

    public async ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop)
    {
        var work = (HttpWork)run.Attempt.Work;
        run.Output.StartStreamingToFiles(run.OutputFiles, run.Clock);
        HttpRequestMessage? sent = null;
        try
        {
            using var request = sent = HttpRequests.Create(work, run);
            run.Rules.Policy.CheckRequest(run.Attempt, request.RequestUri!, HttpRequests.FindHostHeader(request));
            if (work.Remark is { } remark)
                run.Output.Append(remark + "\n");
            if (work.Verbose)
                run.Output.Append(HttpHeaderFormatter.FormatRequest(request, work));
            var client = await clients.GetAsync(work.Tls, run, stop);
            using var response = work.ExpectedStatus.Any(Redirects.IsRedirect)
                ? await client.SendAsync(request, work, run.Clock, stop)
                : await Redirects.SendAsync(client, request, run, stop);
            return await EvaluateResponseAsync(work, response, run.Output, stop);
        }
        catch (CannotSendException fault)
        {
            return RunEnd.Failed($"not sent: {fault.Message}");
        }
        catch (HttpRequestException fault)
        {
            return RunEnd.Failed(HttpFailures.DescribeFailure(sent!.RequestUri!, FindProxyAddress(sent), fault));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return RunEnd.Failed("stopped before the answer came");
        }
    }

    private static async ValueTask<RunEnd> EvaluateResponseAsync(
        HttpWork work,
        HttpResponseMessage response,
        OutputBuffer output,
        CancellationToken stop
    )
    {
        var status = (int)response.StatusCode;
        // A verbose job gets the status line and headers in every output file, even a body-only one.
        output.Files?.IsWritingHttpStatusLine = !work.Verbose;
        var headers = work.Verbose ? HttpHeaderFormatter.FormatResponse(response, work) : "";
        output.Append($"HTTP/{response.Version} {status} {response.ReasonPhrase}\n{headers}\n");
        output.Files?.IsWritingHttpStatusLine = false;
        var matched = work.ExpectedBody is null ? null : new OutputBuffer(2 * MatchedBytesPerBodyEnd);
        var body = new HttpBody(response.Content, matched is null ? [output] : [output, matched]);
        try
        {
            await body.ReadAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return RunEnd.Failed("stopped while the answer was being read", status);
        }
        catch (Exception fault) when (fault is HttpRequestException or IOException)
        {
            var cause = HttpFailures.GetInnermostMessage(fault);
            return RunEnd.Failed($"the answer broke off after {body.BytesRead} bytes: {cause}", status);
        }
        // Brotli's decoder throws the second type.
        catch (Exception fault)
            when (fault is InvalidDataException or (InvalidOperationException and not ObjectDisposedException))
        {
            var reason =
                $"the response cannot be decoded after {body.BytesRead} bytes; check the server's Content-Encoding header";
            return RunEnd.Failed(reason, status);
        }

        if (IsExpectedStatus(work, status))
            return work.ExpectedBody is { } pattern ? MatchBody(pattern, matched!, status) : RunEnd.Succeeded(status);
        var proxy = HttpFailures.FormatProxySuffix(FindProxyAddress(response.RequestMessage));
        return RunEnd.Failed(DescribeUnexpectedStatus(work, status) + proxy, status);
    }

    private static string? FindProxyAddress(HttpRequestMessage? request) =>
        request?.RequestUri is { } url ? ProxyRules.GetProxyAddress(HttpClient.DefaultProxy, url) : null;

    private static bool IsExpectedStatus(HttpWork work, int status) =>
        work.AnyStatus
        || (work.ExpectedStatus.IsDefaultOrEmpty ? status is >= 200 and < 300 : work.ExpectedStatus.Contains(status));

    private static string DescribeUnexpectedStatus(HttpWork work, int status)
    {
        var expected = work.ExpectedStatus.IsDefaultOrEmpty
            ? "200 to 299"
            : string.Join(", ", work.ExpectedStatus.Select(s => s.ToString(CultureInfo.InvariantCulture)));
        var redirects = Redirects.IsRedirect(status)
            ? $"; redirects are followed {Redirects.MaxRedirects} times at most, and never from https to http"
            : "";
        return $"status {status}, expected {expected}{redirects}";
    }

    private static RunEnd MatchBody(string pattern, OutputBuffer body, int status)
    {
        try
        {
            if (HttpWork.CompileBodyPattern(pattern).IsMatch(body.ToRawText()))
                return RunEnd.Succeeded(status);
            var scope = body.OmittedBytes > 0 ? $" in its first and last {MatchedBytesPerBodyEnd} bytes" : "";
            return RunEnd.Failed($"the body does not match '{pattern}'{scope}", status);
        }
        catch (RegexMatchTimeoutException fault)
        {
            var seconds = fault.MatchTimeout.TotalSeconds;
            return RunEnd.Failed($"matching the body timed out after {seconds:0} s; simplify expectedBody", status);
        }
        catch (Exception fault) when (fault is ArgumentException or NotSupportedException)
        {
            var reason = $"the expected body is no regular expression that can be used here: {fault.Message}";
            return RunEnd.Failed(reason, status);
        }
    }
}
