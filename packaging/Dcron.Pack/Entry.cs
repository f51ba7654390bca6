using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;

namespace Dcron.Pack;

/// <summary>A file in a package. Its mode is explicit rather than read from disk, so that every machine and account
/// builds the same package.</summary>
internal sealed record Entry(string Name, Func<Stream> OpenContent)
{
    public const UnixFileMode ReadableMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    public const UnixFileMode ExecutableMode =
        ReadableMode | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public static readonly DateTimeOffset BuildTimestamp = TimeProvider.System.GetUtcNow();

    public UnixFileMode Mode { get; init; } = ReadableMode;

    /// <summary>Null for a regular file.</summary>
    public string? SymlinkTarget { get; init; }

    public long Length => ReadContent(content => content.Length);

    public static Entry FromFile(string name, string file) => new(name, () => File.OpenRead(file));

    public static Entry FromText(string name, string text) =>
        new(name, () => new MemoryStream(Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\n"))));

    /// <summary>Reads a text file from the packaging directory, with Unix line endings regardless of git's
    /// conversion.</summary>
    public static Entry FromSourceFile(string name, string file) =>
        FromText(name, File.ReadAllText(Path.Combine("packaging", file)));

    public static Entry FromScript(string name, string file) =>
        FromSourceFile(name, file) with
        {
            Mode = ExecutableMode,
        };

    public static Entry CreateSymlink(string name, string target) =>
        new(name, () => Stream.Null) { SymlinkTarget = target, Mode = ExecutableMode };

    public static IEnumerable<Entry> FromDirectory(string name, string folder) =>
        from file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
        let path = Path.GetRelativePath(folder, file).Replace('\\', '/')
        select FromFile($"{name}/{path}", file) with
        {
            Mode = path is "dcrond" or "dcron" or "createdump" ? ExecutableMode : ReadableMode,
        };

    public Entry InDirectory(string folder) => this with { Name = $"{folder}/{Name}" };

    public Entry ToGzipped(CompressionLevel level)
    {
        var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, level, leaveOpen: true))
            CopyTo(gzip);
        return new Entry(Name + ".gz", () => new MemoryStream(packed.GetBuffer(), 0, (int)packed.Length));
    }

    public string ComputeSha256() => Convert.ToHexStringLower(ReadContent(SHA256.HashData));

    public string ComputeMd5() => Convert.ToHexStringLower(ReadContent(MD5.HashData));

    public void CopyTo(Stream target)
    {
        using var content = OpenContent();
        content.CopyTo(target);
    }

    private T ReadContent<T>(Func<Stream, T> read)
    {
        using var content = OpenContent();
        return read(content);
    }
}
