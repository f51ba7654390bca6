using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;

namespace Dcron.Benchmarks;

/// <summary>Queries a node's history over HTTP, so that it works with every store.</summary>
internal static class History
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Waits until every job has an execution for each second of the window, or until the timeout.</summary>
    /// <returns>The runs found, and the seconds that elapsed before the last query.</returns>
    public static async Task<(Runs Runs, double Lag)> WaitForRunsAsync(
        NodeUnderTest node,
        Window window,
        int jobs,
        TimeSpan timeout
    )
    {
        // Let the window end first, or the node would also count upcoming runs.
        await Task.Delay(PollInterval, TimeProvider.System);
        // Poll only the last second at first: it is cheap to count and is recorded last.
        var queried = new Window(window.EndUnixSeconds - 1, 1);
        for (var since = TimeProvider.System.GetTimestamp(); ; )
        {
            var lag = TimeProvider.System.GetElapsedTime(since);
            var runs = await GetRunStatisticsAsync(node, queried);
            if (runs.SucceededCount < jobs * (long)queried.DurationSeconds && lag < timeout)
                await Task.Delay(PollInterval, TimeProvider.System);
            else if (queried == window)
                return (runs, lag.TotalSeconds);
            else
                queried = window;
        }
    }

    /// <summary>Returns the attempt start times of a job's latest executions, grouped by execution.</summary>
    public static async Task<List<DateTimeOffset[]>> GetStartTimesAsync(NodeUnderTest node, string job)
    {
        var page = await node.Http.GetFromJsonAsync<JsonElement>($"api/jobs/{job}/executions?limit=1000");
        return
        [
            .. page.GetProperty("items")
                .EnumerateArray()
                .Select(execution =>
                    execution
                        .GetProperty("attempts")
                        .EnumerateArray()
                        .Select(attempt => attempt.GetProperty("startedAt"))
                        .Where(at => at.ValueKind != JsonValueKind.Null)
                        .Select(at => at.GetDateTimeOffset())
                        .ToArray()
                ),
        ];
    }

    public static async Task<Runs> GetRunStatisticsAsync(NodeUnderTest node, Window window) =>
        (await GetTimelineAsync(node, window, window.DurationSeconds))[0];

    /// <summary>Returns the statistics of each step of the window, oldest first.</summary>
    public static async Task<List<Runs>> GetTimelineAsync(NodeUnderTest node, Window window, int stepSeconds)
    {
        var chart = await node.Http.GetFromJsonAsync<JsonElement>(
            $"api/timeline?from={FormatTime(window.StartUnixSeconds)}&to={FormatTime(window.EndUnixSeconds)}&step={stepSeconds}s"
        );
        return [.. chart.GetProperty("items").EnumerateArray().Select(ParseStep)];
    }

    private static Runs ParseStep(JsonElement step)
    {
        return new Runs(
            step.GetProperty("outcomes").TryGetProperty("Succeeded", out var ran) ? ran.GetInt64() : 0,
            GetLateness("median"),
            GetLateness("p99"),
            GetLateness("worst")
        );

        double GetLateness(string name) =>
            step.GetProperty("late") is { ValueKind: JsonValueKind.Object } late
                ? double.Parse(late.GetProperty(name).GetString()![..^"ms".Length], CultureInfo.InvariantCulture)
                : double.PositiveInfinity;
    }

    private static string FormatTime(long second) => $"{DateTimeOffset.FromUnixTimeSeconds(second):s}Z";
}

internal sealed record Runs(
    long SucceededCount,
    double LatenessP50Millis,
    double LatenessP99Millis,
    double MaxLatenessMillis
);
