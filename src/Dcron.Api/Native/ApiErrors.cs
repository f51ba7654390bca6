using System.Diagnostics;
using Dcron.Api.Authentication;
using Dcron.Api.Http;

namespace Dcron.Api.Native;

/// <summary>Reports every error as problem details, without exposing the internals of unexpected exceptions.</summary>
internal sealed partial class ApiErrors(ILogger<ApiErrors> log)
{
    public async Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        http.Response.Headers.XContentTypeOptions = "nosniff";
        http.Response.Headers.CacheControl = "no-store";
        try
        {
            await next(http);
            if (ProblemForEmptyResponse(http) is { } bare)
                await bare.ExecuteAsync(http);
        }
        catch (Exception e) when (http.RequestAborted.IsCancellationRequested)
        {
            LogClientDisconnected(http.Request.Method, http.Request.Path, e.Message);
        }
        catch (RefusalException) when (http.Response.HasStarted)
        {
            // The caller's token became invalid while the response was being sent.
            http.Abort();
        }
        catch (Exception e) when (http.Response.HasStarted)
        {
            LogErrorWhileSending(e, http.Request.Method, http.Request.Path);
            http.Abort();
        }
        catch (Exception e)
        {
            await ToProblem(e, http).ExecuteAsync(http);
        }
    }

    /// <summary>Returns a problem for an error that routing reported with only a status code.</summary>
    private static ApiProblem? ProblemForEmptyResponse(HttpContext http)
    {
        var request = http.Request;
        var response = http.Response;
        if (response.HasStarted || response.ContentType is not null)
            return null;
        return response.StatusCode switch
        {
            StatusCodes.Status404NotFound => new ApiProblem(
                ProblemKind.PathNotFound,
                $"Path {Excerpt.TruncateForErrorMessage(request.Path)} not found. The API is at /api, the Dkron API at /v1, health checks at /health and metrics at /metrics."
            ),
            StatusCodes.Status405MethodNotAllowed => new ApiProblem(
                ProblemKind.MethodNotAllowed,
                $"Method {request.Method} is not allowed for {Excerpt.TruncateForErrorMessage(request.Path)}. Allowed methods: {response.Headers.Allow}."
            ),
            >= 400 and var status => CreateBadRequest(status, "The HTTP server rejected the request."),
            _ => null,
        };
    }

    private static ApiProblem CreateBadRequest(int status, string detail) =>
        new(ProblemKind.BadRequest with { Status = status }, detail);

    private ApiProblem ToProblem(Exception e, HttpContext http)
    {
        switch (e)
        {
            case RefusalException refusal:
                return refusal.ToProblem(http.Response);
            case SchedulerUnavailableException unavailable:
                return new(ProblemKind.SchedulerUnavailable, e.Message) { IsSafeToRetry = unavailable.IsSafeToRetry };
            case OperationCanceledException:
                return new ApiProblem(
                    ProblemKind.SchedulerUnavailable,
                    "The request timed out, or this node is shutting down. A change may or may not have been applied, so check before retrying."
                )
                {
                    IsSafeToRetry = HttpMethods.IsGet(http.Request.Method),
                };
            case BadHttpRequestException bad:
                return CreateBadRequest(bad.StatusCode, bad.Message);
            default:
                var trace = Activity.Current?.TraceId.ToString() ?? http.TraceIdentifier;
                LogInternalError(e, http.Request.Method, http.Request.Path, trace);
                var detail =
                    $"Internal error in Dcron, not caused by your request. Search the node's log for trace id {trace}.";
                return new ApiProblem(ProblemKind.Internal, detail, [], trace);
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
        Level = LogLevel.Error,
        Message = "{Method} {Path} failed with an internal error while sending the response; connection aborted"
    )]
    private partial void LogErrorWhileSending(Exception e, string method, string path);

    [LoggerMessage(
        EventId = 3,
        Level = LogLevel.Debug,
        Message = "{Method} {Path}: the client disconnected before the response ({Reason})"
    )]
    private partial void LogClientDisconnected(string method, string path, string reason);
}
