using System.Runtime.Versioning;
using Dcron.Node.Configuration;

namespace Dcron.Node.Tests.Configuration;

[UnsupportedOSPlatform("windows")]
public sealed class ExposureSpec : IDisposable
{
    private readonly TestConfigLoader loading = new();

    public void Dispose() => loading.Dispose();

    [Theory]
    [InlineData("700", true, "dcron.http.port=1", null)]
    [InlineData("750", true, "dcron.http.port=1", null)]
    [InlineData("711", false, "dcron.http.port=1", "chmod o=")]
    [InlineData("755", true, "dcron.auth.mode=required", "chmod o=")]
    [InlineData("700", true, "dcron.crontabs.spool=/srv/spool", "dcrond init")]
    [InlineData("700", true, "dcron.crontabs.system=/srv/cron.d dcron.auth.mode=required", "dcrond init")]
    [InlineData("700", false, "dcron.crontabs.spool=/srv/spool", null)]
    public void Explains_how_to_secure_a_node_that_any_local_user_can_access(
        string mode,
        bool isRoot,
        string settings,
        string? remedy
    )
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs Unix permissions");
        File.SetUnixFileMode(loading.Folder, (UnixFileMode)Convert.ToInt32(mode, 8));

        var found = Exposure
            .FindSecurityProblems(
                loading.Set([$"dcron.data-dir={loading.Folder}", .. settings.Split(' ')]).Load(),
                isRoot
            )
            .ToList();

        if (remedy is null)
            Assert.Empty(found);
        else
            Assert.Contains(remedy, Assert.Single(found), StringComparison.Ordinal);
    }
}
