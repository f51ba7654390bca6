using Dcron.Actors.Executor;
using Dcron.Actors.Settings;
using Dcron.Runners.Policy;

namespace Dcron.Runners.Tests.Policy;

public sealed class RunnerOptionsSpec
{
    [Fact]
    public void The_defaults_are_those_of_the_reference_configuration()
    {
        var configured = RunnerSettings.Read(DcronSettings.ReferenceConfig);

        Assert.All(configured.AllowListsByName.Values, list => Assert.Equal(["*"], list));
        // A missing allow list also allows everything. The other three overridden options depend on the node's data
        // directory, store and telemetry.
        var own = configured with
        {
            AllowListsByName = new Dictionary<string, string[]>(),
            ProtectedPaths = [],
            CredentialVariables = [],
            SecretsFolder = Path.GetFileName(configured.SecretsFolder),
        };
        Assert.Equivalent(new RunnerOptions(), own, strict: true);
    }
}
