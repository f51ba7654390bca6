using Dcron.Api.Http;
using Dcron.Application.Migration;
using Dcron.Core.Schedules;

namespace Dcron.Api.Dkron;

internal static class DkronExecutionsApi
{
    /// <summary>Dkron keeps 100 executions per job, regardless of the number of nodes.</summary>
    private const int MaxListedExecutions = 100;

    private const int MaxHistoryPagesToSearch = 100;

    private const int MaxParallelReads = 8;

    /// <summary>The most output that <c>/busy</c> returns per execution. As in Dkron, the most recent output is
    /// kept.</summary>
    private const int MaxRunningOutputBytes = 4096;

    private const int MaxStatsDays = 366;

    private static readonly string[] GetOrPost = [HttpMethods.Get, HttpMethods.Post];

    public static void Map(IEndpointRouteBuilder v1)
    {
        v1.MapGet("/jobs/{job}/executions", ListAsync).Needs(Right.See);
        // The route that clients used before Dkron 0.9.5.
        v1.MapGet("/executions/{job}", ListAsync).Needs(Right.See);
        v1.MapDelete("/jobs/{job}/executions", DeleteAsync).Needs(Right.Edit);
        v1.MapGet("/jobs/{job}/executions/{id}", ShowAsync).Needs(Right.See);
        // Clients generated from an old OpenAPI document use POST.
        v1.MapMethods("/busy", GetOrPost, ListRunningAsync).Needs(Right.See);
        // Used by the chart in Dkron's web UI since 4.1.
        v1.MapGet("/stats", GetStatsAsync).Needs(Right.See);
    }

    private static async Task<IResult> ListAsync(
        HttpContext http,
        string job,
        DkronJobService jobs,
        DkronLiveOutput live,
        IDcronClient client
    )
    {
        if (await jobs.FindViewAsync(job, http.RequestAborted) is not { } view)
            return DkronReply.Empty(StatusCodes.Status404NotFound);
        var query = http.Request.Query;
        var limit = ParseCount(query["output_size_limit"]);
        var newest = await ListNewestAsync(view.Definition.Name, client, http.RequestAborted);
        var executions = Sort(
            limit == 0
                ? [.. newest.SelectMany(ToDkronExecutions).Select(execution => execution.TruncateOutput(limit))]
                : await LoadOutputAsync(newest, limit, client, http.RequestAborted),
            query
        );
        if (limit != 0)
            executions = await live.AddOutputAsync(executions, limit, http.RequestAborted);
        var zone = view.Definition.Schedule.TimeZone is { } id ? TimeZones.Find(id) : null;
        return DkronReply.List(executions, (json, execution) => execution.Write(json, zone, inList: true));
    }

    private static async Task<IResult> ShowAsync(
        HttpContext http,
        string job,
        string id,
        DkronLiveOutput live,
        IDcronClient client
    )
    {
        if (
            JobId.TryParse(job, out var name)
            && await FindExecutionIdAsync(name, id, client, http.RequestAborted) is { } found
            && await client.FindExecutionAsync(found, http.RequestAborted) is { } view
            && ToDkronExecutions(view).FirstOrDefault(e => e.Id == id) is { } execution
        )
        {
            var shown = await live.AddOutputAsync([execution], limit: null, http.RequestAborted);
            return DkronReply.Json(StatusCodes.Status200OK, json => shown[0].Write(json, zone: null, inList: false));
        }

        return DkronReply.Empty(StatusCodes.Status404NotFound);
    }

    private static async Task<IResult> DeleteAsync(HttpContext http, string job, DkronJobService jobs) =>
        await jobs.DeleteExecutionsAsync(job, http.RequestAborted) is { } left
            ? DkronReply.Json(StatusCodes.Status200OK, json => DkronJobWriter.Write(json, left))
            : DkronReply.Empty(StatusCodes.Status404NotFound);

    private static async Task<IResult> ListRunningAsync(HttpContext http, DkronJobService jobs, DkronLiveOutput live)
    {
        var attempts = (await jobs.ListUnfinishedExecutionsAsync(http.RequestAborted))
            .SelectMany(open => open.Attempts)
            .Where(attempt => attempt.State == AttemptState.Running);
        var started = attempts.Select(DkronExecution.FromAttempt).OfType<DkronExecution>();
        var running = started.OrderBy(e => e.StartedAt).ToList();
        var shown = await live.AddOutputAsync(running, MaxRunningOutputBytes, http.RequestAborted);
        return DkronReply.List(shown, (json, execution) => execution.Write(json, zone: null, inList: false));
    }

    private static async Task<IResult> GetStatsAsync(HttpContext http, IDcronClient client, TimeProvider clock)
    {
        var days = ParseCount(http.Request.Query["days"]) is int asked and > 0 ? Math.Min(asked, MaxStatsDays) : 30;
        var tomorrow = new DateTimeOffset(clock.GetUtcNow().UtcDateTime.Date.AddDays(1), TimeSpan.Zero);
        var chart = await client.GetHistoryChartAsync(
            tomorrow.AddDays(-days),
            tomorrow,
            TimeSpan.FromDays(1),
            job: null,
            http.RequestAborted
        );
        return DkronReply.Json(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("stats"u8);
            foreach (var day in chart.Steps)
            {
                json.WriteStartObject();
                json.WriteString("date"u8, GoTime.Format(day.From));
                json.WriteNumber("success_count"u8, Count(day, Outcome.Succeeded));
                var failed = Count(day, Outcome.Failed) + Count(day, Outcome.TimedOut) + Count(day, Outcome.Lost);
                json.WriteNumber("failed_count"u8, failed);
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        });

        static int Count(ChartStep day, Outcome outcome) => day.Outcomes.GetValueOrDefault(outcome);
    }

    private static int? ParseCount(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null;

    private static IEnumerable<DkronExecution> ToDkronExecutions(ExecutionView view) =>
        view.Attempts.Select(DkronExecution.FromAttempt).OfType<DkronExecution>();

    // Skips armed executions, which are listed first but have no Dkron equivalent until they start.
    private static ValueTask<List<ExecutionView>> ListNewestAsync(
        JobId job,
        IDcronClient client,
        CancellationToken cancel
    ) =>
        ReadExecutionsAsync(job, client, cancel)
            .Where(view => ToDkronExecutions(view).Any())
            .Take(MaxListedExecutions)
            .ToListAsync(cancel);

    private static IAsyncEnumerable<ExecutionView> ReadExecutionsAsync(
        JobId job,
        IDcronClient client,
        CancellationToken cancel
    ) =>
        Paging.ReadItemsAsync(
            cursor => client.ListExecutionsAsync(job, cursor, MaxListedExecutions, cancel),
            MaxHistoryPagesToSearch
        );

    // Reads each execution's output, which history lists omit. Each output is truncated as soon as it is read, because
    // all of them together may not fit in memory.
    private static async Task<List<DkronExecution>> LoadOutputAsync(
        List<ExecutionView> firings,
        int? limit,
        IDcronClient client,
        CancellationToken cancel
    )
    {
        var read = new DkronExecution[firings.Count][];
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxParallelReads, CancellationToken = cancel };
        await Parallel.ForAsync(0, firings.Count, options, async (i, stop) =>
        {
            var view = await client.FindExecutionAsync(firings[i].Id, stop) ?? firings[i];
            read[i] = [.. ToDkronExecutions(view).Select(execution => execution.TruncateOutput(limit))];
        });
        return [.. read.SelectMany(executions => executions)];
    }

    private static async Task<ExecutionId?> FindExecutionIdAsync(
        JobId job,
        string id,
        IDcronClient client,
        CancellationToken cancel
    )
    {
        await foreach (var view in ReadExecutionsAsync(job, client, cancel))
            if (ToDkronExecutions(view).Any(execution => execution.Id == id))
                return view.Id;
        return null;
    }

    // As in Dkron: the order defaults to DESC, and an unknown sort key returns an empty list.
    private static List<DkronExecution> Sort(List<DkronExecution> executions, IQueryCollection query)
    {
        Comparison<DkronExecution>? order = query["_sort"].ToString() switch
        {
            "" or "id" or "started_at" => (a, b) => a.StartedAt.CompareTo(b.StartedAt),
            "finished_at" => (a, b) => Nullable.Compare(a.FinishedAt, b.FinishedAt),
            "attempt" => (a, b) => a.Attempt.CompareTo(b.Attempt),
            _ => null,
        };
        if (order is null)
            return [];
        var sign = query["_order"].ToString() is "" or "DESC" ? -1 : 1;
        executions.Sort(
            (a, b) => sign * (order(a, b) is var first and not 0 ? first : a.StartedAt.CompareTo(b.StartedAt))
        );
        return executions;
    }
}
