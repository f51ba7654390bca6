using System.Net.Http.Json;
using System.Text.Json;

namespace Dcron.Benchmarks;

/// <summary>Compares the due times of a <see cref="Fleet"/> with what its nodes started and what the history
/// has.</summary>
internal sealed class FleetAccounting(
    NodeUnderTest node,
    Window window,
    Dictionary<string, (long From, long Until)> lifetimes
)
{
    /// <summary>A node owes no run this close to its arrival or departure, because runs are armed 15 s ahead.</summary>
    private const int MarginSeconds = 20;

    private const string PerNodeLine = "per-node line";

    private static readonly TimeSpan HistoryDelay = TimeSpan.FromSeconds(20);

    public async Task ReportAsync(Func<Task<List<SimulatedStart>>> readStarts, Report report)
    {
        var dueTimes = Enumerable
            .Range(0, window.DurationSeconds)
            .Select(second => window.StartUnixSeconds + second)
            .Where(second => second % 60 == 0)
            .ToList();
        await new Window(dueTimes[^1], (int)HistoryDelay.TotalSeconds).WaitForEndAsync();
        var expected = dueTimes.SelectMany(GetExpectedRuns).ToList();
        var started = (await readStarts()).ConvertAll(Normalize);
        List<SimulatedStart> recorded = [];
        foreach (var due in dueTimes)
            recorded.AddRange(await ReadResultsAsync(due));

        report.AddFigure("due times, counted per node", expected.Count);
        report.AddFigure("started twice", started.Count - started.Distinct().Count(), exactly: 0);
        AddMissing("not started", expected.Except(started), exactly: null);
        AddMissing("without a result in the history", expected.Except(recorded.Select(Normalize)), exactly: 0);

        void AddMissing(string name, IEnumerable<SimulatedStart> runs, double? exactly)
        {
            var missing = runs.ToList();
            report.AddFigure(name, missing.Count, exactly: exactly);
            foreach (
                var same in missing.GroupBy(run => (run.Job, Second: run.DueUnixSeconds - window.StartUnixSeconds))
            )
                report.AddNote($"{name}: {same.Key.Job} in second {same.Key.Second}, {same.Count()} times");
        }
    }

    // A once line may run on any node, and each node has exactly one per-node line per minute.
    private static SimulatedStart Normalize(SimulatedStart run)
    {
        if (run.Job.StartsWith(Fleet.OnceLinePrefix, StringComparison.Ordinal))
            return run with { Job = run.Job.Split('-')[0], Node = "" };
        return run.Job == Fleet.AllNodesJob ? run : run with { Job = PerNodeLine };
    }

    private IEnumerable<SimulatedStart> GetExpectedRuns(long due)
    {
        for (var i = 0; i < Fleet.OnceLineCount; i++)
            yield return new($"{Fleet.OnceLinePrefix}{i}", due, "");
        foreach (var (name, life) in lifetimes)
        {
            if (due < life.From + MarginSeconds || due > life.Until - MarginSeconds)
                continue;
            yield return new(Fleet.AllNodesJob, due, name);
            yield return new(PerNodeLine, due, name);
        }
    }

    private async Task<List<SimulatedStart>> ReadResultsAsync(long due)
    {
        List<SimulatedStart> results = [];
        var at = DateTimeOffset.FromUnixTimeSeconds(due);
        var query = $"api/executions?limit=1000&from={at:s}Z&to={at.AddSeconds(1):s}Z";
        for (var path = query; path is not null; )
        {
            var page = await node.Http.GetFromJsonAsync<JsonElement>(path);
            foreach (var listed in page.GetProperty("items").EnumerateArray())
            {
                var job = listed.GetProperty("job").GetString()!;
                var execution =
                    job == Fleet.AllNodesJob
                        ? await node.Http.GetFromJsonAsync<JsonElement>($"api/executions/{listed.GetProperty("id")}")
                        : listed;
                results.AddRange(
                    from attempt in execution.GetProperty("attempts").EnumerateArray()
                    where attempt.GetProperty("outcome").GetString() is not null
                    select new SimulatedStart(job, due, attempt.GetProperty("node").GetString()!)
                );
            }

            path = page.GetProperty("next").GetString() is { } next
                ? $"{query}&cursor={Uri.EscapeDataString(next)}"
                : null;
        }

        return results;
    }
}
