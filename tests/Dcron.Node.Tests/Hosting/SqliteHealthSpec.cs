using Dcron.Storage.Sql;

namespace Dcron.Node.Tests.Hosting;

public sealed class SqliteHealthSpec
{
    [Fact]
    public void A_journal_file_deleted_at_run_time_is_reported_with_advice_to_export_the_jobs()
    {
        using var loading = new TestConfigLoader().WithConfig("single.conf");
        loading.Set($"dcron.data-dir={loading.Folder}");
        loading.Write("journal.db", "jobs");
        var health = SqliteFolder.CreateHealthCheck(loading.Load().Storage)!;
        Assert.Null(health.LatestStatus);

        File.Delete(Path.Combine(loading.Folder, "journal.db"));

        Assert.Contains("dcron export", health.LatestStatus?.Remedy, StringComparison.Ordinal);
        loading.Write("journal.db", "");
        Assert.Contains("dcron export", health.LatestStatus?.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("", true)]
    [InlineData("jobs", false)]
    public void A_history_database_without_its_journal_is_reported_as_data_loss(string? journal, bool isLost)
    {
        using var loading = new TestConfigLoader().WithConfig("single.conf").Write("history.db", "runs");
        var storage = loading.Set($"dcron.data-dir={loading.Folder}").Load().Storage;
        if (journal is not null)
            loading.Write("journal.db", journal);

        SqliteFolder.MarkIfJournalLost(storage);
        loading.Write("journal.db", "tables");

        Assert.Equal(isLost, SqliteFolder.CreateHealthCheck(storage)!.LatestStatus is not null);
    }
}
