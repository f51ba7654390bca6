using System.Text.Json;
using Dcron.Core.Nodes;
using Dcron.Node.Configuration;
using Dcron.Storage.Sql;
using static Dcron.SystemTests.StoredData.StoredDataMaker;

namespace Dcron.SystemTests.StoredData;

/// <summary>Writes and verifies what release 0.4.0 added: deleted output, a node's last valid settings, and a SQLite
/// history that is keyed by due time.</summary>
internal static class StoredFormat4
{
    private const string JobWithDeletedOutput = "asks";

    public static async Task WriteAsync(TestNode node, ArchivedStore store, string kind)
    {
        await SendAsync(node, HttpMethod.Delete, $"/api/jobs/{JobWithDeletedOutput}/output", "");
        if (kind != "sqlite")
            return;

        // A node raises the format only under a load that would swamp the archive. Once it is raised, the node
        // migrates the history itself.
        await using var history = SqlExecutionStore.CreateForSqlite(store.DataDir);
        await history.RaiseFormatAsync(StoreFormat.V4, CancellationToken.None);
        await UntilAsync(node, "the history is migrated", () => IsMigratedAsync(store));
    }

    public static async Task AssertArchivedAsync(JsonElement answers, ArchivedStore store, string kind)
    {
        var run = answers
            .EnumerateObject()
            .Single(answer =>
                answer.Name.StartsWith($"/api/executions/{JobWithDeletedOutput}.", StringComparison.Ordinal)
            );
        Assert.Contains(
            "deleted",
            $"{run.Value.GetProperty("attempts")[0].GetProperty("output")}",
            StringComparison.Ordinal
        );
        var settings = LastValidSettings.Read(store.DataDir);
        Assert.Equal(StoredJobs.Node, settings?.NodeName);
        Assert.NotEmpty(settings!.Settings);
        Assert.True(kind != "sqlite" || await IsMigratedAsync(store));
    }

    private static async Task<bool> IsMigratedAsync(ArchivedStore store)
    {
        await using var file = new SqliteHistory(store.DataDir);
        const string sql = "SELECT 1 FROM sqlite_schema WHERE name = 'dcron_due_times'";
        return (await file.QueryAsync(sql, row => row.GetInt64(0), CancellationToken.None)).Count == 1;
    }
}
