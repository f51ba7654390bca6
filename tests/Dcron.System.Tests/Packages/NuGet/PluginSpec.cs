using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.NuGet;

public sealed partial class PluginSpec
{
    private const string Name = "Akka.Persistence.Etcd";

    [Theory]
    [InlineData("net8.0")]
    [InlineData("net11.0")]
    public async Task The_package_has_the_assembly_XML_docs_and_symbols_for_each_framework(string framework)
    {
        await using var package = await ZipFile.OpenReadAsync(await BuiltPackages.FindPackageAsync($"{Name}.*.nupkg"));
        await using var symbols = await ZipFile.OpenReadAsync(await BuiltPackages.FindPackageAsync($"{Name}.*.snupkg"));

        Assert.NotNull(package.GetEntry($"lib/{framework}/{Name}.dll"));
        Assert.NotNull(package.GetEntry($"lib/{framework}/{Name}.xml"));
        Assert.NotNull(symbols.GetEntry($"lib/{framework}/{Name}.pdb"));
    }

    [Fact]
    public async Task The_package_has_a_readme_a_license_and_a_description()
    {
        await using var package = await ZipFile.OpenReadAsync(await BuiltPackages.FindPackageAsync($"{Name}.*.nupkg"));
        await using var nuspec = await package.GetEntry($"{Name}.nuspec")!.OpenAsync();
        var fields = (await XDocument.LoadAsync(nuspec, LoadOptions.None, CancellationToken.None))
            .Descendants()
            .ToLookup(e => e.Name.LocalName, e => e.Value);

        Assert.NotNull(package.GetEntry("README.md"));
        Assert.Equal(("README.md", "Apache-2.0"), (fields["readme"].Single(), fields["license"].Single()));
        Assert.All((string[])["description", "authors", "tags"], name => Assert.NotEqual("", fields[name].Single()));
    }

    /// <summary>Both frameworks get the library's .NET 8 build, which no other test runs, but different builds of its
    /// dependencies. The program rolls forward to the installed runtime.</summary>
    [Theory]
    [InlineData("net8.0")]
    [InlineData("net10.0")]
    public async Task The_readme_examples_work_in_a_new_project(string framework)
    {
        using var scratch = new Scratch(inMemory: true);
        var package = await BuiltPackages.FindPackageAsync($"{Name}.*.nupkg");
        await ZipFile.ExtractToDirectoryAsync(package, scratch.PathOf("package"));
        var open = NextUrl();
        var guarded = NextUrl();
        await using var etcd = StartEtcd(open, scratch.PathOf("open"));
        await using var withUsers = StartEtcd(guarded, scratch.PathOf("guarded"));

        var around = (
            await File.ReadAllTextAsync(Repository.PathOf("tests/Dcron.System.Tests/Packages/NuGet/Consumer.cs.txt"))
        ).Split("SNIPPET");
        var snippets = Manual
            .ReadCodeBlocks(scratch.PathOf("package/README.md"), "csharp")
            .Select(text =>
                Endpoints()
                    .Replace(text, $"[\"{(text.Contains("Credentials", StringComparison.Ordinal) ? guarded : open)}\"]")
            )
            .ToList();
        Assert.Equal(around.Length - 1, snippets.Count);
        Directory.CreateDirectory(scratch.PathOf("project"));
        await File.WriteAllTextAsync(
            scratch.PathOf("project/Program.cs"),
            string.Concat(around.Zip(snippets.Append(""), (own, theirs) => own + theirs))
        );
        await File.WriteAllTextAsync(scratch.PathOf("project/Orders.csproj"), CreateProjectFile(package, framework));
        await ConsumerProject.DotnetAsync(scratch, "build", "--output", "out");

        await Task.WhenAll(
            etcd.WaitForOutputAsync("ready to serve client requests"),
            withUsers.WaitForOutputAsync("ready to serve client requests")
        );
        await new Command(
            "sh",
            "-ec",
            $$"""
            ask() { until etcdctl --endpoints {{guarded}} "$@" 2>&1 | grep -Ei 'created|granted|enabled|already|name is empty'; do sleep 1; done; }
            for user in root orders; do ask user add $user:secret; ask user grant-role $user root; done
            ask auth enable
            """
        ).OutputAsync();
        await using var program = new Command("dotnet", "Orders.dll")
        {
            Folder = scratch.PathOf("project/out"),
        }.Start();
        await program.WaitForOutputAsync("read Ordered { What = tea }");
        Assert.Matches("(?s)stored tea.*stored cake.*stored milk", program.CombinedOutput);
    }

    private static string NextUrl() => $"http://127.0.0.1:{FreePorts.Next()}";

    private static RunningCommand StartEtcd(string url, string folder) =>
        new Command(
            "etcd",
            "--data-dir",
            folder,
            "--listen-client-urls",
            url,
            "--advertise-client-urls",
            url,
            "--listen-peer-urls",
            NextUrl(),
            "--bcrypt-cost",
            "4"
        ).Start();

    // The plugin's dependencies come from the machine's NuGet cache where possible.
    private static string CreateProjectFile(string package, string framework) =>
        $"""
            <Project Sdk="Microsoft.NET.Sdk.Worker">
              <PropertyGroup>
                <TargetFramework>{framework}</TargetFramework>
                <RollForward>Major</RollForward>
                <ImplicitUsings>enable</ImplicitUsings>
                <UseAppHost>false</UseAppHost>
                <RunAnalyzers>false</RunAnalyzers>
                <NuGetAudit>false</NuGetAudit>
                <RestoreAdditionalProjectSources>{Path.GetDirectoryName(package)}</RestoreAdditionalProjectSources>
                <RestoreAdditionalProjectFallbackFolders>{GetNuGetCachePath()}</RestoreAdditionalProjectFallbackFolders>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="{Name}" Version="{Path.GetFileNameWithoutExtension(package)[
                (Name.Length + 1)..
            ]}" />
                <PackageReference Include="Microsoft.Extensions.Hosting" Version="10.0.14" />
              </ItemGroup>
            </Project>
            """;

    private static string GetNuGetCachePath() =>
        JsonNode.Parse(File.ReadAllText(Repository.PathOf("tests/Dcron.System.Tests/obj/project.assets.json")))![
            "packageFolders"
        ]!
            .AsObject()
            .First()
            .Key;

    [GeneratedRegex("""\["https?://etcd[^\]]*\]""", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Endpoints();
}
