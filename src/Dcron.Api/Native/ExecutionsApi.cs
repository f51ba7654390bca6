using Dcron.Actors.Client;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Contracts.Errors;
using Dcron.Core.History;
using Dcron.Core.Identity;

namespace Dcron.Api.Native;

/// <summary>Executions, and what became of each due time.</summary>
internal static class ExecutionsApi
{
    private static readonly TimeSpan DefaultWindow = TimeSpan.FromHours(24);

    // A job due every second has fewer due times in it than are accounted for at once.
    private static readonly TimeSpan BusyWindow = TimeSpan.FromHours(2);

    /// <summary>What is wrong with the beginning of a time that holds too many due times.</summary>
    internal static readonly string TooMuch =
        $"there is more to tell of the time from then to 'to' than fits into one answer ({Accounting.MaxEntries} due times, fewer where each ran on many nodes); ask for a shorter time";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/jobs/{name}/executions", ListAsync).Needs(Right.See)
            .Describe("listExecutions", """
                The job's executions, newest due time first, open ones included, without output. Those of a deleted job stay readable
                while they are kept.
                """)
            .Takes(Parameter.Limit, Parameter.Cursor)
            .AnswersList("Execution")
            .Refuses(ProblemKind.JobNotFound);
        api.MapGet("/jobs/{name}/accounting", AccountAsync).Needs(Right.See)
            .Describe("accountForJob", """
                What became of each due time: one entry for each, oldest first. Runs by hand have no due time and are left out. Due
                times before the job's last change are known by what is recorded of them, later ones also by the schedule. At most
                10,000 are accounted for at once, fewer where each ran on many nodes; a longer time that was asked for is refused.
                """)
            .Takes(
                Parameter.Time("from", "Included. When left out: 24 hours before `to`, or 2 hours where 24 have too many due times.", "2026-11-23T00:00:00Z"),
                Parameter.Time("to", "Included; now when left out.", "2035-11-25T00:00:00Z"))
            .AnswersList("AccountingEntry")
            .Refuses(ProblemKind.JobNotFound);
        api.MapGet("/jobs/{name}/why", WhyApi.ShowAsync).Needs(Right.See)
            .Describe("explainJob", """
                Why the job ran, or did not. Of the last 20 due times, of those from `from` to `to`, or of the one at `at` and, where
                there was none, of the nearest on either side.
                """)
            .Takes(
                Parameter.Time("at", "One instant; without `from` and `to`.", "2026-11-24T03:00:00Z"),
                Parameter.Time("from", "Included.", "2026-11-23T00:00:00Z"),
                Parameter.Time("to", "Included; now when left out.", "2035-11-25T00:00:00Z"))
            .Answers(200, "Why")
            .Refuses(ProblemKind.JobNotFound);
        api.MapGet("/executions/{id}", ShowAsync).Needs(Right.See)
            .Describe("showExecution", "One execution with its output as far as it is recorded.")
            .Answers(200, "Execution")
            .Refuses(ProblemKind.ExecutionNotFound);
        api.MapGet("/executions/{id}/output", OutputApi.ReadAsync).DisableRateLimiting().Needs(Right.See)
            .Describe("readOutput", """
                What an attempt writes, as text or, with `Accept: text/event-stream`, as events that tell where to go on.
                `X-Dcron-Attempt` tells which attempt it is, as `node/number`. While it runs the output comes from its node, and a
                takeover of the scheduler does not disturb that; afterwards from the history. With `follow` the answer waits for an
                attempt that has not begun.

                Who goes on after a lost connection names `node` and `attempt`, or a retry may be taken for the attempt. In recorded
                output that was no UTF-8 text, `offset` is a guess.
                """)
            .Takes(
                Parameter.Flag("follow", "While it runs, until it has ended; else what there is now."),
                Parameter.OfText("node", "Only attempts on this node.", "a"),
                Parameter.Number("attempt", "Only attempts with this number; left out: of those that match, the one that started last.", otherwise: null, 1, int.MaxValue),
                Parameter.Number("offset", "Begin at this byte of what it wrote.", 0, 0, null),
                Parameter.Header("Last-Event-ID", "The same, by the last event that was seen.", "4"))
            .Answers(200, "OutputText", type: "text/plain")
            .Answers(200, "OutputEvents", type: "text/event-stream")
            .Refuses(ProblemKind.ExecutionNotFound, ProblemKind.AttemptNotFound);
        api.MapPost("/executions/{id}/kill", RunsApi.KillAsync).Needs(Right.Operate)
            .Describe("killExecution", """
                Ends an execution that is open, with all of its processes. What runs gets SIGTERM, and SIGKILL after the job's
                `killGrace`; what has not started never will, and nothing is tried again. The answer comes once that is durable; the
                outcome `Cancelled` follows when every node has stopped it. Refused when it has ended; repeating it is safe.
                """)
            .MayHaveBody("KillRequest")
            .Answers(202, "Killed")
            .Refuses(ProblemKind.ExecutionNotFound, ProblemKind.Refused);
    }

    private static async Task<IResult> ListAsync(HttpContext http, string name, IDcronClient client)
    {
        if (PathNames.Refuse(name, out JobId job) is { } badName) return badName;
        var list = "executions of " + job;
        var query = new QueryReader(http.Request, "limit", "cursor");
        var limit = query.Number("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        var place = query.Place(list);
        if (query.Refusal is { } refusal) return refusal;

        var page = await client.ListExecutionsAsync(job, place, limit, http.RequestAborted);
        // A deleted job's history stays readable; only a name without any is unknown.
        if (page.Items.IsEmpty && place is null && await client.FindJobAsync(job, http.RequestAborted) is null) return ApiProblem.NotFound(job);
        var next = page.Next is null ? null : Cursor.WriteFiltered(http, list, page.Next);
        return JsonAnswer.List(page.Items.Select(execution => execution.ToResponse(withOutput: false)), next);
    }

    private static async Task<IResult> ShowAsync(HttpContext http, string id, IDcronClient client)
    {
        if (PathNames.Refuse(id, out ExecutionId execution) is { } badId) return badId;
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var view = await client.FindExecutionAsync(execution, http.RequestAborted);
        return view is null ? ApiProblem.NotFound(execution) : JsonAnswer.Of(view.ToResponse(withOutput: true));
    }

    private static async Task<IResult> AccountAsync(HttpContext http, string name, IDcronClient client, TimeProvider clock)
    {
        if (PathNames.Refuse(name, out JobId job) is { } badName) return badName;
        var query = new QueryReader(http.Request, "from", "to");
        var to = query.Time("to") ?? clock.GetUtcNow();
        var asked = query.Time("from");
        if (query.Refusal is null && asked > to) query.Wrong("from", "must not be after 'to', which is now when it is left out");
        if (query.Refusal is { } refusal) return refusal;

        DateTimeOffset[] beginnings = asked is { } given ? [given] : [to - DefaultWindow, to - BusyWindow];
        foreach (var from in beginnings)
        {
            try
            {
                return await AnswerAsync(http, client, job, from, to);
            }
            catch (TooManyDueTimesException)
            {
                // A shorter time, then.
            }
        }

        query.Wrong("from", TooMuch);
        return query.Refusal!;
    }

    private static async Task<IResult> AnswerAsync(HttpContext http, IDcronClient client, JobId job, DateTimeOffset from, DateTimeOffset to)
    {
        // Whoever asks from a due time means to see it; the client excludes it.
        var entries = await client.AccountAsync(job, from.AddTicks(-1), to, http.RequestAborted);
        return entries is { } found ? JsonAnswer.List(found.Select(entry => entry.ToResponse())) : ApiProblem.NotFound(job);
    }
}
