using System.Runtime.Versioning;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages;

/// <summary>Runs test-deps.sh with a PATH of stubs that only record their calls, so it cannot install or change
/// anything.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class TestDepsSpec : IDisposable
{
    private readonly Scratch scratch = new();

    public void Dispose() => scratch.Dispose();

    [Fact]
    public async Task Installs_nothing_for_a_project_that_needs_nothing() =>
        Assert.Empty(await RecordCallsAsync("Core", installExitCode: 0));

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public async Task Installs_only_what_the_project_needs_and_removes_its_settings_afterwards(int installExitCode)
    {
        var calls = await RecordCallsAsync("Etcd", installExitCode);

        var install = Assert.Single(calls, call => call.Contains("apt-get install", StringComparison.Ordinal));
        Assert.EndsWith("--no-install-recommends etcd-server etcd-client", install, StringComparison.Ordinal);
        Assert.Equal(
            ["sudo rm -f /etc/postgresql-common/createcluster.d/dcron-tests.conf", "sudo rm -f /usr/sbin/policy-rc.d"],
            calls.SkipWhile(call => call != install).Skip(1)
        );
    }

    private async Task<string[]> RecordCallsAsync(string project, int installExitCode)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");
        var bin = Directory.CreateDirectory(scratch.PathOf("bin")).FullName;
        var calls = scratch.PathOf("calls");
        await File.WriteAllTextAsync(calls, "", TestContext.Current.CancellationToken);
        var record =
            $"echo \"${{0##*/}} $*\" >>\"$CALLS\"; case \"$*\" in *'apt-get install'*) exit {installExitCode};; esac";
        // The grep stub succeeds, as the real grep does when it checks the policy-rc.d file that the script has
        // written.
        foreach (
            var (name, body) in new[] { ("id", "echo 1000"), ("grep", "exit 0"), ("sudo", record), ("apt-get", record) }
        )
        {
            await File.WriteAllTextAsync(
                Path.Combine(bin, name),
                $"#!/bin/sh\n{body}\n",
                TestContext.Current.CancellationToken
            );
            File.SetUnixFileMode(Path.Combine(bin, name), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        await new Command("/bin/bash", Repository.PathOf("packaging/test-deps.sh"), project)
        {
            Folder = scratch.Folder,
            Variables = { ["PATH"] = bin, ["CALLS"] = calls },
        }.OutputAsync();
        return await File.ReadAllLinesAsync(calls, TestContext.Current.CancellationToken);
    }
}
