using System.Runtime.Versioning;
using Dcron.Core.Primitives;
using Dcron.Node.Setup;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Node.Tests.Setup;

/// <summary>Uses a fake systemctl. <c>./build.sh test cron</c> runs the same checks with real systemd, cron and
/// cronie.</summary>
[SupportedOSPlatform("linux")]
public sealed class SystemdServiceSpec : IDisposable
{
    private const string Unit = "etc/systemd/system/dcrond.service";

    private readonly TestConfigLoader files = new();
    private readonly FakeMachine machine;

    public SystemdServiceSpec()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");
        files
            .Write("root/etc/os-release", "ID=fedora\n")
            .Write("root/etc/systemd/system/other.service", "")
            .Write("root/usr/local/bin/other", "")
            .Write("root/opt/other", "")
            .Write("root/var/spool/cron/ada", "")
            .Write("archive/dcrond", "")
            .Write("archive/data/journal.db", "")
            .Write("archive/dcrond.service", File.ReadAllText(Repository.PathOf("packaging/dcrond.service")));
        File.SetUnixFileMode($"{files.Folder}/archive/dcrond", (UnixFileMode)0b111_111_111);
        machine = new FakeMachine($"{files.Folder}/root");
    }

    public void Dispose() => files.Dispose();

    [Theory]
    [InlineData("active", "unmask crond.service, start crond.service")]
    [InlineData("inactive", "unmask crond.service")]
    public async Task Install_stops_cron_last_and_uninstall_restores_everything(string state, string restoring)
    {
        machine.Units["cron.service"] = machine.Units["crond.service"] =
            $"Id=crond.service\nLoadState=loaded\nActiveState={state}";
        var before = ListFiles();

        var plan = await PlanAsync(replacesCron: true);
        Assert.Equal(before, ListFiles());
        Assert.Equal(
            "daemon-reload, enable dcrond.service, restart dcrond.service, mask --now crond.service",
            await ApplyAsync(plan)
        );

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
        machine.Units.Clear();
        await ApplyAsync(await PlanAsync(replacesCron: false));
        Assert.Equal(
            unit,
            await File.ReadAllTextAsync(machine.ResolvePath(Unit), TestContext.Current.CancellationToken)
        );

        Assert.Equal(
            $"daemon-reload, disable --now dcrond.service, {restoring}, daemon-reload",
            await ApplyAsync(new SystemdService(machine).PlanUninstall())
        );
        Assert.Equal(before, ListFiles());
    }

    [Fact]
    public async Task Install_does_not_stop_cron_unless_asked_to_replace_it_and_the_node_starts()
    {
        machine.Units["crond.service"] = "Id=crond.service\nLoadState=loaded\nActiveState=active";
        Assert.DoesNotContain(
            "crond.service",
            (await ApplyAsync(await PlanAsync(replacesCron: false))).Split(' ', ',')
        );
        Assert.False(Path.Exists(machine.ResolvePath("usr/local/bin/crontab")));

        machine.FailingCommand = "restart";
        var failure = await Assert.ThrowsAsync<StartException>(async () =>
            await ApplyAsync(await PlanAsync(replacesCron: true))
        );

        Assert.StartsWith("Step 3 failed", failure.Message, StringComparison.Ordinal);
        Assert.Equal("restart dcrond.service", machine.Calls[^1]);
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

    private async Task<string> ApplyAsync(ServicePlan plan)
    {
        machine.Calls.Clear();
        await plan.ApplyAsync(TextWriter.Null, TestContext.Current.CancellationToken);
        return string.Join(", ", machine.Calls);
    }

    private string ListFiles() =>
        string.Join(
            '\n',
            Directory
                .GetFileSystemEntries(machine.FileSystemRoot, "*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
        );

    private sealed class FakeMachine(string root)
        : SystemdMachine(new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddSeconds(10)), root)
    {
        public Dictionary<string, string> Units { get; } = [];

        public List<string> Calls { get; } = [];

        public string? FailingCommand { get; set; }

        public override Task<string> RunCommandAsync(string[] command, CancellationToken cancel)
        {
            if (command[1] == "show")
                return Task.FromResult(Units.GetValueOrDefault(command[^1], "LoadState=not-found\nFragmentPath="));
            Calls.Add(string.Join(' ', command[1..]));
            return command[1] == FailingCommand ? throw new IOException("it failed") : Task.FromResult("");
        }
    }
}
