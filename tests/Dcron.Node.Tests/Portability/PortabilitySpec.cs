using Dcron.Pack;
using Dcron.Testing.Processes;

namespace Dcron.Node.Tests.Portability;

public sealed class PortabilitySpec
{
    // Matches bash 4 and 5 features and GNU-only options. The scripts cannot be tested with macOS's bash 3.2 itself,
    // because neither Debian nor conda-forge has it.
    private const string NotOnMacOs =
        @"\b(mapfile|readarray|coproc|EPOCH\w+|BASHPID|nproc|realpath|flock)\b|(declare|local) -[a-zA-Z]*[Angl]|\|&|&>>|;;?&"
        + @"|\$\{\w+(\[[^]]*\])?([,^]|@[A-Za-z])|\[-[0-9]+\]|\[\[ -v |wait -n|globstar|\{\w+\}[<>]|sed -i|readlink -f|grep -\w*P|stat -c";

    [Theory]
    [InlineData("build.sh")]
    [InlineData("packaging/test-deps.sh")]
    public void The_scripts_of_the_README_use_nothing_that_macOS_lacks(string script) =>
        Assert.All(File.ReadLines(Repository.PathOf(script)).Where(line => !line.TrimStart().StartsWith('#')), line =>
            Assert.DoesNotMatch(NotOnMacOs, line)
        );

    [Theory]
    [InlineData("flags\t: fpu sse4_2 popcnt", "upgrade", 0)]
    [InlineData("flags\t: fpu sse2 pni", "upgrade", 1)]
    [InlineData("flags\t: fpu sse4_2", "install", 1)]
    [InlineData("flags\t: fpu sse2 pni", "abort-upgrade", 0)]
    [InlineData("Features\t: fp asimd", "install", 0)]
    public async Task The_deb_refuses_a_processor_that_the_runtime_does_not_support(
        string line,
        string action,
        int code
    )
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The script is for Debian.");
        using var loading = new TestConfigLoader().Write("cpuinfo", $"processor\t: 0\n{line}\n");
        var script = (await File.ReadAllTextAsync(Repository.PathOf("packaging/debian/preinst"))).Replace(
            "/proc/",
            "",
            StringComparison.Ordinal
        );

        var result = await new Command("sh", "-c", script, "preinst", action) { Folder = loading.Folder }.RunAsync();

        Assert.Equal(
            (code, code == 1),
            (result.ExitCode, result.Errors.Contains("x86-64-v2", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("2.34", false)]
    [InlineData("2.4", false)]
    [InlineData("2.38", true)]
    public void Packing_refuses_a_library_that_needs_a_later_glibc(string version, bool isRefused)
    {
        using var loading = new TestConfigLoader().Write("libnative.so", $"\0GLIBC_2.2.5\0GLIBC_{version}\0");

        var refusal = Record.Exception(() => GlibcVersions.EnsureNoNewerVersionRequired(loading.Folder));

        Assert.Equal(
            isRefused,
            refusal?.Message.Contains($"libnative.so needs glibc {version}", StringComparison.Ordinal) == true
        );
    }
}
