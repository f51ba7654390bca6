using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;

namespace Dcron.Pack;

/// <summary>
/// A file in a package. Its mode is explicit rather than read from disk, so that every machine and account builds the
/// same package.
/// </summary>
internal sealed record Entry(string Name, Func<Stream> Open)
{
    public const UnixFileMode Readable =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    public const UnixFileMode Executable =
        Readable | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public static readonly DateTimeOffset Time = TimeProvider.System.GetUtcNow();

    public UnixFileMode Mode { get; init; } = Readable;

    /// <summary>Null for a regular file.</summary>
    public string? Target { get; init; }

    public long Length => Read(content => content.Length);

    public static Entry FromFile(string name, string file) => new(name, () => File.OpenRead(file));

    public static Entry FromText(string name, string text) =>
        new(name, () => new MemoryStream(Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\n"))));

    /// <summary>
    /// Reads a text file from the packaging directory, with Unix line endings regardless of git's conversion.
    /// </summary>
    public static Entry FromSourceFile(string name, string file) =>
        FromText(name, File.ReadAllText(Path.Combine("packaging", file)));

    public static Entry FromScript(string name, string file) => FromSourceFile(name, file) with { Mode = Executable };

    public static Entry CreateSymlink(string name, string target) =>
        new(name, () => Stream.Null) { Target = target, Mode = Executable };

    public static IEnumerable<Entry> FromDirectory(string name, string folder) =>
        from file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
        let path = Path.GetRelativePath(folder, file).Replace('\\', '/')
        select FromFile($"{name}/{path}", file) with
        {
            Mode = path is "dcrond" or "dcron" or "createdump" ? Executable : Readable,
        };

    public Entry InDirectory(string folder) => this with { Name = $"{folder}/{Name}" };

    public Entry Gzipped(CompressionLevel level)
    {
        var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, level, leaveOpen: true))
            CopyTo(gzip);
        return new Entry(Name + ".gz", () => new MemoryStream(packed.GetBuffer(), 0, (int)packed.Length));
    }

    public string Sha256() => Convert.ToHexStringLower(Read(SHA256.HashData));

    public string Md5() => Convert.ToHexStringLower(Read(MD5.HashData));

    public void CopyTo(Stream target)
    {
        using var content = Open();
        content.CopyTo(target);
    }

    private T Read<T>(Func<Stream, T> read)
    {
        using var content = Open();
        return read(content);
    }
}
