using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Xml.Linq;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.NuGet;

public sealed class ToolSpec
{
    [Fact]
    public async Task The_tool_and_client_readme_examples_work_against_a_node_from_the_archive()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The manual's lines are for a shell.");
        using var scratch = new Scratch(inMemory: true);
        var archive = await BuiltPackages.FindPackageAsync($"dcron-?.*-{RuntimeInformation.RuntimeIdentifier}.tar.gz");
        await new Command("tar", "-xf", archive, "--strip-components=1", "-C", scratch.Folder).OutputAsync();
        await ConsumerProject.DotnetAsync(
            scratch,
            "tool",
            "install",
            "dcron",
            "--tool-path",
            scratch.PathOf("tools"),
            "--source",
            await BuiltPackages.GetPackagesDirectoryAsync()
        );

        var api = new NodeApi(FreePorts.Next());
        string[] ports =
        [
            "--set",
            $"dcron.http.port={api.Port}",
            "--set",
            $"akka.remote.dot-netty.tcp.port={FreePorts.Next()}",
        ];
        await using var node = new Command(scratch.PathOf("dcrond"), ports) { Folder = scratch.Folder }.Start();
        await node.WaitForOutputAsync("dcron is ready");
        await api.UntilReadyAsync();
        Assert.NotEmpty(await api.SendAsync(HttpMethod.Get, "/_framework/blazor.web.js"));

        var manual = Directory.GetFiles(scratch.PathOf("tools"), "README.md", SearchOption.AllDirectories).Single();
        var output = await new Command(
            "sh",
            "-ec",
            "PATH=$PWD/tools:$PATH\n" + Assert.Single(Manual.ReadCodeBlocks(manual, "sh"))
        )
        {
            Folder = scratch.Folder,
            Variables = { ["DCRON_ENDPOINT"] = api.Url },
        }.OutputAsync();
        Assert.Matches("(?m)^good morning$", output);
        Assert.Matches(
            @"^report\.\w+\.\w+: \w+\nreport is paused: maintenance\s*$",
            await RunClientExampleAsync(scratch, api.Url)
        );

        var bare = await new Command(scratch.PathOf("tools/dcron"), "--version")
        {
            Variables = { ["DOTNET_ROOT_X64"] = null, ["DOTNET_ROOT"] = CreateDotnetRootWithoutRuntime() },
        }.RunAsync();
        Assert.Matches("You must install or update .NET", bare.Errors);

        string CreateDotnetRootWithoutRuntime()
        {
            var host = Path.GetFullPath("../../../host", RuntimeEnvironment.GetRuntimeDirectory());
            Directory.CreateSymbolicLink(scratch.PathOf("project/host"), host);
            return scratch.PathOf("project");
        }
    }

    private static async Task<string> RunClientExampleAsync(Scratch scratch, string url)
    {
        const string name = "Dcron.Contracts";
        var package = await BuiltPackages.FindPackageAsync($"{name}.*.nupkg");
        await ZipFile.ExtractToDirectoryAsync(package, scratch.PathOf("client"));
        Assert.True(File.Exists(scratch.PathOf($"client/lib/net10.0/{name}.xml")));
        Assert.DoesNotContain(XDocument.Load(scratch.PathOf($"client/{name}.nuspec")).Descendants(), element =>
            element.Name.LocalName == "dependency"
        );
        var example = Assert.Single(Manual.ReadCodeBlocks(scratch.PathOf("client/README.md"), "csharp"));
        await File.WriteAllTextAsync(
            scratch.PathOf("project/Program.cs"),
            example.Replace("http://127.0.0.1:8080", url, StringComparison.Ordinal)
        );
        await File.WriteAllTextAsync(
            scratch.PathOf("project/Example.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net10.0</TargetFramework>
                <RollForward>Major</RollForward>
                <RestoreAdditionalProjectSources>{Path.GetDirectoryName(package)}</RestoreAdditionalProjectSources>
                <ImplicitUsings>enable</ImplicitUsings>
                <UseAppHost>false</UseAppHost>
                <RunAnalyzers>false</RunAnalyzers>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="{name}" Version="{Path.GetFileNameWithoutExtension(package)[
                (name.Length + 1)..
            ]}" />
              </ItemGroup>
            </Project>
            """
        );
        await ConsumerProject.DotnetAsync(scratch, "build", "--output", "out");
        return await ConsumerProject.DotnetAsync(scratch, "out/Example.dll");
    }
}
