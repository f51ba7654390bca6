using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace Dcron.Benchmarks;

/// <summary>Creates and lists jobs over plain HTTP, as an API client would.</summary>
internal static class Jobs
{
    public const int MaxConcurrentRequests = 32;
    public const string EverySecondSchedule = "* * * * * *";

    private const int PageSize = 1000;
    private const int MaxPutAttempts = 10;

    /// <summary>Creates the jobs, <see cref="MaxConcurrentRequests"/> at a time, retrying on 503. Returns the response
    /// times in milliseconds, ascending.</summary>
    public static async Task<List<double>> PutAsync(
        NodeUnderTest node,
        int count,
        Func<int, (string Name, string Document)> job
    )
    {
        var millis = new ConcurrentBag<double>();
        await Parallel.ForAsync(
            0,
            count,
            new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentRequests },
            async (i, cancel) =>
            {
                var (name, document) = job(i);
                var since = TimeProvider.System.GetTimestamp();
                for (var tries = 1; !await TryPutAsync(node, name, document, cancel); tries++)
                    if (tries == MaxPutAttempts)
                        throw new BenchException($"PUT {name} was answered by 503 {MaxPutAttempts} times");
                millis.Add(TimeProvider.System.GetElapsedTime(since).TotalMilliseconds);
            }
        );
        var sorted = millis.ToList();
        sorted.Sort();
        return sorted;
    }

    /// <summary>Creates all jobs in one request, and returns its duration.</summary>
    public static async Task<TimeSpan> ApplyAsync(NodeUnderTest node, IEnumerable<(string Name, string Document)> jobs)
    {
        var lines = jobs.Select(job => $"{{\"name\": \"{job.Name}\", {job.Document[1..]}");
        using var body = new StringContent(string.Join('\n', lines), new MediaTypeHeaderValue("application/x-ndjson"));
        var since = TimeProvider.System.GetTimestamp();
        using var answer = await node.Http.PostAsync("api/jobs:apply", body);
        var took = TimeProvider.System.GetElapsedTime(since);
        using var json = JsonDocument.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStreamAsync());
        var summary = json.RootElement.GetProperty("summary");
        return summary.GetProperty("refused").GetInt32() == 0
            ? took
            : throw new BenchException($"not all jobs were applied: {summary}");
    }

    // Returns false on 503, which the caller retries.
    private static async Task<bool> TryPutAsync(
        NodeUnderTest node,
        string name,
        string document,
        CancellationToken cancel
    )
    {
        using var body = new ByteArrayContent(Encoding.UTF8.GetBytes(document))
        {
            Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
        };
        using var answer = await node.Http.PutAsync($"api/jobs/{name}", body, cancel);
        if (answer.StatusCode == HttpStatusCode.ServiceUnavailable)
            return false;
        if (!answer.IsSuccessStatusCode)
            throw new BenchException(
                $"PUT {name} was answered by {(int)answer.StatusCode}: {await answer.Content.ReadAsStringAsync(cancel)}"
            );
        return true;
    }

    /// <summary>Counts the jobs by paging through the job list.</summary>
    public static async Task<int> CountAsync(NodeUnderTest node)
    {
        var count = 0;
        string? cursor = null;
        do
        {
            var at = $"api/jobs?limit={PageSize}" + (cursor is null ? "" : "&cursor=" + Uri.EscapeDataString(cursor));
            using var page = JsonDocument.Parse(await node.Http.GetStreamAsync(at));
            count += page.RootElement.GetProperty("items").GetArrayLength();
            cursor = page.RootElement.GetProperty("next").GetString();
        } while (cursor is not null);

        return count;
    }

    /// <summary>A no-op job whose history is not trimmed while it is measured.</summary>
    public static string CreateNoopJobJson(string schedule) =>
        $$"""{"schedule": "{{schedule}}", "work": {"kind": "noop"}, "history": {"keep": 1000000} }""";
}
