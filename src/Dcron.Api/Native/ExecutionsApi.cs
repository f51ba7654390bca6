using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;

namespace Dcron.Api.Native;

/// <summary>Endpoints for executions and the outcome of each due time.</summary>
internal static class ExecutionsApi
{
    private static readonly TimeSpan DefaultTimeRange = TimeSpan.FromHours(24);

    // Short enough that a job due every second stays under the limit of due times.
    private static readonly TimeSpan FallbackTimeRange = TimeSpan.FromHours(2);

    internal static readonly string RangeTooLongMessage =
        $"the time range is too long for one response (at most {Accounting.MaxEntries} due times, fewer if each ran on many nodes); request a shorter range";

    internal static readonly Parameter SummaryParameter = Parameter.Flag(
        "summary",
        "For a finished execution on many nodes, return its `summary` and only a sample of its `attempts`. Much faster."
    );

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/jobs/{name}/executions", ListAsync)
            .Needs(Right.See)
            .Describe(
                "listExecutions",
                """
                Lists the job's executions without output, newest due time first, including unfinished ones. Executions of a deleted job remain
                available until they are trimmed from the history.
                """
            )
            .WithParameters(SummaryParameter, Parameter.Limit, Parameter.Cursor)
            .ReturnsList("Execution")
            .ReturnsProblems(ProblemKind.JobNotFound);
        api.MapGet("/jobs/{name}/accounting", ListDueTimeOutcomesAsync)
            .Needs(Right.See)
            .Describe(
                "accountForJob",
                """
                Returns the outcome of each due time, oldest first. Manual runs have no due time and are not included. Due times before the job's last
                change come from the history alone; later ones also come from the schedule. One request covers at most 10,000 due times, or fewer if
                each ran on many nodes. A longer time range is rejected.
                """
            )
            .WithParameters(
                Parameter.Time(
                    "from",
                    "Start of the time range, inclusive. Defaults to 24 hours before `to`, or to 2 hours if 24 hours contain too "
                        + "many due times.",
                    "2026-11-23T00:00:00Z"
                ),
                Parameter.Time("to", "End of the time range, inclusive. Defaults to now.", "2035-11-25T00:00:00Z")
            )
            .ReturnsList("AccountingEntry")
            .ReturnsProblems(ProblemKind.JobNotFound);
        api.MapGet("/jobs/{name}/why", WhyApi.ExplainRunsAsync)
            .Needs(Right.See)
            .Describe(
                "explainJob",
                """
                Explains why the job did or did not run. Covers the last 20 due times by default, those between `from` and `to`, or the one at `at`.
                If nothing was due at `at`, it covers the nearest due times before and after.
                """
            )
            .WithParameters(
                Parameter.Time(
                    "at",
                    "A single point in time. Cannot be combined with `from` or `to`.",
                    "2026-11-24T03:00:00Z"
                ),
                Parameter.Time("from", "Start of the time range, inclusive.", "2026-11-23T00:00:00Z"),
                Parameter.Time("to", "End of the time range, inclusive. Defaults to now.", "2035-11-25T00:00:00Z")
            )
            .Returns(200, "Why")
            .ReturnsProblems(ProblemKind.JobNotFound);
        api.MapGet("/executions/{id}", ShowAsync)
            .Needs(Right.See)
            .Describe("showExecution", "Returns an execution with its recorded output.")
            .Returns(200, "Execution")
            .ReturnsProblems(ProblemKind.ExecutionNotFound);
        api.MapGet("/executions/{id}/output", OutputApi.ReadAsync)
            .DisableRateLimiting()
            .Needs(Right.See)
            .Describe(
                "readOutput",
                """
                Returns an attempt's output as text, or as resumable server-sent events with `Accept: text/event-stream`. `X-Dcron-Attempt` identifies
                the attempt as `node/number`. Output of a running attempt is streamed from its node and is not interrupted by a scheduler failover.
                Output of a finished attempt comes from the history. With `follow`, the request waits for an attempt that has not started yet.

                When resuming after a lost connection, specify `node` and `attempt`, or you may get the output of a retry instead. `offset` is
                approximate for recorded output that was not valid UTF-8.
                """
            )
            .WithParameters(
                Parameter.Flag(
                    "follow",
                    "Stream the output until the attempt finishes. By default, only the output so far is returned."
                ),
                Parameter.FreeText("node", "Filter attempts by node.", "a"),
                Parameter.Number(
                    "attempt",
                    "Filter by attempt number. Defaults to the most recently started matching attempt.",
                    otherwise: null,
                    1,
                    int.MaxValue
                ),
                Parameter.Number("offset", "Start at this byte offset in the output.", 0, 0, null),
                Parameter.Header("Last-Event-ID", "Resume after this event. Equivalent to `offset`.", "4")
            )
            .Returns(200, "OutputText", type: "text/plain")
            .Returns(200, "OutputEvents", type: "text/event-stream")
            .ReturnsProblems(ProblemKind.ExecutionNotFound, ProblemKind.AttemptNotFound);
        OutputDeletionApi.Map(api);
        api.MapPost("/executions/{id}/mark-succeeded", RunsApi.MarkSucceededAsync)
            .Needs(Right.Operate)
            .Describe(
                "markSucceeded",
                """
                Marks a failed or skipped due time as succeeded without running it, and lets its dependent jobs continue. The failed execution stays
                in the history. The mark is a further execution with the outcome `Skipped` and `marked: true`. Rejected if the due time is running or
                has succeeded. Returns once the mark is stored durably. The request is safe to repeat. Needs storage format 3.
                """
            )
            .WithBody("MarkRequest")
            .Returns(200, "Marked")
            .ReturnsProblems(ProblemKind.ExecutionNotFound, ProblemKind.Refused);

        api.MapPost("/executions/{id}/kill", RunsApi.KillAsync)
            .Needs(Right.Operate)
            .Describe(
                "killExecution",
                """
                Kills an unfinished execution and all of its processes. Running attempts get SIGTERM, then SIGKILL after the job's `killGrace`.
                Pending attempts do not start, and there are no retries. Returns once the kill is stored durably. The outcome becomes `Cancelled` when
                every node has stopped it. Rejected if the execution has already finished. The request is safe to repeat.
                """
            )
            .WithOptionalBody("KillRequest")
            .Returns(202, "Killed")
            .ReturnsProblems(ProblemKind.ExecutionNotFound, ProblemKind.Refused);
    }

    private static async Task<IResult> ListAsync(HttpContext http, string name, IDcronClient client)
    {
        if (PathNames.Validate(name, out JobId job) is { } badName)
            return badName;
        var list = "executions of " + job;
        var query = new QueryReader(http.Request, "summary", "limit", "cursor");
        var summarized = query.GetFlag("summary");
        var limit = query.GetNumber("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        var position = query.GetCursorPosition(list);
        if (query.ValidationError is { } refusal)
            return refusal;

        var page = await client.ListExecutionsAsync(job, position, limit, http.RequestAborted, summarized);
        // A deleted job's history stays readable, so return 404 only if there is no history either.
        if (page.Items.IsEmpty && position is null && await client.FindJobAsync(job, http.RequestAborted) is null)
            return ApiProblem.NotFound(job);
        var next = page.Next is null ? null : Cursor.EncodeForFilteredList(http, list, page.Next);
        var executions = summarized ? page.Items.Select(ExecutionViews.WithSampleAttempts) : page.Items;
        return JsonReply.CreateList(executions.Select(execution => execution.ToResponse(withOutput: false)), next);
    }

    private static async Task<IResult> ShowAsync(HttpContext http, string id, IDcronClient client)
    {
        if (PathNames.Validate(id, out ExecutionId execution) is { } badId)
            return badId;
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var view = await client.FindExecutionAsync(execution, http.RequestAborted);
        return view is null ? ApiProblem.NotFound(execution) : JsonReply.Create(view.ToResponse(withOutput: true));
    }

    private static async Task<IResult> ListDueTimeOutcomesAsync(
        HttpContext http,
        string name,
        IDcronClient client,
        TimeProvider clock
    )
    {
        if (PathNames.Validate(name, out JobId job) is { } badName)
            return badName;
        var query = new QueryReader(http.Request, "from", "to");
        var to = query.GetTime("to") ?? clock.GetUtcNow();
        var requestedFrom = query.GetTime("from");
        if (query.ValidationError is null && requestedFrom > to)
            query.AddError("from", "must not be after 'to', which defaults to now");
        if (query.ValidationError is { } refusal)
            return refusal;

        DateTimeOffset[] rangeStarts = requestedFrom is { } given
            ? [given]
            : [to - DefaultTimeRange, to - FallbackTimeRange];
        foreach (var from in rangeStarts)
        {
            try
            {
                // 'from' is inclusive in the API, but exclusive in the client method.
                var entries = await client.ListDueTimeOutcomesAsync(
                    job,
                    from.AddTicks(-1),
                    to,
                    http.RequestAborted,
                    withCandidates: true
                );
                return entries is { } found
                    ? JsonReply.CreateList(found.Select(entry => entry.ToResponse()))
                    : ApiProblem.NotFound(job);
            }
            catch (TooManyDueTimesException)
            {
                // Try the shorter range.
            }
        }

        query.AddError("from", RangeTooLongMessage);
        return query.ValidationError!;
    }
}
