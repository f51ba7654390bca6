using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dcron.Core.Crontabs;
using Dcron.Core.Documents;

namespace Dcron.SystemTests.Packages.Windows;

/// <summary>
/// Tests the win-x64 programs under Wine. All tests share one node, because it is slow to start there.
/// </summary>
public sealed partial class WindowsSpec : IClassFixture<WindowsNode>
{
    private readonly WindowsNode node;

    public WindowsSpec(WindowsNode node)
    {
        Assert.SkipUnless(Wine.CanRun, "wine runs programs for x64 on Linux for x64");
        this.node = node;
    }

    [Fact]
    public async Task Uses_the_configured_data_directory_and_serves_UI_files()
    {
        Assert.Contains(@"C:\\Büro Nord\\Daten für Dcron", node.ConsoleProcess!.CombinedOutput);
        Assert.Contains(":root", await node.Api.SendAsync(HttpMethod.Get, "/ui.css"));
    }

    [Theory]
    [InlineData("Europe/Berlin", "2027-03-27T11:00:00Z", "2027-03-28T10:00:00Z")]
    [InlineData("Asia/Kathmandu", "2027-03-27T06:15:00Z", "2027-03-28T06:15:00Z")]
    [InlineData("Antarctica/Troll", "2027-03-27T12:00:00Z", "2027-03-28T10:00:00Z")]
    public async Task Supports_IANA_time_zones(string zone, string first, string second)
    {
        var due = await node.Api.GetAsync(
            $"/api/schedule/preview?schedule=0+12+*+*+*&timezone={zone}&from=2027-03-27T00:00:00Z"
        );

        Assert.Matches($"{first}.*{second}", due["items"]!.ToJsonString());
    }

    [Fact]
    public async Task Run_report_uses_the_day_boundaries_of_the_time_zone()
    {
        var day = await node.Api.GetAsync("/api/night?when=2025-03-30&timezone=Europe/Berlin");

        Assert.Equal(("2025-03-29T23:00:00Z", "2025-03-30T22:00:00Z"), ((string?)day["from"], (string?)day["to"]));
    }

    [Theory]
    [InlineData("hello", @"Hello from Dcron: execution \S+ on \S+, due 20")]
    [InlineData("clock", @"\d:\d\d")]
    [InlineData("version", "Windows")]
    [InlineData("broken", "Out of coffee")]
    public async Task Runs_the_examples_of_the_build_script(string name, string output)
    {
        var examples = CrontabReader.Read(
            File.ReadAllText(Repository.PathOf("docs/examples/windows.crontab")),
            new CrontabOptions()
        );
        var job = examples.Jobs.Single(line => line.Definition.Name.Value == name).Definition;

        var id = await node.StartJobAsync(JsonNode.Parse(JobDocument.ToJson(job))!["work"]!);

        Assert.Empty(examples.Notes);
        await Until.SeenAsync(
            "its output",
            () => node.Api.SendAsync(HttpMethod.Get, $"/api/executions/{id}/output"),
            text => IsMatch(text, output)
        );

        static bool IsMatch(string text, string pattern) =>
            Regex.IsMatch(text, pattern, RegexOptions.None, Timeout.InfiniteTimeSpan);
    }

    [Fact]
    public async Task CLI_imports_a_crontab_in_the_local_zone_then_edits_and_runs_the_job()
    {
        // UTF-16, as the > operator of Windows PowerShell writes it.
        File.WriteAllText(node.Wine.PathOf($@"{Wine.Home}\crontab.txt"), "0 3 1 1 * echo Grüße\r\n", Encoding.Unicode);
        await node.CliCommand("crontab", "import", @".\crontab.txt").OutputAsync();
        var job = (await node.Api.GetAsync("/api/jobs"))["items"]!
            .AsArray()
            .Single(job => (string?)job!["schedule"] == "0 3 1 1 *")!;
        var name = (string)job["name"]!;
        Assert.Equal("America/New_York", (string?)job["timezone"]);

        node.Write("my editor.cmd", "@echo description: edited>>%1\n");
        var edit = node.CliCommand("job", "edit", name);
        edit.Variables["VISUAL"] = "\"my editor.cmd\"";
        await edit.OutputAsync();

        Assert.Equal("edited", (string?)(await node.Api.GetAsync($"/api/jobs/{name}"))["description"]);
        Assert.Contains("Grüße", await node.CliCommand("job", "run", name, "--follow").OutputAsync());
    }
}
