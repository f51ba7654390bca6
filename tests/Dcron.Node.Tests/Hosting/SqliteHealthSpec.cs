using Dcron.Storage.Sql;

namespace Dcron.Node.Tests.Hosting;

public sealed class SqliteHealthSpec
{
    [Fact]
    public void A_deleted_journal_is_reported_while_its_jobs_can_still_be_saved()
    {
        using var loading = new TestConfigLoader().WithConfig("single.conf");
        loading.Set($"dcron.data-dir={loading.Folder}");
        loading.Write("journal.db", "jobs");
        var health = SqliteFolder.CreateHealthCheck(loading.Load().Storage)!;
        Assert.Null(health.Latest);

        File.Delete(Path.Combine(loading.Folder, "journal.db"));

        Assert.Contains("dcron export", health.Latest?.Remedy, StringComparison.Ordinal);
        loading.Write("journal.db", "");
        Assert.Contains("dcron export", health.Latest?.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("", true)]
    [InlineData("jobs", false)]
    public void A_history_without_its_journal_is_reported_as_a_loss(string? journal, bool isLost)
    {
        using var loading = new TestConfigLoader().WithConfig("single.conf").Write("history.db", "runs");
        var storage = loading.Set($"dcron.data-dir={loading.Folder}").Load().Storage;
        if (journal is not null)
            loading.Write("journal.db", journal);

        SqliteFolder.MarkIfJournalLost(storage);
        loading.Write("journal.db", "tables");

        Assert.Equal(isLost, SqliteFolder.CreateHealthCheck(storage)!.Latest is not null);
    }
}
