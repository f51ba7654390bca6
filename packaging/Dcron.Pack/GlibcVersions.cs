using System.Text;
using System.Text.RegularExpressions;

namespace Dcron.Pack;

/// <summary>An update of a native library can raise the glibc that the packages need, and nothing else would notice.</summary>
internal static partial class GlibcVersions
{
    /// <summary>As the deb and the manual state it.</summary>
    private static readonly Version Stated = new(2, 34);

    /// <exception cref="IOException">A program or library in the directory needs a later one.</exception>
    public static void Check(string directory)
    {
        foreach (var file in Directory.GetFiles(directory).Where(file => Path.GetExtension(file) is "" or ".so"))
        {
            var needed = Symbol().Matches(File.ReadAllText(file, Encoding.Latin1)).Max(match => Version.Parse(match.Groups["version"].Value));
            if (needed > Stated)
                throw new IOException($"{file} needs glibc {needed}, but the deb and the manual state {Stated}. Update both.");
        }
    }

    [GeneratedRegex(@"\0GLIBC_(?<version>[0-9]+\.[0-9]+)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Symbol();
}
