using Dcron.Storage.Sql;

namespace Dcron.Node.Tests.Hosting;

public sealed class SqliteHealthSpec
{
    [Fact]
    public void A_deleted_journal_is_reported_while_its_jobs_can_still_be_saved()
    {
        using var loading = new Loading().Config("single.conf");
        loading.Set($"dcron.data-dir={loading.Folder}");
        loading.Write("journal.db", "");
        var health = SqliteFolder.HealthOf(loading.Load().Storage)!;
        Assert.Null(health.Latest);

        File.Delete(Path.Combine(loading.Folder, "journal.db"));

        Assert.Contains("dcron export", health.Latest?.Remedy, StringComparison.Ordinal);
    }
}
