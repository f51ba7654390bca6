using System.IO.Compression;
using System.Runtime.InteropServices;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Archives;

public sealed class ArchivesSpec
{
    // Hex patterns that identify a platform in an executable's header: the file format and processor, or the loader.
    private static readonly Dictionary<string, string> HeaderPatterns = new()
    {
        ["linux-x64"] = Convert.ToHexString("ld-linux-x86-64"u8),
        ["linux-arm64"] = Convert.ToHexString("ld-linux-aarch64"u8),
        ["linux-musl-x64"] = Convert.ToHexString("ld-musl-x86_64"u8),
        ["osx-arm64"] = "^CFFAEDFE0C000001",
        ["win-x64"] = "^4D5A.*504500006486",
    };

    [Fact]
    public async Task Each_archive_has_the_executables_of_its_platform_and_their_dependencies()
    {
        var zips = Directory.GetFiles(await BuiltPackages.GetPackagesDirectoryAsync(), "dcron-?.*.zip");
        Assert.NotEmpty(zips);
        foreach (var file in zips)
        {
            await using var zip = await ZipFile.OpenReadAsync(file);
            var names = await new Command("tar", "-tf", Path.ChangeExtension(file, ".tar.gz")).OutputAsync();
            Assert.Equal(
                names.Split('\n').Where(name => name is [.., not '/']),
                zip.Entries.Select(entry => entry.FullName)
            );
            Assert.All(
                (string[])["coreclr", "e_sqlite3", "hocon/single.conf", "wwwroot/ui.css", "LICENSE", "NOTICES"],
                name => Assert.Matches(name, names)
            );

            var programs = zip
                .Entries.Where(entry =>
                    entry.FullName.Split('/') is [_, "dcron" or "dcrond" or "dcron.exe" or "dcrond.exe"]
                )
                .ToList();
            Assert.Equal(2, programs.Count);
            foreach (var program in programs)
            {
                var head = new byte[2048];
                await using var content = await program.OpenAsync();
                await content.ReadExactlyAsync(head);
                Assert.Matches(
                    HeaderPatterns[Path.GetFileNameWithoutExtension(file).Split('-', 3)[2]],
                    Convert.ToHexString(head)
                );
            }
        }
    }

    [Fact]
    public async Task The_man_pages_list_the_commands_and_render_without_groff_warnings()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "It takes groff.");
        await using var zip = await ZipFile.OpenReadAsync(
            await BuiltPackages.FindPackageAsync($"dcron-?.*-{RuntimeInformation.RuntimeIdentifier}.zip")
        );
        using var scratch = new Scratch();

        Assert.Matches(
            "(?s)dcron crontab import FILE.*--timezone ZONE.*import --system /etc/crontab",
            await RenderManPageAsync("dcron.1.gz")
        );
        Assert.Matches("(?s)--config FILE.*dcrond join ADDRESS TOKEN", await RenderManPageAsync("dcrond.8.gz"));

        async Task<string> RenderManPageAsync(string page)
        {
            await zip.Entries.Single(entry => entry.Name == page).ExtractToFileAsync(scratch.PathOf(page));
            var shown = await new Command("sh", "-c", $"zcat {page} | groff -k -man -ww -Tutf8 -P-cbou")
            {
                Folder = scratch.Folder,
            }.RunAsync();
            Assert.Equal("", shown.Errors);
            return shown.Output;
        }
    }
}
