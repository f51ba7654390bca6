using Dcron.Node.Configuration;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.Node.Tests.Manual.Generated;

/// <summary>The reference pages that are generated from the code. <c>DCRON_GOLDEN=write</c> rewrites them.</summary>
public sealed class GeneratedPagesSpec
{
    [Fact]
    public void The_settings_reference_is_current() => AssertCurrent("settings.md", SettingsPage.Render());

    [Fact]
    public void The_command_reference_is_current() => AssertCurrent("commands.md", CommandsPage.Render());

    [Fact]
    public void The_metrics_reference_is_current() => AssertCurrent("metrics.md", MetricsPage.Render());

    [Fact]
    public void The_findings_reference_is_current() => AssertCurrent("findings.md", FindingsPage.Render());

    [Fact]
    public void The_limits_reference_is_current() => AssertCurrent("limits.md", LimitsPage.Render());

    [Fact]
    public async Task The_endpoint_reference_is_current()
    {
        await using var host = await ApiHost.StartAsync();
        AssertCurrent("endpoints.md", EndpointsPage.Render(host.Services.GetRequiredService<EndpointDataSource>()));
    }

    [Fact]
    public void The_settings_reference_describes_every_setting_that_a_node_accepts()
    {
        var listed = SettingsPage.Entries().Where(entry => !entry.IsSection).ToList();

        Assert.Equal(
            ConfigLayers.LoadReferenceDefaults().Select(setting => setting.Path).Order(),
            listed.Select(entry => entry.Path).Order()
        );
        Assert.Empty(listed.Where(entry => entry.Description.Length == 0).Select(entry => entry.Path));
    }

    private static void AssertCurrent(string name, string generated)
    {
        var path = Path.Combine(Repository.Root, "docs", "reference", name);
        var text = generated.ReplaceLineEndings("\n").TrimEnd() + "\n";
        if (Environment.GetEnvironmentVariable("DCRON_GOLDEN") == "write")
            File.WriteAllText(path, text);

        Assert.True(
            File.ReadAllText(path).ReplaceLineEndings("\n") == text,
            $"docs/reference/{name} is outdated. Run: DCRON_GOLDEN=write ./build.sh test"
        );
    }
}
