using System.Collections.Concurrent;
using System.Text.Json;
using Dcron.Chaos.Checker;

namespace Dcron.Chaos.Operation;

/// <summary>Collects Dcron's records of a run through its HTTP API.</summary>
internal sealed class Collector(ApiClient api)
{
    private static readonly TimeSpan AtOnce = TimeSpan.FromHours(2);
    private const string Time = "yyyy-MM-dd'T'HH:mm:ss'Z'";

    /// <summary>Returns all job names, and each unfinished execution as its ID followed by the states of its attempts.</summary>
    public async Task<(IReadOnlySet<string> Names, IReadOnlyList<string> Open)> JobsAsync()
    {
        var (names, open) = (new HashSet<string>(), new List<string>());
        foreach (var job in await PagesAsync("api/jobs"))
        {
            names.Add(job.GetProperty("name").GetString()!);
            open.AddRange(job.GetProperty("open").EnumerateArray().Select(o => $"{o.GetProperty("id").GetString()} {string.Join(", ", o.GetProperty("attempts").EnumerateArray().Select(Describe))}"));
        }

        return (names, open);
    }

    /// <summary>Returns the node of each armed execution, by execution ID.</summary>
    public async Task<IReadOnlyDictionary<string, string>> ArmedAsync()
    {
        var armed = new Dictionary<string, string>();
        foreach (var (execution, node) in Armed(await PagesAsync("api/jobs"))) armed[execution] = node;
        return armed;
    }

    /// <param name="jobs">Items from the API's job list.</param>
    public static IEnumerable<(string Execution, string Node)> Armed(IEnumerable<JsonElement> jobs) =>
        from job in jobs
        from execution in job.GetProperty("open").EnumerateArray()
        from attempt in execution.GetProperty("attempts").EnumerateArray()
        where attempt.GetProperty("state").GetString() == "armed"
        select (execution.GetProperty("id").GetString()!, attempt.GetProperty("node").GetString()!);

    public Task<IReadOnlyList<RecordedExecution>> HistoryAsync(IEnumerable<string> jobs) =>
        EachAsync<RecordedExecution>(jobs, async job => [.. (await PagesAsync($"api/jobs/{job}/executions")).Select(Execution)]);

    /// <summary>History lists omit output, so this sends one request per execution.</summary>
    public async Task<IReadOnlyDictionary<(string Execution, string Node, int Attempt), string>> OutputsAsync(IEnumerable<string> executions)
    {
        var outputs = await EachAsync<((string, string, int) Attempt, string Output)>(executions, async id =>
        [
            .. from attempt in (await api.GetAsync($"api/executions/{id}"))?.GetProperty("attempts").EnumerateArray().ToList() ?? []
               let key = (id, attempt.GetProperty("node").GetString()!, attempt.GetProperty("number").GetInt32())
               select (key, attempt.TryGetProperty("output", out var output) ? output.GetString() ?? "" : ""),
        ]);
        return outputs.DistinctBy(o => o.Attempt).ToDictionary(o => o.Attempt, o => o.Output);
    }

    public Task<IReadOnlyList<AccountedDue>> AccountingAsync(IEnumerable<string> jobs, DateTimeOffset from, DateTimeOffset to) =>
        EachAsync(jobs, job => AccountAsync(job, from, to));

    /// <summary>Returns the planned start times of jobs with jitter, according to their current schedules.</summary>
    public async Task<IReadOnlyDictionary<(string Job, DateTimeOffset Due), DateTimeOffset>> StartTimesAsync(IEnumerable<string> jobs, DateTimeOffset from, DateTimeOffset to)
    {
        var told = await EachAsync<(string Job, DateTimeOffset Due, DateTimeOffset Start)>(jobs, job => StartTimesAsync(job, from, to));
        return told.ToDictionary(t => (t.Job, t.Due), t => t.Start);
    }

    private async Task<IReadOnlyList<(string Job, DateTimeOffset Due, DateTimeOffset Start)>> StartTimesAsync(string job, DateTimeOffset from, DateTimeOffset to)
    {
        var all = new List<(string, DateTimeOffset Due, DateTimeOffset)>();
        while (from < to)
        {
            var answer = await api.GetAsync($"api/jobs/{job}/next?count=1000&from={from.UtcDateTime.ToString(Time)}");
            if (answer is null) break;
            all.AddRange(answer.Value.GetProperty("items").EnumerateArray().Select(i => (job, i.GetProperty("due").GetDateTimeOffset(), i.GetProperty("startAt").GetDateTimeOffset())));
            if (all.Count == 0 || all[^1].Due <= from) break;
            from = all[^1].Due;
        }

        return all;
    }

    // A response holds at most 10,000 due times, and a job may be due every second. Ranges include both ends.
    private async Task<IReadOnlyList<AccountedDue>> AccountAsync(string job, DateTimeOffset from, DateTimeOffset to)
    {
        var all = new Dictionary<(DateTimeOffset Due, string Suffix), AccountedDue>();
        for (var since = from; since < to; since += AtOnce)
        {
            var until = since + AtOnce < to ? since + AtOnce : to;
            var answer = await api.GetAsync($"api/jobs/{job}/accounting?from={since.UtcDateTime.ToString(Time)}&to={until.UtcDateTime.ToString(Time)}");
            if (answer is null) break;
            foreach (var item in answer.Value.GetProperty("items").EnumerateArray())
            {
                var (due, suffix) = (item.GetProperty("due").GetDateTimeOffset(), item.GetProperty("suffix").GetString()!);
                all[(due, suffix)] = new AccountedDue(job, due, item.GetProperty("outcome").GetString()!, item.GetProperty("reason").GetString()!, suffix);
            }
        }

        return [.. all.Values];
    }

    private static async Task<IReadOnlyList<T>> EachAsync<T>(IEnumerable<string> jobs, Func<string, Task<IReadOnlyList<T>>> read)
    {
        var all = new ConcurrentBag<T>();
        await Parallel.ForEachAsync(jobs, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (job, _) =>
        {
            foreach (var item in await read(job)) all.Add(item);
        });
        return [.. all];
    }

    private async Task<IReadOnlyList<JsonElement>> PagesAsync(string path)
    {
        var items = new List<JsonElement>();
        for (string? cursor = ""; cursor is not null;)
        {
            var page = await api.GetAsync($"{path}?limit=500{(cursor.Length == 0 ? "" : $"&cursor={Uri.EscapeDataString(cursor)}")}");
            if (page is null) break;
            items.AddRange(page.Value.GetProperty("items").EnumerateArray());
            cursor = page.Value.GetProperty("next").GetString();
        }

        return items;
    }

    private static string Describe(JsonElement attempt) =>
        $"{attempt.GetProperty("node").GetString()} attempt {attempt.GetProperty("number").GetInt32()} {attempt.GetProperty("state").GetString()}";

    private static RecordedExecution Execution(JsonElement item) => new(
        item.GetProperty("id").GetString()!,
        item.GetProperty("trigger").GetString()!,
        item.GetProperty("outcome").GetString(),
        [.. item.GetProperty("attempts").EnumerateArray().Select(a => new RecordedAttempt(
            a.GetProperty("node").GetString()!,
            a.GetProperty("number").GetInt32(),
            a.GetProperty("outcome").GetString(),
            Instant(a, "startedAt"),
            Instant(a, "finishedAt"),
            a.GetProperty("reason").GetString() ?? "",
            a.GetProperty("exitCode") is { ValueKind: JsonValueKind.Number } code ? code.GetInt32() : null))]);

    private static DateTimeOffset? Instant(JsonElement attempt, string name) =>
        attempt.GetProperty(name) is { ValueKind: JsonValueKind.String } value ? value.GetDateTimeOffset() : null;
}
