using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Tests the node that <c>./build.sh run</c> starts on a fresh checkout.</summary>
public sealed class FirstRunSpec
{
    private static readonly TimeSpan FirstRunWithin = TimeSpan.FromSeconds(15);

    [Fact]
    public async Task The_example_runs_within_15_seconds_and_is_loaded_only_once()
    {
        await using var node = await OneNode.StartInProcessAsync(
            $"dcron.first-start.crontab={GetExampleCrontabPath()}"
        );
        var shownBy = TimeProvider.System.GetUtcNow() + FirstRunWithin;
        List<JsonElement> runs = [];
        await node.UntilAsync("a run is in the history", async () =>
            (
                runs = [
                    .. (await node.Process.GetAsync("/api/jobs/hello/executions"))
                        .GetProperty("items")
                        .EnumerateArray()
                        .Where(e => e.GetProperty("outcome").GetString() == "Succeeded"),
                ]
            ).Count > 0
        );
        // Check the due time rather than when the run appeared, so that machine load does not matter.
        Assert.Contains(runs, e => e.GetProperty("due").GetDateTimeOffset() < shownBy);
        await node.UntilAsync("the log says what was loaded, and that the node is ready", () =>
            node.Process.Log.Contains("Loaded 9 jobs", StringComparison.Ordinal)
            && node.Process.Log.Contains("dcron is ready: http://127.0.0.1:", StringComparison.Ordinal)
        );
        Assert.Matches(
            $"Loaded 9 jobs from .?{Regex.Escape(GetExampleCrontabPath())}.* Time zone: .?UTC",
            node.Process.Log
        );
        Assert.Equal(9, await CountJobsAsync(node));

        await node.DcronAsync("job", "delete", "hello");
        Assert.Equal(0, await node.Process.TerminateAsync());
        node.Process.Restart();
        await node.Process.UntilReadyAsync();

        await node.UntilAsync("the log says that nothing was loaded", () =>
            node.Process.Log.Contains("was not loaded: jobs already exist", StringComparison.Ordinal)
        );
        Assert.Equal(8, await CountJobsAsync(node));
    }

    private static async Task<int> CountJobsAsync(OneNode node) =>
        (await node.Process.GetAsync("/api/jobs")).GetProperty("items").GetArrayLength();

    private static string GetExampleCrontabPath([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "..", "docs", "examples", "crontab"));
}
