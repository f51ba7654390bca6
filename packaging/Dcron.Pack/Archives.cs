using System.IO.Compression;

namespace Dcron.Pack;

/// <summary>Writes the tar.gz and zip archives. The connectors archive has the same top-level directory, so it unpacks
/// into the main one.</summary>
internal static class Archives
{
    private const int UnixRegularFileFlag = 0x8000;

    public static void Write(Plan plan, string platform, Entry[] help)
    {
        var top = $"dcron-{Plan.Version}-{platform}";
        Entry[] more = platform.Split('-')[0] switch
        {
            "linux" => [.. help, Entry.FromSourceFile("dcrond.service", "dcrond.service")],
            "osx" => help,
            _ => [],
        };
        WriteTarAndZip(
            plan,
            top,
            [
                .. Entry.FromDirectory(top, plan.GetLayoutDirectory(platform)),
                .. more.Select(entry => entry.InDirectory(top)),
            ]
        );
        if (!plan.ConnectorPlatforms.Contains(platform))
            return;
        WriteTarAndZip(
            plan,
            $"dcron-connectors-{Plan.Version}-{platform}",
            [.. Entry.FromDirectory($"{top}/connectors", plan.GetPublishDirectory("Dcron.Connectors", platform))]
        );
    }

    private static void WriteTarAndZip(Plan plan, string name, Entry[] entries)
    {
        Tar.Write(plan.GetPackagePath(name + ".tar.gz"), entries, plan.Compression);
        using var zip = ZipFile.Open(plan.GetPackagePath(name + ".zip"), ZipArchiveMode.Create);
        foreach (var entry in entries)
        {
            var zipped = zip.CreateEntry(entry.Name, plan.Compression);
            zipped.ExternalAttributes = (UnixRegularFileFlag | (int)entry.Mode) << 16;
            using var content = zipped.Open();
            entry.CopyTo(content);
        }
    }
}
