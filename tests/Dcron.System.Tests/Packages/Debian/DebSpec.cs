using Dcron.SystemTests.Packages.Upgrades;
using static Dcron.SystemTests.Packages.Debian.DebSteps;

namespace Dcron.SystemTests.Packages.Debian;

/// <summary>Each test covers the whole lifecycle of one machine, because an installation is too slow to repeat per
/// assertion.</summary>
public sealed class DebSpec
{
    [Fact]
    public async Task Runs_a_crontab_and_keeps_it_through_upgrade_removal_and_purge()
    {
        await using var machine = await DebianMachine.WithSystemdAsync();
        await machine.RunScriptAsync(
            $"""
            {WriteCrontabCommand}
            cd /media
            dpkg-deb -R dcron.deb other
            sed -i 's/^Version: .*/&~before/' other/DEBIAN/control
            dpkg-deb -Znone -b other before.deb
            rm -r other/usr
            sed -i 's/^Architecture: .*/Architecture: s390x/' other/DEBIAN/control
            dpkg-deb -Znone -b other foreign.deb
            """
        );

        var output = await machine.RunScriptAsync("apt install -y /media/before.deb");
        Assert.True(output.EndsWith(ImportCommand, StringComparison.Ordinal), output);
        Assert.DoesNotContain("dcron_api", output, StringComparison.Ordinal);
        await machine.RunScriptAsync(ImportCommand);
        await UntilNextTickAsync(machine);
        Assert.Matches("dcron_api", await machine.RunScriptAsync(output.Split("signing in, run: ")[1].Split('\n')[0]));
        Assert.Equal("enabled", await machine.RunScriptAsync("systemctl is-enabled dcrond"));

        await AssertOtherAccountsAreDeniedAsync(machine);
        await AssertSurvivesFailedUpgradesAsync(machine);
        await AssertUpgradeKeepsRunningJobAsync(machine);
        await AssertBashCompletionAsync(machine);
        await AssertReloadAppliesTagsAsync(machine, NodePidCommand);
        await AssertUpgradeFromOwnJobAsync(machine);
        await AssertDataSurvivesPurgeAsync(machine);
        Assert.Equal("", await machine.RunScriptAsync("sort /tmp/ticks | uniq -d"));
    }

    [Fact]
    public async Task Explains_why_setup_is_skipped_or_fails_and_runs_without_systemd()
    {
        await using var machine = await DebianMachine.WithoutSystemdAsync();
        await machine.RunScriptAsync(
            $"{WriteCrontabCommand}\nsystemd-socket-activate -l 127.0.0.1:8080 true >/tmp/listener 2>&1 &"
        );
        await machine.UntilAsync("grep Listening /tmp/listener");

        Assert.Matches(
            "No Dcron node is set up",
            await machine.RunScriptAsync("DCRON_SETUP=no apt install -y /media/dcron.deb")
        );
        Assert.Matches(
            "forbids starting services",
            await machine.RunScriptAsync(
                """
                printf '#!/bin/sh\nexit 101' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
                dpkg-reconfigure dcron; rm /usr/sbin/policy-rc.d
                """
            )
        );
        Assert.Matches("invalid configuration", await machine.RunFailingScriptAsync("service dcrond start"));
        await AssertInitScriptDoesNotKillOlderReleaseAsync(machine);
        Assert.Matches(
            "(?s)127.0.0.1:8080 is in use.*dpkg-reconfigure dcron$",
            await machine.RunScriptAsync("dpkg-reconfigure dcron")
        );
        await machine.RunScriptAsync(
            "echo 'dcron.http.port = 8081' >>/etc/dcron/node.conf; mount -t tmpfs -o size=4k data /var/lib/dcron"
        );
        Assert.Matches(
            "(?s)No space left.*dpkg-reconfigure dcron$",
            await machine.RunScriptAsync("dpkg-reconfigure dcron")
        );
        Assert.Matches(
            "is running at https://127.0.0.1:8081",
            await machine.RunScriptAsync("mount -o remount,size=200m /var/lib/dcron; dpkg-reconfigure dcron")
        );
        await machine.RunScriptAsync(ImportCommand);
        await UntilNextTickAsync(machine);

        // Upgrade the package from a Dcron job, as unattended-upgrades does from cron.daily.
        Assert.Matches("This upgrade runs as a Dcron job", await machine.RunScriptAsync("dcron job run apt --follow"));
        await AssertReloadAppliesTagsAsync(machine, "cat /run/dcrond.pid");
        await AssertJobAndDaemonSurviveAsync(machine, "service dcrond restart", "cat /run/dcrond.pid");

        var forOthers = Manual
            .ReadCodeBlocks("docs/start/installation.md", "sh")
            .Single(block => block.Contains("--address host1", StringComparison.Ordinal))
            .Replace("host1", "sandbox", StringComparison.Ordinal);
        var join = (await machine.RunScriptAsync(forOthers))
            .Split('\n')[^1]
            .Replace("--service", "", StringComparison.Ordinal);
        await UntilNextTickAsync(machine);
        await machine.RunScriptAsync(
            $"{join} --name second --data-dir /root/second --set akka.remote.dot-netty.tcp.port=4054 --set dcron.http.port=8082"
        );

        // Without -q, grep fails if any process ends while it reads.
        await machine.RunScriptAsync("grep -qsx dcron-shim /proc/[0-9]*/comm");
        await machine.RunScriptAsync("dpkg --unpack /media/dcron.deb; dpkg --remove dcron");
        await machine.RunFailingScriptAsync("readlink /proc/[0-9]*/exe | grep dcrond");

        await machine.RunFailingScriptAsync("rm -f /var/lib/dcron/*-shm; cat /dev/zero >/var/lib/dcron/filler");
        Assert.Matches(
            "(?s)\ndcrond cannot start.*is full.*its node is not ready",
            await machine.RunScriptAsync("dpkg -i /media/dcron.deb")
        );
    }

    [Fact]
    public async Task Does_not_start_an_unauthenticated_node_from_leftover_settings()
    {
        Sandbox.SkipUnlessPossible();
        await using var machine = await DebianMachine.WithSystemdAsync(
            """mkdir etc/dcron; echo 'include "single.conf"' >etc/dcron/node.conf"""
        );

        Assert.Contains(
            "neither started nor enabled",
            await machine.RunScriptAsync("dpkg -i --force-confold /media/dcron.deb")
        );
        Assert.Contains("neither started nor enabled", await machine.RunScriptAsync("dpkg-reconfigure dcron"));
        Assert.Equal("disabled", await machine.RunFailingScriptAsync("systemctl is-enabled dcrond"));
        Assert.Equal("inactive", await machine.RunFailingScriptAsync("systemctl is-active dcrond"));
        Assert.EndsWith(
            "enabled",
            await machine.RunScriptAsync("update-rc.d dcrond enable && systemctl is-enabled dcrond")
        );
    }

    [Fact, Trait("tier", "release")]
    public async Task Upgrades_a_manual_installation_of_the_first_release()
    {
        Sandbox.SkipUnlessPossible();
        var dotnet = Path.GetFullPath(
            "../../..",
            System.Runtime.InteropServices.RuntimeEnvironment.GetRuntimeDirectory()
        );
        await using var machine = await DebianMachine.WithSystemdAsync(
            $"""
            mkdir -p opt/dcron etc/dcron media/dotnet
            cp -r '{await OldRelease.First.GetDirectoryAsync()}' opt/dcron/dcrond
            cp -r '{dotnet}/host' '{dotnet}/shared' media/dotnet
            git -C '{Repository.Root}' show 25e219a:packaging/dcrond.service >etc/systemd/system/dcrond.service
            """
        );
        Assert.Matches("You must install .NET", await machine.RunFailingScriptAsync("/opt/dcron/dcrond/dcrond"));
        await machine.RunScriptAsync(
            """
            mv /media/dotnet /usr/share/dotnet
            echo '@every_second echo $DCRON_EXECUTION_ID dcron >>/tmp/ticks' >/root/crontab
            printf 'include "single.conf"\ndcron.first-start.crontab = /root/crontab\n' >/etc/dcron/node.conf
            systemctl enable --now dcrond
            """
        );
        await UntilNextTickAsync(machine);
        var old = await machine.RunScriptAsync($"sed -i /first-start/d /etc/dcron/node.conf; {NodePidCommand}");

        var output = await machine.RunScriptAsync("apt install -y -o Dpkg::Options::=--force-confold /media/dcron.deb");
        Assert.Equal(old, await machine.RunScriptAsync(NodePidCommand));
        await AssertUnitDoesNotKillOlderReleaseAsync(machine, restartCommand: output.Split('\n')[^1]);

        Assert.Matches("^/usr/lib/dcron/", await machine.RunScriptAsync($"readlink /proc/$({NodePidCommand})/exe"));
        await UntilNextTickAsync(machine);
        Assert.Equal("enabled", await machine.RunScriptAsync("sort /tmp/ticks | uniq -d; systemctl is-enabled dcrond"));
        await AssertUpgradeDrainsWithoutAdoptionAsync(machine);
    }

    // tests/cron/package.sh tests replacing the real cron under systemd.
    [Fact]
    public async Task The_dcron_cron_package_runs_user_crontabs_and_releases_crons_lock_on_removal()
    {
        await using var machine = await DebianMachine.WithoutSystemdAsync();

        var output = await machine.RunScriptAsync(
            "dpkg-statoverride --add root crontab 2755 /usr/bin/crontab; apt install -y /media/dcron.deb /media/dcron-cron.deb"
        );
        Assert.Matches("Dcron now runs this machine's crontabs", output);
        Assert.DoesNotContain(ImportCommand, output, StringComparison.Ordinal);
        await machine.RunScriptAsync("echo '@every_second echo by $(id -un) >>/tmp/ticks' | runuser -u dcron crontab");
        await UntilNextTickAsync(machine);
        Assert.Equal(
            "root:root 755\ndcron:crontab 600",
            await machine.RunScriptAsync("stat -Lc '%U:%G %a' /usr/bin/crontab /var/spool/cron/crontabs/dcron")
        );
        await machine.RunFailingScriptAsync("flock -n /run/crond.pid true");

        await machine.RunScriptAsync(
            "dpkg --purge dcron-cron; flock -n /run/crond.pid true; service dcrond status; grep ticks /var/spool/cron/crontabs/dcron"
        );
    }
}
