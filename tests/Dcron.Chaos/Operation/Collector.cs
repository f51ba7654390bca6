using System.Collections.Concurrent;
using System.Text.Json;
using Dcron.Chaos.Checker;

namespace Dcron.Chaos.Operation;

/// <summary>Collects Dcron's records of a run through its HTTP API.</summary>
internal sealed class Collector(ApiClient api)
{
    private static readonly TimeSpan AccountingWindow = TimeSpan.FromHours(2);
    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss'Z'";

    /// <summary>Returns all job names, and each unfinished execution as its ID followed by the states of its
    /// attempts.</summary>
    public async Task<(IReadOnlySet<string> Names, IReadOnlyList<string> Open)> GetJobsAsync()
    {
        var names = new HashSet<string>();
        var open = new List<string>();
        foreach (var job in await ReadAllPagesAsync("api/jobs"))
        {
            names.Add(job.GetProperty("name").GetString()!);
            open.AddRange(
                job.GetProperty("open")
                    .EnumerateArray()
                    .Select(o =>
                        $"{o.GetProperty("id").GetString()} {string.Join(", ", o.GetProperty("attempts").EnumerateArray().Select(Describe))}"
                    )
            );
        }

        return (names, open);
    }

    /// <summary>Returns the node of each armed execution, by execution ID.</summary>
    public async Task<IReadOnlyDictionary<string, string>> GetArmedAsync()
    {
        var armed = new Dictionary<string, string>();
        foreach (var (execution, node) in FindArmedAttempts(await ReadAllPagesAsync("api/jobs")))
            armed[execution] = node;
        return armed;
    }

    /// <param name="jobs">Items from the API's job list.</param>
    public static IEnumerable<(string Execution, string Node)> FindArmedAttempts(IEnumerable<JsonElement> jobs) =>
        from job in jobs
        from execution in job.GetProperty("open").EnumerateArray()
        from attempt in execution.GetProperty("attempts").EnumerateArray()
        where attempt.GetProperty("state").GetString() == "armed"
        select (execution.GetProperty("id").GetString()!, attempt.GetProperty("node").GetString()!);

    public Task<IReadOnlyList<RecordedExecution>> GetHistoryAsync(IEnumerable<string> jobs) =>
        ReadInParallelAsync<RecordedExecution>(jobs, async job =>
            [.. (await ReadAllPagesAsync($"api/jobs/{job}/executions")).Select(ParseExecution)]
        );

    /// <summary>History lists omit output, so this sends one request per execution.</summary>
    public async Task<IReadOnlyDictionary<(string Execution, string Node, int Attempt), string>> GetOutputsAsync(
        IEnumerable<string> executions
    )
    {
        var outputs = await ReadInParallelAsync<((string, string, int) Attempt, string Output)>(executions, async id =>
            [
                .. from attempt in (await api.GetAsync($"api/executions/{id}"))
                    ?.GetProperty("attempts")
                    .EnumerateArray()
                    .ToList()
                    ?? []
                let key = (id, attempt.GetProperty("node").GetString()!, attempt.GetProperty("number").GetInt32())
                select (key, attempt.TryGetProperty("output", out var output) ? output.GetString() ?? "" : ""),
            ]
        );
        return outputs.DistinctBy(o => o.Attempt).ToDictionary(o => o.Attempt, o => o.Output);
    }

    public Task<IReadOnlyList<AccountedDue>> GetAccountingAsync(
        IEnumerable<string> jobs,
        DateTimeOffset from,
        DateTimeOffset to
    ) => ReadInParallelAsync(jobs, job => GetJobAccountingAsync(job, from, to));

    /// <summary>Returns the planned start times of jobs with jitter, according to their current schedules.</summary>
    public async Task<IReadOnlyDictionary<(string Job, DateTimeOffset Due), DateTimeOffset>> GetStartTimesAsync(
        IEnumerable<string> jobs,
        DateTimeOffset from,
        DateTimeOffset to
    )
    {
        var startTimes = await ReadInParallelAsync<(string Job, DateTimeOffset Due, DateTimeOffset Start)>(jobs, job =>
            GetJobStartTimesAsync(job, from, to)
        );
        return startTimes.ToDictionary(t => (t.Job, t.Due), t => t.Start);
    }

    private async Task<IReadOnlyList<(string Job, DateTimeOffset Due, DateTimeOffset Start)>> GetJobStartTimesAsync(
        string job,
        DateTimeOffset from,
        DateTimeOffset to
    )
    {
        var all = new List<(string, DateTimeOffset Due, DateTimeOffset)>();
        while (from < to)
        {
            var answer = await api.GetAsync(
                $"api/jobs/{job}/next?count=1000&from={from.UtcDateTime.ToString(TimeFormat)}"
            );
            if (answer is null)
                break;
            all.AddRange(
                answer
                    .Value.GetProperty("items")
                    .EnumerateArray()
                    .Select(i =>
                        (job, i.GetProperty("due").GetDateTimeOffset(), i.GetProperty("startAt").GetDateTimeOffset())
                    )
            );
            if (all.Count == 0 || all[^1].Due <= from)
                break;
            from = all[^1].Due;
        }

        return all;
    }

    // A response holds at most 10,000 due times, and a job may be due every second. Ranges include both ends.
    private async Task<IReadOnlyList<AccountedDue>> GetJobAccountingAsync(
        string job,
        DateTimeOffset from,
        DateTimeOffset to
    )
    {
        var all = new Dictionary<(DateTimeOffset Due, string Suffix), AccountedDue>();
        for (var since = from; since < to; since += AccountingWindow)
        {
            var until = since + AccountingWindow < to ? since + AccountingWindow : to;
            var answer = await api.GetAsync(
                $"api/jobs/{job}/accounting?from={since.UtcDateTime.ToString(TimeFormat)}&to={until.UtcDateTime.ToString(TimeFormat)}"
            );
            if (answer is null)
                break;
            foreach (var item in answer.Value.GetProperty("items").EnumerateArray())
            {
                var due = item.GetProperty("due").GetDateTimeOffset();
                var suffix = item.GetProperty("suffix").GetString()!;
                all[(due, suffix)] = new AccountedDue(
                    job,
                    due,
                    item.GetProperty("outcome").GetString()!,
                    item.GetProperty("reason").GetString()!,
                    suffix
                );
            }
        }

        return [.. all.Values];
    }

    private static async Task<IReadOnlyList<T>> ReadInParallelAsync<T>(
        IEnumerable<string> jobs,
        Func<string, Task<IReadOnlyList<T>>> read
    )
    {
        var all = new ConcurrentBag<T>();
        await Parallel.ForEachAsync(jobs, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (job, _) =>
        {
            foreach (var item in await read(job))
                all.Add(item);
        });
        return [.. all];
    }

    private async Task<IReadOnlyList<JsonElement>> ReadAllPagesAsync(string path)
    {
        var items = new List<JsonElement>();
        for (string? cursor = ""; cursor is not null; )
        {
            var page = await api.GetAsync(
                $"{path}?limit=500{(cursor.Length == 0 ? "" : $"&cursor={Uri.EscapeDataString(cursor)}")}"
            );
            if (page is null)
                break;
            items.AddRange(page.Value.GetProperty("items").EnumerateArray());
            cursor = page.Value.GetProperty("next").GetString();
        }

        return items;
    }

    private static string Describe(JsonElement attempt) =>
        $"{attempt.GetProperty("node").GetString()} attempt {attempt.GetProperty("number").GetInt32()} {attempt.GetProperty("state").GetString()}";

    private static RecordedExecution ParseExecution(JsonElement item) =>
        new(
            item.GetProperty("id").GetString()!,
            item.GetProperty("trigger").GetString()!,
            item.GetProperty("outcome").GetString(),
            [
                .. item.GetProperty("attempts")
                    .EnumerateArray()
                    .Select(a => new RecordedAttempt(
                        a.GetProperty("node").GetString()!,
                        a.GetProperty("number").GetInt32(),
                        a.GetProperty("outcome").GetString(),
                        ParseTimestamp(a, "startedAt"),
                        ParseTimestamp(a, "finishedAt"),
                        a.GetProperty("reason").GetString() ?? "",
                        a.GetProperty("exitCode") is { ValueKind: JsonValueKind.Number } code ? code.GetInt32() : null
                    )),
            ]
        );

    private static DateTimeOffset? ParseTimestamp(JsonElement attempt, string name) =>
        attempt.GetProperty(name) is { ValueKind: JsonValueKind.String } value ? value.GetDateTimeOffset() : null;
}
