using Dcron.Connectors.Tests.Servers;
using Dcron.Core.Connectors;
using Dcron.Runners.Connectors;

namespace Dcron.Connectors.Tests;

public sealed class ConnectorFolderSpec
{
    [Theory, InlineData("auto"), InlineData("off")]
    public void Goes_without_where_none_is_installed_or_wanted(string setting) => Assert.Empty(ConnectorFolder.Open(setting));

    [Theory]
    [InlineData(null, "has no Dcron.Connectors.dll")]
    [InlineData("Akka.dll", "has version 1.5")]
    [InlineData("Dcron.Connectors.Tests.deps.json", "cannot be loaded")]
    [InlineData("Dcron.Connectors.dll", "has no Dcron.Connectors.deps.json")]
    public void Says_what_is_wrong_with_a_folder_and_what_to_do(string? library, string wrong)
    {
        using var folder = new ServerFolder();
        if (library is not null) File.Copy(Path.Combine(AppContext.BaseDirectory, library), Path.Combine(folder.Root, "Dcron.Connectors.dll"));

        var fault = Assert.Throws<ConnectorException>(() => ConnectorFolder.Open(folder.Root));

        Assert.Matches($@"' {wrong}.*; install dcron-connectors [\d.]+ for \S+ there, or set this to off$", fault.Message);
    }
}
