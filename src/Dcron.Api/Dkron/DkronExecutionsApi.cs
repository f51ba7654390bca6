using System.Globalization;
using Dcron.Actors.Client;
using Dcron.Api.Http;
using Dcron.Application.Dkron;
using Dcron.Application.Migration;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Identity;
using Dcron.Core.Schedules;

namespace Dcron.Api.Dkron;

/// <summary>Dkron's requests about executions.</summary>
internal static class DkronExecutionsApi
{
    /// <summary>Firings in a list. Dkron keeps a hundred executions of a job, on however many nodes.</summary>
    private const int MaxFirings = 100;

    // Where a single one is looked for, beyond the list.
    private const int MaxPages = 100;

    private const int ReadsAtOnce = 8;

    /// <summary>Of the output of what runs a list of all shows the last bytes, as Dkron shows the latest.</summary>
    private const int MaxBusyOutput = 4096;

    private const int MaxDays = 366;

    private static readonly string[] GetOrPost = [HttpMethods.Get, HttpMethods.Post];

    public static void Map(IEndpointRouteBuilder v1)
    {
        v1.MapGet("/jobs/{job}/executions", ListAsync).Needs(Right.See);
        // Where clients of before 0.9.5 look for it.
        v1.MapGet("/executions/{job}", ListAsync).Needs(Right.See);
        v1.MapDelete("/jobs/{job}/executions", DeleteAsync).Needs(Right.Edit);
        v1.MapGet("/jobs/{job}/executions/{id}", ShowAsync).Needs(Right.See);
        // A client that was generated from an old description posts.
        v1.MapMethods("/busy", GetOrPost, BusyAsync).Needs(Right.See);
        // For the chart of the web UI, from 4.1 on.
        v1.MapGet("/stats", StatsAsync).Needs(Right.See);
    }

    private static async Task<IResult> ListAsync(HttpContext http, string job, DkronJobs jobs, DkronLiveOutput live, IDcronClient client)
    {
        if (await jobs.FindViewAsync(job, http.RequestAborted) is not { } view) return DkronReply.Empty(StatusCodes.Status404NotFound);
        var query = http.Request.Query;
        int? limit = int.TryParse(query["output_size_limit"], NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes : null;
        var firings = await NewestAsync(view.Definition.Name, client, http.RequestAborted);
        var executions = Sort(limit == 0 ? [.. firings.SelectMany(All).Select(execution => execution.CutTo(limit))] : await WithOutputAsync(firings, limit, client, http.RequestAborted), query);
        if (limit != 0) executions = await live.AddAsync(executions, limit, http.RequestAborted);
        var zone = view.Definition.Schedule.TimeZone is { } id ? TimeZones.Find(id) : null;
        return DkronReply.List(executions, (json, execution) => execution.Write(json, zone, inList: true));
    }

    private static async Task<IResult> ShowAsync(HttpContext http, string job, string id, DkronLiveOutput live, IDcronClient client)
    {
        if (JobId.TryOf(job, out var name) && await FindAsync(name, id, client, http.RequestAborted) is { } found
            && await client.FindExecutionAsync(found, http.RequestAborted) is { } view && All(view).FirstOrDefault(e => e.Id == id) is { } execution)
        {
            var shown = await live.AddAsync([execution], limit: null, http.RequestAborted);
            return DkronReply.Json(StatusCodes.Status200OK, json => shown[0].Write(json, zone: null, inList: false));
        }

        return DkronReply.Empty(StatusCodes.Status404NotFound);
    }

    private static async Task<IResult> DeleteAsync(HttpContext http, string job, DkronJobs jobs) => await jobs.DeleteExecutionsAsync(job, http.RequestAborted) is { } left
        ? DkronReply.Json(StatusCodes.Status200OK, json => DkronJobWriter.Write(json, left))
        : DkronReply.Empty(StatusCodes.Status404NotFound);

    private static async Task<IResult> BusyAsync(HttpContext http, DkronJobs jobs, DkronLiveOutput live)
    {
        var attempts = (await jobs.ListOpenAsync(http.RequestAborted)).SelectMany(open => open.Attempts).Where(attempt => attempt.State == AttemptState.Running);
        var running = attempts.Select(DkronExecution.From).OfType<DkronExecution>().OrderBy(e => e.Started).ToList();
        var shown = await live.AddAsync(running, MaxBusyOutput, http.RequestAborted);
        return DkronReply.List(shown, (json, execution) => execution.Write(json, zone: null, inList: false));
    }

    private static async Task<IResult> StatsAsync(HttpContext http, IDcronClient client, TimeProvider clock)
    {
        var days = int.TryParse(http.Request.Query["days"], NumberStyles.None, CultureInfo.InvariantCulture, out var asked) && asked > 0 ? Math.Min(asked, MaxDays) : 30;
        var tomorrow = new DateTimeOffset(clock.GetUtcNow().UtcDateTime.Date.AddDays(1), TimeSpan.Zero);
        var chart = await client.ChartAsync(tomorrow.AddDays(-days), tomorrow, TimeSpan.FromDays(1), job: null, http.RequestAborted);
        return DkronReply.Json(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("stats"u8);
            foreach (var day in chart.Steps)
            {
                json.WriteStartObject();
                json.WriteString("date"u8, GoTime.Format(day.From));
                json.WriteNumber("success_count"u8, Count(day, Outcome.Succeeded));
                json.WriteNumber("failed_count"u8, Count(day, Outcome.Failed) + Count(day, Outcome.TimedOut) + Count(day, Outcome.Lost));
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        });

        static int Count(ChartStep day, Outcome outcome) => day.Outcomes.GetValueOrDefault(outcome);
    }

    private static IEnumerable<DkronExecution> All(ExecutionView view) => view.Attempts.Select(DkronExecution.From).OfType<DkronExecution>();

    // What is armed ahead comes first and is none of Dkron's yet.
    private static async Task<List<ExecutionView>> NewestAsync(JobId job, IDcronClient client, CancellationToken cancel)
    {
        var newest = new List<ExecutionView>();
        string? cursor = null;
        for (var pages = 0; pages < MaxPages && newest.Count < MaxFirings; pages++)
        {
            var page = await client.ListExecutionsAsync(job, cursor, MaxFirings, cancel);
            newest.AddRange(page.Items.Where(view => All(view).Any()).Take(MaxFirings - newest.Count));
            if (page.Next is null) break;
            cursor = page.Next;
        }

        return newest;
    }

    // Lists come without output. Each is cut as soon as it is read: all of them whole may be more than there is memory for.
    private static async Task<List<DkronExecution>> WithOutputAsync(List<ExecutionView> firings, int? limit, IDcronClient client, CancellationToken cancel)
    {
        var read = new DkronExecution[firings.Count][];
        await Parallel.ForAsync(0, firings.Count, new ParallelOptions { MaxDegreeOfParallelism = ReadsAtOnce, CancellationToken = cancel }, async (i, stop) =>
            read[i] = [.. All(await client.FindExecutionAsync(firings[i].Id, stop) ?? firings[i]).Select(execution => execution.CutTo(limit))]);
        return [.. read.SelectMany(executions => executions)];
    }

    private static async Task<ExecutionId?> FindAsync(JobId job, string id, IDcronClient client, CancellationToken cancel)
    {
        string? cursor = null;
        for (var pages = 0; pages < MaxPages; pages++)
        {
            var page = await client.ListExecutionsAsync(job, cursor, MaxFirings, cancel);
            foreach (var view in page.Items)
                if (All(view).Any(execution => execution.Id == id)) return view.Id;

            if (page.Next is null) return null;
            cursor = page.Next;
        }

        return null;
    }

    // As in Dkron: newest first unless another order than DESC is asked for, and nothing in an order that it does not know.
    private static List<DkronExecution> Sort(List<DkronExecution> executions, IQueryCollection query)
    {
        Comparison<DkronExecution>? order = query["_sort"].ToString() switch
        {
            "" or "id" or "started_at" => (a, b) => a.Started.CompareTo(b.Started),
            "finished_at" => (a, b) => Nullable.Compare(a.Finished, b.Finished),
            "attempt" => (a, b) => a.Attempt.CompareTo(b.Attempt),
            _ => null,
        };
        if (order is null) return [];
        var sign = query["_order"].ToString() is "" or "DESC" ? -1 : 1;
        executions.Sort((a, b) => sign * (order(a, b) is var first and not 0 ? first : a.Started.CompareTo(b.Started)));
        return executions;
    }
}
