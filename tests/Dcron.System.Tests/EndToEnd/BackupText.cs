using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;

namespace Dcron.SystemTests.EndToEnd;

internal static class BackupText
{
    /// <summary>The uncompressed pages of a backup file, in which a test can search for text.</summary>
    public static string ReadPages(string file) =>
        string.Concat(
            JsonNode.Parse(File.ReadAllText(file))!["pages"]!
                .AsArray()
                .Select(page =>
                    new StreamReader(
                        new ZLibStream(
                            new MemoryStream(Convert.FromBase64String($"{page}")),
                            CompressionMode.Decompress
                        ),
                        Encoding.Latin1
                    ).ReadToEnd()
                )
        );
}
