using System.Diagnostics;
using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Xml.Linq;

namespace Akka.Persistence.Etcd.Tests.Manual;

/// <summary>
/// Looks into the package. By itself it packs what was built for the tests; it is shown the one of <c>./build.sh pack</c>
/// by the variable AKKA_PERSISTENCE_ETCD_PACKAGES, which names its folder.
/// </summary>
public sealed class PackageSpec
{
    private static readonly string Project = Path.Combine(Path.GetDirectoryName(Here())!, "../../../src/Akka.Persistence.Etcd");

    [Fact]
    public async Task Has_manual_comments_symbols_and_a_description()
    {
        var published = Environment.GetEnvironmentVariable("AKKA_PERSISTENCE_ETCD_PACKAGES");
        var own = published is null ? Directory.CreateTempSubdirectory("etcd-package-") : null;
        try
        {
            if (own is not null) await PackAsync(own.FullName);
            var folder = own?.FullName ?? published!;
            await LookAsync(folder, published is null ? ["net10.0"] : ["net8.0", "net10.0"]);
        }
        finally
        {
            own?.Delete(recursive: true);
        }
    }

    private static async Task LookAsync(string folder, string[] frameworks)
    {
        await using var package = await ZipFile.OpenReadAsync(Directory.GetFiles(folder, "Akka.Persistence.Etcd.*.nupkg").Single());
        await using var symbols = await ZipFile.OpenReadAsync(Directory.GetFiles(folder, "Akka.Persistence.Etcd.*.snupkg").Single());
        var files = package.Entries.Select(e => e.FullName).ToList();
        Assert.Contains("README.md", files);
        foreach (var framework in frameworks)
        {
            Assert.Contains($"lib/{framework}/Akka.Persistence.Etcd.dll", files);
            Assert.Contains($"lib/{framework}/Akka.Persistence.Etcd.xml", files);
            Assert.Contains($"lib/{framework}/Akka.Persistence.Etcd.pdb", symbols.Entries.Select(e => e.FullName));
        }

        await using var nuspec = await package.GetEntry("Akka.Persistence.Etcd.nuspec")!.OpenAsync();
        var described = (await XDocument.LoadAsync(nuspec, LoadOptions.None, CancellationToken.None)).Descendants().Where(e => !e.HasElements).ToLookup(e => e.Name.LocalName, e => e.Value);
        Assert.Equal(("README.md", "Apache-2.0"), (described["readme"].Single(), described["license"].Single()));
        Assert.All((string[])["description", "authors", "tags"], name => Assert.NotEqual("", described[name].Single()));
    }

    private static async Task PackAsync(string folder)
    {
        var configuration = AppContext.BaseDirectory.Contains("Release", StringComparison.Ordinal) ? "Release" : "Debug";
        string[] arguments = ["msbuild", Project, "-t:Pack", "-p:NoBuild=true", $"-p:Configuration={configuration}", $"-p:PackageOutputPath={folder}", "-nologo", "-verbosity:quiet"];
        using var dotnet = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true, UseShellExecute = false })!;
        var said = await dotnet.StandardOutput.ReadToEndAsync();
        await dotnet.WaitForExitAsync();
        Assert.True(dotnet.ExitCode == 0, said);
    }

    private static string Here([CallerFilePath] string path = "") => path;
}
