using System.Runtime.Versioning;
using Dcron.Core.Primitives;
using Dcron.Node.Setup;

namespace Dcron.Node.Tests.Setup;

/// <summary>Uses a fake systemctl. <c>./build.sh test cron</c> runs the same checks with real systemd, cron and
/// cronie.</summary>
[SupportedOSPlatform("linux")]
public sealed class SystemdServiceSpec : IDisposable
{
    private const string Unit = "etc/systemd/system/dcrond.service";

    private readonly TestConfigLoader files = new();
    private readonly FakeSystemdMachine machine;

    public SystemdServiceSpec()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");
        files
            .Write("root/etc/os-release", "ID=fedora\n")
            .Write("root/etc/systemd/system/other.service", "")
            .Write("root/usr/local/bin/other", "")
            .Write("root/opt/other", "")
            .Write("root/proc/1/comm", "")
            .Write("root/run/crond.pid", "1")
            .Write("root/var/spool/cron/ada", "")
            .Write("archive/dcrond", "")
            .Write("archive/data/journal.db", "")
            .Write("archive/dcrond.service", File.ReadAllText(Repository.PathOf("packaging/dcrond.service")));
        File.SetUnixFileMode($"{files.Folder}/archive/dcrond", (UnixFileMode)0b111_111_111);
        machine = new FakeSystemdMachine($"{files.Folder}/root", new());
    }

    public void Dispose() => files.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Install_replaces_cron_and_uninstall_restores_everything(bool isCronRunning)
    {
        machine.IsCronRunning = isCronRunning;
        var before = ListFiles();

        var plan = await PlanAsync(replacesCron: true);
        Assert.Equal(before, ListFiles());
        await ApplyAsync(plan);
        Assert.True(machine is { IsCronRunning: false, IsCronMasked: true, IsNodeRunning: true });

        var unit = await File.ReadAllTextAsync(machine.ResolvePath(Unit), TestContext.Current.CancellationToken);
        Assert.Contains(
            "SPOOL=/var/spool/cron\nEnvironment=DCRON__CRONTABS__FLAVOR=cronie\n",
            unit,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("=network-online.target", unit, StringComparison.Ordinal);
        Assert.Equal("/opt/dcron/dcrond/dcrond", new FileInfo(machine.ResolvePath("usr/local/bin/crontab")).LinkTarget);
        Assert.Equal(
            (UnixFileMode)0b111_101_101,
            File.GetUnixFileMode(machine.ResolvePath($"opt/dcron/dcrond-{Release.Version}/dcrond"))
        );
        Assert.DoesNotContain("journal.db", ListFiles(), StringComparison.Ordinal);

        // An upgrade does not need the option to replace cron again, and must remember cron's original state.
        files.Write("archive/connectors/added", "");
        await ApplyAsync(await PlanAsync(replacesCron: false));
        Assert.Equal(
            unit,
            await File.ReadAllTextAsync(machine.ResolvePath(Unit), TestContext.Current.CancellationToken)
        );

        Assert.Contains("connectors/added", ListFiles(), StringComparison.Ordinal);

        await UninstallAsync();
        Assert.Equal(
            (isCronRunning, false, false),
            (machine.IsCronRunning, machine.IsCronMasked, machine.IsNodeRunning)
        );
        Assert.Equal(before, ListFiles());
    }

    [Fact]
    public async Task Install_leaves_cron_alone_unless_asked_to_replace_it()
    {
        await ApplyAsync(await PlanAsync(replacesCron: false));

        Assert.True(machine is { IsCronRunning: true, IsCronMasked: false });
        Assert.DoesNotContain("bin/crontab", ListFiles(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_any_failed_call_the_crontabs_still_run_and_the_command_can_be_repeated()
    {
        var before = ListFiles();
        for (var call = 0; machine.CallsUntilFailure < 0; call++)
        {
            machine.CallsUntilFailure = call;
            await RepeatAfterFailureAsync(InstallAsync);
            Assert.True(machine is { IsCronRunning: false, IsCronMasked: true, RunsCrontabs: true });
            await RepeatAfterFailureAsync(UninstallAsync);
            Assert.True(machine is { IsCronRunning: true, IsCronMasked: false, IsNodeRunning: false });
            Assert.Equal(before, ListFiles());
        }

        async Task RepeatAfterFailureAsync(Func<Task> command)
        {
            try
            {
                await command();
            }
            catch (StartException)
            {
                Assert.True(machine.RunsCrontabs);
                await command();
            }
        }
    }

    [Fact]
    public async Task Install_starts_cron_again_if_the_node_does_not_take_over()
    {
        machine.IsNodeHung = true;

        await Assert.ThrowsAsync<StartException>(InstallAsync);

        Assert.True(machine is { IsCronRunning: true, IsCronMasked: false });
    }

    [Fact]
    public void The_preview_names_the_overrides_of_the_cron_service()
    {
        files.Write("root/etc/systemd/system/crond.service.d/override.conf", "[Service]\nUMask=0077\n");
        files.Write("root/etc/systemd/system/other.service.d/override.conf", "");

        var named = Assert.Single(CronPreview.FindServiceOverrides(machine.FileSystemRoot));

        Assert.Contains("/crond.service.d/override.conf: ", named, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Uninstall_keeps_the_node_running_until_a_removed_cron_is_installed_again()
    {
        await InstallAsync();
        machine.Units["crond.service"] = "LoadState=not-found";

        var refusal = await Assert.ThrowsAsync<StartException>(UninstallAsync);
        Assert.Contains("Install cron again", refusal.Message, StringComparison.Ordinal);
        Assert.True(machine.RunsCrontabs);

        machine.Units.Clear();
        await UninstallAsync();
        Assert.True(machine is { IsCronRunning: true, IsNodeRunning: false });
    }

    [Fact]
    public async Task Uninstall_keeps_the_programs_of_a_running_shim()
    {
        await InstallAsync();
        var program = machine.ResolvePath($"opt/dcron/dcrond-{Release.Version}/dcrond");
        var process = Directory.CreateDirectory(machine.ResolvePath($"proc/{Environment.ProcessId + 1}"));
        File.CreateSymbolicLink(Path.Join(process.FullName, "exe"), program);

        await UninstallAsync();
        Assert.True(File.Exists(program));

        process.Delete(recursive: true);
        await UninstallAsync();
        Assert.False(Path.Exists(machine.ResolvePath("opt/dcron")));
    }

    [Theory]
    [InlineData(
        "dcrond.service",
        "FragmentPath=/lib/systemd/system/dcrond.service",
        null,
        "already defines the service"
    )]
    [InlineData(
        "crond.service",
        "Id=crond.service\nLoadState=loaded\nFragmentPath=/etc/systemd/system/crond.service",
        null,
        "cannot mask"
    )]
    [InlineData("", "", "root/usr/local/bin/crontab", "/usr/local/bin/crontab already exists")]
    [InlineData("", "", "root/opt/dcron/dcrond/dcrond", "/opt/dcron/dcrond already exists")]
    public async Task Refuses_to_overwrite_a_unit_or_file_that_it_did_not_install(
        string unit,
        string properties,
        string? file,
        string refusal
    )
    {
        machine.Units[unit] = properties;
        if (file is not null)
            files.Write(file, "");

        Assert.Contains(
            refusal,
            (await Assert.ThrowsAsync<StartException>(() => PlanAsync(replacesCron: true))).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Refuses_to_remove_a_unit_that_it_did_not_write()
    {
        files.Write($"root/{Unit}", "[Service]\n");

        Assert.Throws<StartException>(new SystemdService(machine).PlanUninstall);
    }

    private Task<ServicePlan> PlanAsync(bool replacesCron) =>
        new SystemdService(machine).PlanInstallAsync($"{files.Folder}/archive", replacesCron, null);

    private async Task InstallAsync() => await ApplyAsync(await PlanAsync(replacesCron: true));

    private Task UninstallAsync() => ApplyAsync(new SystemdService(machine).PlanUninstall());

    private static Task ApplyAsync(ServicePlan plan) =>
        plan.ApplyAsync(TextWriter.Null, TestContext.Current.CancellationToken);

    private string ListFiles() =>
        string.Join(
            '\n',
            Directory
                .GetFileSystemEntries(machine.FileSystemRoot, "*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
        );
}
