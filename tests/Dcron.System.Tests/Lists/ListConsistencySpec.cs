using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Lists;

/// <summary>Applies random changes, scheduler crashes and restarts to a real node. Every list from the read model must
/// match the jobs fetched by name, including their revision and pause state.</summary>
public sealed class ListConsistencySpec : IAsyncLifetime
{
    private const int JobNameCount = 24;
    private const string Team = "payroll";

    private readonly OneNode node = new(OneNode.DefaultTimeoutSetting) { IsInProcess = true };
    private readonly List<string> stepLog = [];

    public ValueTask InitializeAsync() => node.InitializeAsync();

    public ValueTask DisposeAsync() => node.DisposeAsync();

    [Fact]
    public Task Lists_match_the_jobs_fetched_by_name() => RunAsync(seed: 1, steps: 60);

    /// <summary>Tries new seeds for <c>CsCheck_Time</c> seconds. Run by <c>build.sh explore</c>.</summary>
    [Fact(Explicit = true)]
    public async Task Lists_match_the_jobs_fetched_by_name_with_new_seeds()
    {
        var until =
            TimeProvider.System.GetTimestamp()
            + (
                long.Parse(Environment.GetEnvironmentVariable("CsCheck_Time") ?? "60", CultureInfo.InvariantCulture)
                * TimeProvider.System.TimestampFrequency
            );
        for (var seed = Random.Shared.Next(); TimeProvider.System.GetTimestamp() < until; seed++)
            await RunAsync(seed, steps: 200);
    }

    private async Task RunAsync(int seed, int steps)
    {
        stepLog.Clear();
        stepLog.Add($"seed {seed}");
        var random = new Random(seed);
        for (var step = 1; step <= steps; step++)
        {
            await ApplyRandomStepAsync(random);
            if (step % 5 == 0)
                await AssertAllListsAgreeAsync();
        }
    }

    private async Task ApplyRandomStepAsync(Random random)
    {
        var job = $"j{random.Next(JobNameCount)}";
        switch (random.Next(40))
        {
            case < 12:
                await PutScheduledJobAsync(job, random);
                break;
            case < 20:
                await PutDependentJobAsync(job, random);
                break;
            case < 25:
                await SendAsync(HttpMethod.Delete, $"/api/jobs/{job}");
                break;
            case < 29:
                await SendAsync(HttpMethod.Post, $"/api/jobs/{job}/pause");
                break;
            case < 32:
                await SendAsync(HttpMethod.Post, $"/api/jobs/{job}/resume");
                break;
            case < 37:
                await SendAsync(HttpMethod.Post, $"/api/jobs/{job}/run");
                break;
            case < 39:
                stepLog.Add("the scheduler dies");
                InProcessNode.KillScheduler(node.Process);
                break;
            default:
                stepLog.Add("the node starts again");
                await node.Process.RestartAsync();
                break;
        }
    }

    private Task PutScheduledJobAsync(string job, Random random) =>
        SendAsync(
            HttpMethod.Put,
            $"/api/jobs/{job}",
            new
            {
                schedule = random.Next(3) == 0 ? "@manually" : "0 12 * * *",
                description = $"version {random.Next(100)}",
                labels = random.Next(2) == 0 ? new Dictionary<string, string> { ["team"] = Team } : [],
                work = new { kind = "noop" },
            }
        );

    private Task PutDependentJobAsync(string job, Random random)
    {
        var parents = Enumerable
            .Range(0, 1 + random.Next(3))
            .Select(_ => $"j{random.Next(JobNameCount)}")
            .Where(p => p != job)
            .Distinct()
            .ToArray();
        return SendAsync(
            HttpMethod.Put,
            $"/api/jobs/{job}",
            new { after = new { jobs = parents.Length > 0 ? parents : ["another"] }, work = new { kind = "noop" } }
        );
    }

    // Retries while there is no scheduler. A rejected request (a dependency cycle, a missing job) changes nothing.
    private async Task SendAsync(HttpMethod method, string path, object? body = null)
    {
        var status = HttpStatusCode.ServiceUnavailable;
        await Until.TrueAsync(
            $"{method} {path} is answered",
            async () =>
            {
                using var request = new HttpRequestMessage(method, path)
                {
                    Content = body is null ? null : JsonContent.Create(body),
                };
                using var answer = await node.Http.SendAsync(request);
                status = answer.StatusCode;
                return status != HttpStatusCode.ServiceUnavailable;
            },
            FormatStepLog
        );
        stepLog.Add($"{method} {path} {JsonSerializer.Serialize(body)}: {(int)status}");
        Assert.True((int)status < 500, FormatStepLog());
    }

    private async Task AssertAllListsAgreeAsync()
    {
        var jobs = new List<JsonElement>();
        for (var i = 0; i < JobNameCount; i++)
            if (await FindJobAsync($"j{i}") is { } job)
                jobs.Add(job);

        await UntilListAgreesAsync("/api/jobs", FormatRevisions(jobs), () => ReadAllPagesAsync("/api/jobs?limit=7"));
        await UntilListAgreesAsync(
            "the search",
            FormatRevisions(
                jobs.Where(j => GetStringOrEmpty(j, "description").StartsWith("version", StringComparison.Ordinal))
            ),
            () => ReadAllPagesAsync("/api/jobs?q=version&sort=-last")
        );
        await UntilListAgreesAsync("the filter by label", FormatRevisions(jobs.Where(HasTeamLabel)), () =>
            ReadAllPagesAsync($"/api/jobs?label=team%3D{Team}")
        );
        await UntilListAgreesAsync("the filter by state", FormatRevisions(jobs.Where(IsPaused)), () =>
            ReadAllPagesAsync("/api/jobs?state=paused")
        );
        await UntilListAgreesAsync("the export", FormatDescriptions(jobs), ReadExportAsync);
        await UntilListAgreesAsync("Dkron's list", FormatNames(jobs), async () =>
            FormatNames((await GetAsync("/v1/jobs")).EnumerateArray())
        );
        await UntilListAgreesAsync(
            "the timeline",
            $"{jobs.Count(j => GetStringOrEmpty(j, "schedule") == "0 12 * * *" && !IsPaused(j))} due",
            ReadPlannedCountAsync
        );
        await UntilListAgreesAsync("the page", FormatNames(jobs), ReadJobsPageAsync);
    }

    // Polls, because the read model may lag briefly.
    private async Task UntilListAgreesAsync(string list, string byName, Func<Task<string>> read)
    {
        var shown = "";
        await Until.TrueAsync(
            $"{list} agrees",
            async () => (shown = await read()) == byName,
            () => $"by name:  {byName}\nby {list}: {shown}\n{FormatStepLog()}"
        );
    }

    // Waits for the scheduler's own response. During a failover the node serves its read model, marked as stale, and the
    // lists cannot be checked against that.
    private async Task<JsonElement?> FindJobAsync(string job)
    {
        JsonElement? found = null;
        await Until.TrueAsync(
            $"{job} is answered for",
            async () =>
            {
                using var answer = await node.Http.GetAsync($"/api/jobs/{job}");
                if (answer.Headers.Contains("X-Dcron-Stale-Seconds"))
                    return false;
                if (answer.IsSuccessStatusCode)
                    found = await answer.Content.ReadFromJsonAsync<JsonElement>();
                return answer.IsSuccessStatusCode || answer.StatusCode == HttpStatusCode.NotFound;
            },
            FormatStepLog
        );
        return found;
    }

    private async Task<string> ReadAllPagesAsync(string path)
    {
        var found = new List<JsonElement>();
        for (string? cursor = ""; cursor is not null; )
        {
            var page = await GetAsync(cursor.Length == 0 ? path : $"{path}&cursor={Uri.EscapeDataString(cursor)}");
            found.AddRange(page.GetProperty("items").EnumerateArray());
            cursor = page.GetProperty("next").GetString();
        }

        return FormatRevisions(found);
    }

    private async Task<string> ReadExportAsync() =>
        FormatDescriptions(
            (await node.Http.GetStringAsync("/api/jobs:export"))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => JsonDocument.Parse(line).RootElement)
        );

    private async Task<string> ReadPlannedCountAsync()
    {
        var day = TimeProvider.System.GetUtcNow().UtcDateTime.Date.AddDays(3);
        var timeline = await GetAsync($"/api/timeline?from={day:yyyy-MM-dd}T00:00:00Z&step=1d");
        return $"{timeline.GetProperty("items").EnumerateArray().Sum(s => s.GetProperty("planned").GetInt32())} due";
    }

    // Reads the prerendered HTML, as a browser gets it before the page is interactive.
    private async Task<string> ReadJobsPageAsync()
    {
        var page = await node.Http.GetStringAsync("/jobs");
        return string.Join(
            ", ",
            Enumerable
                .Range(0, JobNameCount)
                .Select(i => $"j{i}")
                .Where(j => page.Contains($"jobs/{j}\"", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
        );
    }

    private Task<JsonElement> GetAsync(string path) => node.Http.GetFromJsonAsync<JsonElement>(path);

    private static string FormatNames(IEnumerable<JsonElement> jobs) => FormatJobs(jobs, _ => "");

    private static string FormatRevisions(IEnumerable<JsonElement> jobs) =>
        FormatJobs(jobs, j => $"@{j.GetProperty("revision").GetInt64()}{(IsPaused(j) ? " paused" : "")}");

    private static string FormatDescriptions(IEnumerable<JsonElement> jobs) =>
        FormatJobs(jobs, j => $" ({GetStringOrEmpty(j, "description")})");

    private static string FormatJobs(IEnumerable<JsonElement> jobs, Func<JsonElement, string> fact) =>
        string.Join(", ", jobs.Select(j => GetStringOrEmpty(j, "name") + fact(j)).Order(StringComparer.Ordinal));

    private static string GetStringOrEmpty(JsonElement job, string member) =>
        job.TryGetProperty(member, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString()! : "";

    private static bool HasTeamLabel(JsonElement job) =>
        job.TryGetProperty("labels", out var labels) && labels.TryGetProperty("team", out _);

    private static bool IsPaused(JsonElement job) => GetStringOrEmpty(job, "state") == "paused";

    private string FormatStepLog() => string.Join('\n', stepLog);
}
