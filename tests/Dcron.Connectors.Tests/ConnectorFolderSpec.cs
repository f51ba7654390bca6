using Dcron.Connectors.Tests.Servers;
using Dcron.Core.Connectors;
using Dcron.Runners.Connectors;

namespace Dcron.Connectors.Tests;

public sealed class ConnectorFolderSpec
{
    [Theory, InlineData("auto"), InlineData("off")]
    public void Loads_no_connectors_when_none_are_installed_or_they_are_disabled(string setting) =>
        Assert.Empty(ConnectorFolder.GetOrLoadConnectors(setting));

    [Theory]
    [InlineData(null, "has no Dcron.Connectors.dll")]
    [InlineData("Akka.dll", "has version 1.5")]
    [InlineData("Dcron.Connectors.Tests.deps.json", "cannot be loaded")]
    [InlineData("Dcron.Connectors.dll", "has no Dcron.Connectors.deps.json")]
    public void Reports_the_problem_and_remedy_for_an_invalid_directory(string? library, string problem)
    {
        using var folder = new ServerFolder();
        if (library is not null)
            File.Copy(
                Path.Combine(AppContext.BaseDirectory, library),
                Path.Combine(folder.Root, "Dcron.Connectors.dll")
            );

        var fault = Assert.Throws<ConnectorException>(() => ConnectorFolder.GetOrLoadConnectors(folder.Root));

        Assert.Matches(
            $@"' {problem}.*; install dcron-connectors [\d.]+ for \S+ there, or set this to off$",
            fault.Message
        );
    }
}
