using System.Text;
using System.Text.Json.Nodes;
using System.Xml.Linq;

namespace Dcron.Pack;

/// <summary>Generates the third-party notices from the authors and licences in the NuGet packages.</summary>
internal static class Notices
{
    public const string FileName = "THIRD-PARTY-NOTICES.txt";

    private static readonly string[] LicenseFileKeywords = ["LICENSE", "NOTICE"];

    public static string Generate(Plan plan, string published)
    {
        var caches = ReadJsonMember(
                Path.Combine(plan.WorkDirectory, "obj", "Dcron.Node", "project.assets.json"),
                "packageFolders"
            )
            .Select(cache => cache.Key)
            .ToList();
        var packages =
            from file in Directory.GetFiles(published, "*.deps.json")
            from library in ReadJsonMember(file, "libraries")
            where (string?)library.Value!["type"] is "package" or "runtimepack"
            select library.Key.Replace("runtimepack.", "", StringComparison.Ordinal);
        var list = new StringBuilder("Dcron comes with these libraries.\n\n");
        var texts = new List<(string Package, string Text)>();
        foreach (var package in packages.Distinct().Order(StringComparer.Ordinal))
        {
            var files = caches
                .Select(cache => new DirectoryInfo(Path.Combine(cache, package.ToLowerInvariant())))
                .First(folder => folder.Exists)
                .GetFiles();
            var metadata = XDocument
                .Load(files.Single(file => file.Extension == ".nuspec").FullName)
                .Descendants()
                .ToLookup(e => e.Name.LocalName, e => e.Value);
            list.Append(
                $"{package}\n  {metadata["copyright"].Concat(metadata["authors"]).First()}\n  {metadata["license"].Concat(metadata["licenseUrl"]).FirstOrDefault()}\n"
            );
            texts.AddRange(files.Where(IsLicenseFile).Select(file => (package, File.ReadAllText(file.FullName))));
        }

        texts.Add(("Inter (the web UI's font)", File.ReadAllText(Path.Combine("packaging", "Inter-LICENSE.txt"))));
        foreach (var same in texts.GroupBy(each => each.Text, each => each.Package))
            list.Append($"\n==== {string.Join(", ", same)}\n\n{same.Key}\n");
        return list.ToString();
    }

    private static bool IsLicenseFile(FileInfo file) =>
        LicenseFileKeywords.Any(word => file.Name.Contains(word, StringComparison.OrdinalIgnoreCase));

    private static JsonObject ReadJsonMember(string file, string member) =>
        JsonNode.Parse(File.ReadAllText(file))![member]!.AsObject();
}
