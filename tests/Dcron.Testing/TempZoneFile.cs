using System.Text;

namespace Dcron.Testing;

/// <summary>A tzdata file with a name that no other test uses. It is missing until it is written.</summary>
public sealed class TempZoneFile : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("dcron-zone-");

    public string Id => $"Test/{folder.Name.Replace('.', '-')}";

    public string FilePath => Path.Join(folder.FullName, "zone");

    /// <summary>A file without transitions.</summary>
    /// <param name="rule">A POSIX rule, such as <c>JST-9</c>.</param>
    public static byte[] Compile(string rule)
    {
        byte[] block = [.. "TZif2"u8, .. new byte[31], 0, 0, 0, 1, 0, 0, 0, 1, .. new byte[7]];
        return [.. block, .. block, .. Encoding.ASCII.GetBytes($"\n{rule}\n")];
    }

    public void Write(string rule) => File.WriteAllBytes(FilePath, Compile(rule));

    public void Dispose() => folder.Delete(recursive: true);
}
