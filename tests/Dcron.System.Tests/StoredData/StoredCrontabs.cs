using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Dcron.SystemTests.EndToEnd;
using static Dcron.SystemTests.StoredData.StoredDataMaker;

namespace Dcron.SystemTests.StoredData;

/// <summary>A watched crontab, from format 3 on: the jobs of its lines in the store, and the node's own files in
/// <see cref="Folder"/>.</summary>
internal static class StoredCrontabs
{
    public const string Folder = StoredJobs.Node + ".crontabs";

    /// <summary>Job names are hashes of this path and the user, so neither can change. All tests write the same
    /// content.</summary>
    private const string Crontab = "/tmp/dcron-stored-data.crontab";

    // The node that writes the store runs without a scheduler on 2 June at 10:00. The node that reads the store runs on
    // 4 June.
    private const string Lines = """
        MAILTO=""
        CRON_TZ=UTC
        # dcron: name=running
        * * 4 6 * root echo running
        # dcron: name=held
        * * 4 6 * root echo held
        # dcron: name=offline
        0 10 2 6 * root echo offline result
        # dcron: name=hangs timeout=2h overlap=skip
        0 10 2 6 * root sleep 120
        # dcron: name=boot
        @reboot root echo booted
        # dcron: once name=shared retries=2 label=team=web
        0 0 1 1 * root echo shared
        0 0 2 1 * root echo edited

        """;

    public static string[] Settings => [$"dcron.crontabs.system={Crontab}", "dcron.executor.orphans=adopt"];

    /// <param name="lastWord">The word that the crontab's unnamed line echoes. After the word is edited, only
    /// <c>files.json</c> links the line to its original job name.</param>
    public static void Deploy(string lastWord = "edited")
    {
        Assert.SkipUnless(
            OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess,
            "The crontab lines of the stored data run as root on Linux."
        );
        var next = Path.Combine(Path.GetDirectoryName(Crontab)!, $"dcron-{Guid.NewGuid():n}");
        File.WriteAllText(next, Lines.Replace("edited", lastWord, StringComparison.Ordinal));
        if (OperatingSystem.IsLinux())
            File.SetUnixFileMode(next, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.Move(next, Crontab, overwrite: true);
    }

    /// <summary>The names of the jobs that come from crontab lines.</summary>
    public static IReadOnlyList<string> GetJobNames(IEnumerable<JsonElement> jobs) =>
        [
            .. jobs.Where(job => job.TryGetProperty("crontab", out _))
                .Select(job => job.GetProperty("name").GetString()!),
        ];

    /// <summary>Edits the unnamed line, pauses one line and runs another. Returns the names of the jobs.</summary>
    public static async Task<IReadOnlyList<string>> DefineAsync(TestNode node)
    {
        var names = await Until.SeenAsync(
            "all lines have jobs",
            async () => GetJobNames(await GetItemsAsync(node, "/api/jobs?limit=1000")),
            seen => seen.Count == 7
        );
        Deploy();
        await UntilAsync(node, "the edited line has kept its job", async () =>
            (await node.GetAsync($"/api/jobs/{FindJobName(names, "echo")}"))
                .GetProperty("work")
                .GetProperty("command")
                .GetString() == "echo edited"
        );
        await SendAsync(
            node,
            HttpMethod.Post,
            $"/api/jobs/{FindJobName(names, "held")}/pause",
            """{"reason":"not now","by":"ada"}"""
        );
        await SendAsync(node, HttpMethod.Post, $"/api/jobs/{FindJobName(names, "shared")}/run", "{}");
        foreach (var line in (string[])["shared", "boot"])
            await UntilEndedAsync(node, FindJobName(names, line), "Succeeded");
        return names;
    }

    /// <summary>Restarts the killed node with its cluster port taken, and kills it again when one result is in its
    /// outbox and one line is running.</summary>
    public static async Task RunOfflineAsync(TestNode node, ArchivedStore store, ShiftedClock clock)
    {
        using var occupant = new TcpListener(IPAddress.Loopback, node.Port);
        occupant.Start();
        clock.SetOffset(WrittenAt.AddMinutes(30) - TimeProvider.System.GetUtcNow());
        node.Restart();
        await UntilAsync(node, "one line has ended, and one runs", async () =>
            await File.ReadAllTextAsync(Path.Combine(store.DataDir, Folder, "local.starts")) is var ledger
            && ledger.Contains("\nE\toffline-", StringComparison.Ordinal)
            && ledger.Contains("\nP\thangs-", StringComparison.Ordinal)
            && ReadOutbox(store).Any(entry => entry.Contains("offline result", StringComparison.Ordinal))
        );
        await node.KillAsync();
    }

    public static IEnumerable<string> ReadOutbox(ArchivedStore store) =>
        Directory.GetFiles(Path.Combine(store.DataDir, Folder, "outbox")).Select(File.ReadAllText);

    /// <summary>Asserts that the node uses each of its stored crontab files. If it ignores one, an assertion
    /// fails.</summary>
    public static async Task AssertKeptAsync(TestNode node, ArchivedStore store, IReadOnlyList<string> names)
    {
        // The outbox has the result that no scheduler had recorded.
        var offline = await UntilEndedAsync(node, FindJobName(names, "offline"), "Succeeded");
        await UntilAsync(node, "the output is recorded", async () =>
            $"{(await node.GetAsync($"/api/executions/{offline}")).GetProperty("attempts")[0].GetProperty("output")}"
            == "offline result\n"
        );

        // The state file has the running execution, the time of the last scheduling pass, and the pause that applies
        // before the scheduler is up.
        await UntilEndedAsync(node, FindJobName(names, "hangs"), "Lost");
        await UntilEndedAsync(node, FindJobName(names, "running"), "Succeeded");
        await StoredFormat3.UntilSkippedAsync(node, FindJobName(names, "running"), "its node was not running");
        Assert.Empty(await GetItemsAsync(node, $"/api/executions?job={FindJobName(names, "held")}"));

        // files.json records the boot in which the @reboot lines ran, and the identity of the edited line.
        Assert.Single(await GetItemsAsync(node, $"/api/executions?job={FindJobName(names, "boot")}"));
        Assert.Equal(
            names.Order(StringComparer.Ordinal),
            GetJobNames(await GetItemsAsync(node, "/api/jobs?limit=1000")).Order(StringComparer.Ordinal)
        );

        // The node recognizes the sockets of both executors' shims, finds the shims dead, and removes them.
        Assert.DoesNotContain(store.ShimSockets, File.Exists);

        // A poll of the membership table may time out on a busy machine, and is repeated. If the stored table were
        // unreadable, the node would not have started.
        Assert.DoesNotMatch("Cannot (read(?! the membership table in)|attach)|is corrupt|was unreadable", node.Log);
    }

    private static string FindJobName(IEnumerable<string> names, string line) =>
        names.Single(name => name.StartsWith(line + "-", StringComparison.Ordinal));

    private static async Task<string> UntilEndedAsync(TestNode node, string job, string outcome)
    {
        var path = $"/api/executions?job={job}&outcome={outcome}";
        await UntilAsync(node, $"{job} has the outcome {outcome}", async () =>
            (await GetItemsAsync(node, path)).Count > 0
        );
        return (await GetItemsAsync(node, path))[0].GetProperty("id").GetString()!;
    }
}
