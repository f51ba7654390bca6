using System.Runtime.InteropServices;

namespace Dcron.Storage.Sql;

/// <summary>Restricts a SQLite database's file permissions and makes its commits durable.</summary>
internal static unsafe partial class SqliteFiles
{
    private const string NativeLibraryName = "e_sqlite3";

    /// <summary>Call this method before SQLite opens the file.</summary>
    public static void PrepareDatabaseFile(string file)
    {
        // SQLite gives the write-ahead log the same permissions as the database.
        PrivateFile.CreateIfMissing(file);
        // On macOS, fsync leaves data in the drive's cache. Other systems ignore fullfsync. It is a per-connection
        // setting and Akka.Persistence.Sql opens its own connections, so an auto-extension applies it to all.
        if (sqlite3_auto_extension(&OnConnectionOpened) != SQLitePCL.raw.SQLITE_OK)
            throw new IOException("SQLite could not enable fullfsync");
    }

    [UnmanagedCallersOnly]
    private static int OnConnectionOpened(nint connection, nint error, nint api) =>
        sqlite3_exec(connection, "PRAGMA fullfsync = ON", 0, 0, 0);

    [LibraryImport(NativeLibraryName)]
    private static partial int sqlite3_auto_extension(delegate* unmanaged<nint, nint, nint, int> onOpen);

    [LibraryImport(NativeLibraryName, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int sqlite3_exec(nint connection, string sql, nint callback, nint argument, nint error);
}
