using Dcron.Storage.Sql;
using Microsoft.Data.Sqlite;

namespace Dcron.Storage.Tests;

public sealed class SqliteFilesSpec : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("dcron-sqlite-");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public void A_connection_that_a_library_opens_uses_fullfsync()
    {
        var file = Path.Combine(folder.FullName, "journal.db");
        SqliteFiles.PrepareDatabaseFile(file);

        using var connection = new SqliteConnection($"Data Source={file};Pooling=false");
        connection.Open();
        using var command = new SqliteCommand("PRAGMA fullfsync", connection);

        Assert.Equal(1L, command.ExecuteScalar());
    }
}
