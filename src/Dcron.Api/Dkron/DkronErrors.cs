using System.Diagnostics;
using Dcron.Api.Authentication;

namespace Dcron.Api.Dkron;

/// <summary>Reports errors and unknown routes as Dkron does: with plain text or an empty body.</summary>
internal sealed partial class DkronErrors(ILogger<DkronErrors> log)
{
    public async Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        http.Response.Headers.XContentTypeOptions = "nosniff";
        try
        {
            await next(http);
            if (!http.Response.HasStarted && IsUnknownRoute(http))
            {
                http.Response.Headers.Remove("Allow");
                http.Response.Headers.Remove("X-Whom");
                await DkronReply.Text(StatusCodes.Status404NotFound, "404 page not found").ExecuteAsync(http);
            }
        }
        catch (Exception e) when (http.RequestAborted.IsCancellationRequested)
        {
            LogClientDisconnected(http.Request.Method, http.Request.Path, e.Message);
        }
        catch (Exception e) when (http.Response.HasStarted)
        {
            LogInternalError(e, http.Request.Method, http.Request.Path, http.TraceIdentifier);
            http.Abort();
        }
        catch (Exception e)
        {
            await ToReply(e, http).ExecuteAsync(http);
        }
    }

    // Dkron's router never returns 405.
    private static bool IsUnknownRoute(HttpContext http) =>
        http.Response.StatusCode == StatusCodes.Status405MethodNotAllowed
        || (http.Response.StatusCode == StatusCodes.Status404NotFound && http.GetEndpoint() is null);

    private DkronReply ToReply(Exception e, HttpContext http)
    {
        switch (e)
        {
            case RefusalException refusal:
                return DkronReply.Text(refusal.ToProblem(http.Response).Kind.Status, refusal.Message);
            case SchedulerUnavailableException unavailable:
                return DkronReply.Unavailable(e.Message, unavailable.IsSafeToRetry);
            case OperationCanceledException:
                return DkronReply.Unavailable(
                    "The answer did not come in time, or this node is stopping. Whether a change was carried out is not known: look before repeating it.",
                    isSafeToRetry: HttpMethods.IsGet(http.Request.Method)
                );
            case BadHttpRequestException bad:
                return DkronReply.Text(bad.StatusCode, bad.Message);
            default:
                var trace = Activity.Current?.TraceId.ToString() ?? http.TraceIdentifier;
                LogInternalError(e, http.Request.Method, http.Request.Path, trace);
                return DkronReply.Text(
                    StatusCodes.Status500InternalServerError,
                    $"A fault in Dcron, not in your request. The node's log tells more under trace id {trace}."
                );
        }
    }

    [LoggerMessage(
        EventId = 1,
        Level = LogLevel.Error,
        Message = "{Method} {Path} failed with an internal error (trace id {TraceId})"
    )]
    private partial void LogInternalError(Exception e, string method, string path, string traceId);

    [LoggerMessage(
        EventId = 2,
        Level = LogLevel.Debug,
        Message = "{Method} {Path}: the client disconnected before the response ({Reason})"
    )]
    private partial void LogClientDisconnected(string method, string path, string reason);
}
