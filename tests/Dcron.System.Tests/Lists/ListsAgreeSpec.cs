using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Lists;

/// <summary>Applies random changes, scheduler crashes and restarts to a real node. Every list from the read model must match the jobs fetched by name, including their revision and pause state.</summary>
public sealed class ListsAgreeSpec : IAsyncLifetime
{
    private const int Names = 24;
    private const string Team = "payroll";

    private readonly OneNode node = new(OneNode.UsualTimeout) { IsInProcess = true };
    private readonly List<string> story = [];

    public ValueTask InitializeAsync() => node.InitializeAsync();

    public ValueTask DisposeAsync() => node.DisposeAsync();

    [Fact]
    public Task Lists_match_the_jobs_fetched_by_name() => RunAsync(seed: 1, steps: 60);

    /// <summary>Tries new seeds for <c>CsCheck_Time</c> seconds. Run by <c>build.sh explore</c>.</summary>
    [Fact(Explicit = true)]
    public async Task Lists_agree_whatever_happens()
    {
        var until = TimeProvider.System.GetTimestamp() + (long.Parse(Environment.GetEnvironmentVariable("CsCheck_Time") ?? "60", CultureInfo.InvariantCulture) * TimeProvider.System.TimestampFrequency);
        for (var seed = Random.Shared.Next(); TimeProvider.System.GetTimestamp() < until; seed++) await RunAsync(seed, steps: 200);
    }

    private async Task RunAsync(int seed, int steps)
    {
        story.Clear();
        story.Add($"seed {seed}");
        var random = new Random(seed);
        for (var step = 1; step <= steps; step++)
        {
            await DoAsync(random);
            if (step % 5 == 0) await CheckAsync();
        }
    }

    private async Task DoAsync(Random random)
    {
        var job = $"j{random.Next(Names)}";
        switch (random.Next(40))
        {
            case < 12: await PutAsync(job, random); break;
            case < 20: await FollowAsync(job, random); break;
            case < 25: await SendAsync(HttpMethod.Delete, $"/api/jobs/{job}"); break;
            case < 29: await SendAsync(HttpMethod.Post, $"/api/jobs/{job}/pause"); break;
            case < 32: await SendAsync(HttpMethod.Post, $"/api/jobs/{job}/resume"); break;
            case < 37: await SendAsync(HttpMethod.Post, $"/api/jobs/{job}/run"); break;
            case < 39:
                story.Add("the scheduler dies");
                InProcessNode.StrikeScheduler(node.Process);
                break;
            default:
                story.Add("the node starts again");
                await node.Process.RestartAsync();
                break;
        }
    }

    private Task PutAsync(string job, Random random) => SendAsync(HttpMethod.Put, $"/api/jobs/{job}", new
    {
        schedule = random.Next(3) == 0 ? "@manually" : "0 12 * * *",
        description = $"version {random.Next(100)}",
        labels = random.Next(2) == 0 ? new Dictionary<string, string> { ["team"] = Team } : [],
        work = new { kind = "noop" },
    });

    private Task FollowAsync(string job, Random random)
    {
        var parents = Enumerable.Range(0, 1 + random.Next(3)).Select(_ => $"j{random.Next(Names)}").Where(p => p != job).Distinct().ToArray();
        return SendAsync(HttpMethod.Put, $"/api/jobs/{job}", new { after = new { jobs = parents.Length > 0 ? parents : ["another"] }, work = new { kind = "noop" } });
    }

    // Retries while there is no scheduler. A rejected request (a dependency cycle, a missing job) changes nothing.
    private async Task SendAsync(HttpMethod method, string path, object? body = null)
    {
        var status = HttpStatusCode.ServiceUnavailable;
        await Until.TrueAsync($"{method} {path} is answered", async () =>
        {
            using var request = new HttpRequestMessage(method, path) { Content = body is null ? null : JsonContent.Create(body) };
            using var answer = await node.Http.SendAsync(request);
            status = answer.StatusCode;
            return status != HttpStatusCode.ServiceUnavailable;
        }, Story);
        story.Add($"{method} {path} {JsonSerializer.Serialize(body)}: {(int)status}");
        Assert.True((int)status < 500, Story());
    }

    private async Task CheckAsync()
    {
        var jobs = new List<JsonElement>();
        for (var i = 0; i < Names; i++)
            if (await FindAsync($"j{i}") is { } job) jobs.Add(job);

        await AgreesAsync("/api/jobs", ShownOf(jobs), () => PagesAsync("/api/jobs?limit=7"));
        await AgreesAsync("the search", ShownOf(jobs.Where(j => Text(j, "description").StartsWith("version", StringComparison.Ordinal))), () => PagesAsync("/api/jobs?q=version&sort=-last"));
        await AgreesAsync("the filter by label", ShownOf(jobs.Where(IsOfTeam)), () => PagesAsync($"/api/jobs?label=team%3D{Team}"));
        await AgreesAsync("the filter by state", ShownOf(jobs.Where(IsPaused)), () => PagesAsync("/api/jobs?state=paused"));
        await AgreesAsync("the export", WrittenOf(jobs), ExportedAsync);
        await AgreesAsync("Dkron's list", NamesOf(jobs), async () => NamesOf((await GetAsync("/v1/jobs")).EnumerateArray()));
        await AgreesAsync("the timeline", $"{jobs.Count(j => Text(j, "schedule") == "0 12 * * *" && !IsPaused(j))} due", PlannedAsync);
        await AgreesAsync("the page", NamesOf(jobs), PageAsync);
    }

    // Polls, because the read model may lag briefly.
    private async Task AgreesAsync(string list, string byName, Func<Task<string>> read)
    {
        var shown = "";
        await Until.TrueAsync($"{list} agrees", async () => (shown = await read()) == byName, () => $"by name:  {byName}\nby {list}: {shown}\n{Story()}");
    }

    private async Task<JsonElement?> FindAsync(string job)
    {
        JsonElement? found = null;
        await Until.TrueAsync($"{job} is answered for", async () =>
        {
            using var answer = await node.Http.GetAsync($"/api/jobs/{job}");
            if (answer.IsSuccessStatusCode) found = await answer.Content.ReadFromJsonAsync<JsonElement>();
            return answer.IsSuccessStatusCode || answer.StatusCode == HttpStatusCode.NotFound;
        }, Story);
        return found;
    }

    private async Task<string> PagesAsync(string path)
    {
        var found = new List<JsonElement>();
        for (string? cursor = ""; cursor is not null;)
        {
            var page = await GetAsync(cursor.Length == 0 ? path : $"{path}&cursor={Uri.EscapeDataString(cursor)}");
            found.AddRange(page.GetProperty("items").EnumerateArray());
            cursor = page.GetProperty("next").GetString();
        }

        return ShownOf(found);
    }

    private async Task<string> ExportedAsync() =>
        WrittenOf((await node.Http.GetStringAsync("/api/jobs:export")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonDocument.Parse(line).RootElement));

    private async Task<string> PlannedAsync()
    {
        var day = TimeProvider.System.GetUtcNow().UtcDateTime.Date.AddDays(3);
        var timeline = await GetAsync($"/api/timeline?from={day:yyyy-MM-dd}T00:00:00Z&step=1d");
        return $"{timeline.GetProperty("items").EnumerateArray().Sum(s => s.GetProperty("planned").GetInt32())} due";
    }

    // Reads the prerendered HTML, as a browser gets it before the page is interactive.
    private async Task<string> PageAsync()
    {
        var page = await node.Http.GetStringAsync("/jobs");
        return string.Join(", ", Enumerable.Range(0, Names).Select(i => $"j{i}").Where(j => page.Contains($"jobs/{j}\"", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
    }

    private Task<JsonElement> GetAsync(string path) => node.Http.GetFromJsonAsync<JsonElement>(path);

    private static string NamesOf(IEnumerable<JsonElement> jobs) => Joined(jobs, _ => "");

    private static string ShownOf(IEnumerable<JsonElement> jobs) => Joined(jobs, j => $"@{j.GetProperty("revision").GetInt64()}{(IsPaused(j) ? " paused" : "")}");

    private static string WrittenOf(IEnumerable<JsonElement> jobs) => Joined(jobs, j => $" ({Text(j, "description")})");

    private static string Joined(IEnumerable<JsonElement> jobs, Func<JsonElement, string> fact) =>
        string.Join(", ", jobs.Select(j => Text(j, "name") + fact(j)).Order(StringComparer.Ordinal));

    private static string Text(JsonElement job, string member) => job.TryGetProperty(member, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString()! : "";

    private static bool IsOfTeam(JsonElement job) => job.TryGetProperty("labels", out var labels) && labels.TryGetProperty("team", out _);

    private static bool IsPaused(JsonElement job) => Text(job, "state") == "paused";

    private string Story() => string.Join('\n', story);
}
