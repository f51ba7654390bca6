using System.Runtime.CompilerServices;
using System.Text.Json;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.StoredData;

/// <summary>Checks that this version reads all data of a released version that was killed while working, and resumes
/// the work. See the README in this directory.</summary>
public sealed class StoredDataSpec(SharedPostgres postgres)
{
    public static TheoryData<string, string> Stores =>
        [
            .. Directory
                .GetDirectories(SourceDirectory())
                .SelectMany(f => ArchivedStore.Kinds.Select(kind => (Path.GetFileName(f), kind))),
        ];

    [Theory]
    [MemberData(nameof(Stores))]
    public async Task Reads_all_data_resumes_pending_work_and_survives_a_restart(string format, string kind)
    {
        await using var store = await ArchivedStore.StartAsync(kind, postgres);
        await store.UnpackAsync(Path.Combine(SourceDirectory(), format, kind + ".zip"));
        var stored = await StoredAnswers.ReadAsync(store.ResponsesFile);
        var interrupted = FindInterruptedExecutions(store);
        var ports = FreePorts.Next(2);
        var hasFormat2 = format != "1";
        var hasFormat3 = format is not ("1" or "2");
        var names = StoredJobs.Names.ToList();
        var settings = StoredJobs.Settings.Concat(store.Settings).ToList();
        var lines = StoredCrontabs.GetJobNames(stored.All);
        IReadOnlyDictionary<string, string> environment = new Dictionary<string, string>();
        using var alerts = new WebhookReceiver();
        if (hasFormat2)
        {
            names.AddRange(StoredFeatures.Names);
            settings.AddRange([.. StoredFeatures.Settings(alerts), "dcron.auth.mode=required"]);
        }

        if (hasFormat3)
        {
            names.AddRange([.. StoredFormat3.Names, .. lines]);
            settings.AddRange(StoredCrontabs.Settings);
            StoredCrontabs.Deploy();
            var clock = new ShiftedClock(Path.Combine(store.Folder, "clock"));
            clock.SetOffset(StoredFormat3.ReadAt - TimeProvider.System.GetUtcNow());
            environment = clock.Environment;
        }

        // Format 3 needs a separate node process, for its shifted clock and its shims.
        await using var node = TestNode.Start(
            hasFormat3 ? TestNode.AsProcess : InProcessNode.FromCommand,
            StoredJobs.Node,
            ports[0],
            ports[1],
            store.DataDir,
            settings,
            environment,
            [TestNode.ConfigPath("single.conf"), .. store.Configs]
        );
        if (hasFormat2)
            node.Http.DefaultRequestHeaders.Authorization = new(
                "Bearer",
                (await StoredFeatures.ReadTokensAsync(store))["root"]
            );

        await AssertOpensAsync();
        Assert.Equal("deleted", (await UndrainAsync(node)).GetProperty("change").GetString());
        if (hasFormat3)
            await StoredFormat3.AssertUsableAsync(node);

        Assert.Equal(0, await node.TerminateAsync());
        node.Restart();
        await AssertOpensAsync();

        async Task AssertOpensAsync()
        {
            await node.UntilReadyAsync();
            await AssertAllDataPresentAsync(node, stored, names);
            if (hasFormat2)
                await StoredFeatures.AssertPreservedAsync(node, store);
            await AssertPendingWorkFinishesAsync(node, interrupted);
            if (!hasFormat3)
                return;
            await StoredFormat3.AssertPreservedAsync(node);
            await StoredCrontabs.AssertKeptAsync(node, store, lines);
        }
    }

    private static async Task AssertAllDataPresentAsync(TestNode node, StoredAnswers stored, IEnumerable<string> names)
    {
        var changed = stored.FindChanges(await StoredAnswers.FetchAsync(node, stored.Paths));
        Assert.True(changed.Count == 0, string.Join('\n', changed));
        await Until.TrueAsync("every job is listed", async () =>
            (await GetItemsAsync(node, "/api/jobs?limit=1000"))
                .Select(j => j.GetProperty("name").GetString()!)
                .Order(StringComparer.Ordinal)
                .SequenceEqual(names.Order(StringComparer.Ordinal))
        );
    }

    // The archived start ledger has their start, but no end.
    private static HashSet<string> FindInterruptedExecutions(ArchivedStore store)
    {
        var idsByKind = File.ReadLines(Path.Combine(store.DataDir, StoredJobs.Node + ".starts"))
            .Select(line => line.Split('\t', '/'))
            .ToLookup(fields => fields[0], fields => fields.ElementAtOrDefault(1) ?? "");
        return [.. idsByKind["S"].Except(idsByKind["E"])];
    }

    // Each execution that was unfinished at the kill ends exactly once, even after another restart.
    private static async Task AssertPendingWorkFinishesAsync(TestNode node, HashSet<string> interrupted)
    {
        await Until.TrueAsync(
            "all that was open has ended",
            async () =>
                (await GetItemsAsync(node, "/api/executions?state=open&limit=1000")).Count == 0
                && (await GetOutcomesAsync(node, "report")).Count == 1
                && (await GetOutcomesAsync(node, "nightly")).Count == 1,
            () => node.Log
        );

        // The retry was due an hour after the store was written. The misfire policy does not apply to it.
        Assert.Equal(["Succeeded: Failed, Succeeded"], await GetOutcomesAsync(node, "retries"));
        Assert.Equal(["Lost: Lost"], await GetOutcomesAsync(node, "lost"));
        Assert.Equal(["Succeeded: Lost, Succeeded"], await GetOutcomesAsync(node, "reruns"));
        Assert.Equal(["Succeeded: Succeeded", "Succeeded: Succeeded"], await GetOutcomesAsync(node, "waits"));
        foreach (var job in new[] { "root", "extract", "stock", "report", "nightly" })
            Assert.Equal(["Succeeded: Succeeded"], await GetOutcomesAsync(node, job));
        // Runs that the kill interrupted are lost, but each still triggers the dependent job, which runs on any
        // outcome.
        var burst = await GetOutcomesAsync(node, "burst");
        Assert.NotEmpty(burst);
        var dependents = await GetItemsAsync(node, "/api/executions?job=after-burst&state=ended&limit=1000");
        Assert.Equal(burst.Count, dependents.Count);
        // A run that was planned but never reached the executor has become a misfire.
        Assert.All(dependents, run =>
            Assert.Matches(
                interrupted.Contains($"{run.GetProperty("id")}")
                    ? "^Lost "
                    : "^(Succeeded |Skipped misfire: it never reached)",
                $"{run.GetProperty("outcome")} {run.GetProperty("reason")}"
            )
        );
    }

    /// <summary>The outcome of each finished execution of the job, followed by those of its attempts.</summary>
    private static async Task<IReadOnlyList<string>> GetOutcomesAsync(TestNode node, string job) =>
        [
            .. (await GetItemsAsync(node, $"/api/executions?job={job}&state=ended&limit=1000")).Select(e =>
                $"{e.GetProperty("outcome")}: {string.Join(", ", e.GetProperty("attempts").EnumerateArray().Select(a => a.GetProperty("outcome")))}"
            ),
        ];

    private static async Task<IReadOnlyList<JsonElement>> GetItemsAsync(TestNode node, string path) =>
        [.. (await node.GetAsync(path)).GetProperty("items").EnumerateArray()];

    private static async Task<JsonElement> UndrainAsync(TestNode node)
    {
        using var answer = await node.Http.PostAsync($"/api/nodes/{StoredJobs.OtherNode}/undrain", null);
        return JsonElement.Parse(await answer.Content.ReadAsStringAsync());
    }

    private static string SourceDirectory([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
