using System.Formats.Tar;
using System.IO.Compression;

namespace Dcron.Pack;

internal static class Tar
{
    /// <summary>
    /// Writes all entries as owned by root, with each directory before its contents. Uses the GNU format, because dpkg
    /// cannot read the POSIX one.
    /// </summary>
    /// <param name="gzip">Null for an uncompressed tar.</param>
    public static Entry Write(string path, IEnumerable<Entry> entries, CompressionLevel? gzip = null)
    {
        using Stream file = gzip is { } level ? new GZipStream(File.Create(path), level) : File.Create(path);
        using var tar = new TarWriter(file, leaveOpen: true);
        var folders = new HashSet<string>();
        foreach (var entry in entries)
        {
            var parents = entry
                .Name.Index()
                .Where(letter => letter.Item == '/')
                .Select(slash => entry.Name[..(slash.Index + 1)]);
            foreach (var folder in parents.Where(folders.Add))
                tar.WriteEntry(CreateHeader(TarEntryType.Directory, folder, Entry.ExecutableMode));
            using var content = entry.OpenContent();
            var header = CreateHeader(
                entry.SymlinkTarget is null ? TarEntryType.RegularFile : TarEntryType.SymbolicLink,
                entry.Name,
                entry.Mode
            );
            if (entry.SymlinkTarget is null)
                header.DataStream = content;
            else
                header.LinkName = entry.SymlinkTarget;
            tar.WriteEntry(header);
        }

        return Entry.FromFile(Path.GetFileName(path), path);
    }

    private static GnuTarEntry CreateHeader(TarEntryType type, string name, UnixFileMode mode) =>
        new(type, name)
        {
            Mode = mode,
            ModificationTime = Entry.BuildTimestamp,
            UserName = "root",
            GroupName = "root",
        };
}
