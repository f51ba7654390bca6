using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Debian;

/// <summary>A new, minimal Debian with the packages in /media: dcron.deb, dcron-cron.deb and connectors.deb.</summary>
internal static class DebianMachine
{
    private static readonly string[] RootEnvironment =
    [
        "PATH=/usr/sbin:/usr/bin",
        "HOME=/root",
        "DEBIAN_FRONTEND=noninteractive",
        "container=test",
    ];

    private static readonly Lazy<Task> Bootstrapped = new(() =>
        new Command("bash", "tests/Dcron.System.Tests/Packages/Debian/bootstrap.sh")
        {
            ExitTimeout = TimeSpan.FromMinutes(15),
        }.OutputAsync()
    );

    /// <param name="more">A shell command that adds files. It runs in the machine's root directory.</param>
    public static async Task<Sandbox> WithSystemdAsync(string more = "")
    {
        // Remove the boot units, because the sandbox has no hardware to set up.
        var machine = await StartAsync(
            $"""
            rm -r usr/lib/systemd/system/sysinit.target.wants etc/systemd/system/*.wants
            echo DefaultEnvironment=DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 >>etc/systemd/system.conf
            {more}
            """,
            "/lib/systemd/systemd",
            "--unit=basic.target"
        );
        await machine.UntilAsync("systemctl is-active basic.target");
        return machine;
    }

    public static Task<Sandbox> WithoutSystemdAsync(string more = "") => StartAsync(more, "sleep", "infinity");

    private static async Task<Sandbox> StartAsync(string more, params string[] program)
    {
        Sandbox.SkipUnlessPossible();
        await Bootstrapped.Value;
        var architecture = (await new Command("dpkg", "--print-architecture").OutputAsync()).Trim();
        return new Sandbox(
            $"""
            tar -xf '{Repository.PathOf("artifacts/debian.tar")}'
            cp '{await BuiltPackages.FindPackageAsync($"dcron_*_{architecture}.deb")}' media/dcron.deb
            cp '{await BuiltPackages.FindPackageAsync($"dcron-connectors_*_{architecture}.deb")}' media/connectors.deb
            cp '{await BuiltPackages.FindPackageAsync($"dcron-cron_*_{architecture}.deb")}' media/dcron-cron.deb
            {more}
            """,
            RootEnvironment,
            program
        );
    }
}
