using System.Text;
using System.Text.RegularExpressions;

namespace Dcron.Pack;

/// <summary>Detects when an update of a native library raises the glibc version that the packages require.</summary>
internal static partial class GlibcVersions
{
    /// <summary>The minimum version stated in the Debian package and the manual.</summary>
    private static readonly Version DocumentedMinimum = new(2, 34);

    /// <exception cref="IOException">A program or library in the directory needs a later glibc version.</exception>
    public static void EnsureNoNewerVersionRequired(string directory)
    {
        foreach (var file in Directory.GetFiles(directory).Where(file => Path.GetExtension(file) is "" or ".so"))
        {
            var needed = GlibcVersionPattern()
                .Matches(File.ReadAllText(file, Encoding.Latin1))
                .Max(match => Version.Parse(match.Groups["version"].Value));
            if (needed > DocumentedMinimum)
                throw new IOException(
                    $"{file} needs glibc {needed}, but the deb and the manual state {DocumentedMinimum}. Update both."
                );
        }
    }

    [GeneratedRegex(@"\0GLIBC_(?<version>[0-9]+\.[0-9]+)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex GlibcVersionPattern();
}
