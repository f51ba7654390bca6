using System.Runtime.InteropServices;

namespace Dcron.Packages.Tests.NuGet;

public sealed class ToolSpec
{
    [Fact]
    public async Task Is_installed_and_does_what_its_manual_says_with_a_node_from_the_archive()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The manual's lines are for a shell.");
        using var scratch = new Scratch(inMemory: true);
        var archive = await Packed.PackageAsync($"dcron-?.*-{RuntimeInformation.RuntimeIdentifier}.tar.gz");
        await new Command("tar", "-xf", archive, "--strip-components=1", "-C", scratch.Folder).OutputAsync();
        await Outside.DotnetAsync(scratch, "tool", "install", "dcron", "--tool-path", scratch.PathOf("tools"), "--source", await Packed.PackagesAsync());

        var api = new NodeApi(FreePorts.Next());
        string[] ports = ["--set", $"dcron.http.port={api.Port}", "--set", $"akka.remote.dot-netty.tcp.port={FreePorts.Next()}"];
        await using var node = new Command(scratch.PathOf("dcrond"), ports) { Folder = scratch.Folder }.Start();
        await node.SaysAsync("dcron is ready");
        await api.ReadyAsync();
        Assert.NotEmpty(await api.SendAsync(HttpMethod.Get, "/_framework/blazor.web.js"));

        var manual = Directory.GetFiles(scratch.PathOf("tools"), "README.md", SearchOption.AllDirectories).Single();
        var output = await new Command("sh", "-ec", "PATH=$PWD/tools:$PATH\n" + Assert.Single(Manual.Blocks(manual, "sh")))
        {
            Folder = scratch.Folder, Variables = { ["DCRON_ENDPOINT"] = api.Url },
        }.OutputAsync();
        Assert.Matches("(?m)^good morning$", output);

        var bare = await new Command(scratch.PathOf("tools/dcron"), "--version") { Variables = { ["DOTNET_ROOT_X64"] = null, ["DOTNET_ROOT"] = NoRuntime() } }
            .RunAsync();
        Assert.Matches("You must install or update .NET", bare.Errors);

        string NoRuntime()
        {
            var host = Path.GetFullPath("../../../host", RuntimeEnvironment.GetRuntimeDirectory());
            Directory.CreateSymbolicLink(scratch.PathOf("project/host"), host);
            return scratch.PathOf("project");
        }
    }
}
