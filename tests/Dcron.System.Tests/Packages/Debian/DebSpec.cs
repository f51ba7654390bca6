using Dcron.SystemTests.Packages.Upgrades;

namespace Dcron.SystemTests.Packages.Debian;

/// <summary>
/// Each test covers the whole lifecycle of one machine, because an installation is too slow to repeat per assertion.
/// </summary>
public sealed partial class DebSpec
{
    private const string ImportCommand = "dcron crontab import /etc/crontab";
    private const string NodePidCommand = "systemctl show --value -p MainPID dcrond";

    private const string WriteCrontabCommand = """
        cat >>/etc/crontab <<'END'
        # dcron: name=tick
        @every_second dcron echo $DCRON_EXECUTION_ID $(id -un) >>/tmp/ticks
        # dcron: name=long
        @manually root echo before; touch /root/began; until [ -e /root/go ]; do sleep 0.2; done; echo after; exit 3
        # dcron: name=daemon
        @manually root (while sleep 0.2; do echo alive; touch /root/alive; done) &
        # dcron: name=apt
        @manually root /usr/sbin/dpkg-reconfigure -f noninteractive dcron
        END
        """;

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

        var said = await machine.RunScriptAsync("apt install -y /media/before.deb");
        Assert.True(said.EndsWith(ImportCommand, StringComparison.Ordinal), said);
        Assert.DoesNotContain("dcron_api", said, StringComparison.Ordinal);
        await machine.RunScriptAsync(ImportCommand);
        await UntilNextTickAsync(machine);
        Assert.Matches("dcron_api", await machine.RunScriptAsync(said.Split("signing in, run: ")[1].Split('\n')[0]));
        Assert.Equal("enabled", await machine.RunScriptAsync("systemctl is-enabled dcrond"));

        await AssertOtherAccountsAreDeniedAsync(machine);
        await AssertSurvivesFailedUpgradesAsync(machine);
        await UpgradesUnderARunningJobAsync(machine);
        await AssertBashCompletionAsync(machine);
        await AssertReloadAppliesTagsAsync(machine, NodePidCommand);
        await UpgradesFromItsOwnJobAsync(machine);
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

        // Like unattended-upgrades, which runs from cron.daily.
        Assert.Matches("This upgrade runs as a Dcron job", await machine.RunScriptAsync("dcron job run apt --follow"));
        await AssertReloadAppliesTagsAsync(machine, "cat /run/dcrond.pid");
        await AssertJobAndDaemonSurviveAsync(machine, "service dcrond restart", "cat /run/dcrond.pid");

        var forOthers = Manual
            .ReadCodeBlocks("docs/start/installation.md", "sh")
            .Single(block => block.Contains("--address host1", StringComparison.Ordinal))
            .Replace("host1", "sandbox", StringComparison.Ordinal)
            .Trim()
            .Split('\n');
        await machine.RunScriptAsync(string.Join('\n', forOthers[..^1]));
        await UntilNextTickAsync(machine);
        await machine.UntilAsync(
            $"line=$({forOthers[^1]}); $line --name second --data-dir /root/second --set akka.remote.dot-netty.tcp.port=4054"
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

        var said = await machine.RunScriptAsync("apt install -y -o Dpkg::Options::=--force-confold /media/dcron.deb");
        Assert.Equal(old, await machine.RunScriptAsync(NodePidCommand));
        await AssertUnitDoesNotKillOlderReleaseAsync(machine, restart: said.Split('\n')[^1]);

        Assert.Matches("^/usr/lib/dcron/", await machine.RunScriptAsync($"readlink /proc/$({NodePidCommand})/exe"));
        await UntilNextTickAsync(machine);
        Assert.Equal("enabled", await machine.RunScriptAsync("sort /tmp/ticks | uniq -d; systemctl is-enabled dcrond"));
        await DrainsAtAnUpgradeWithoutAdoptAsync(machine);
    }

    private static async Task AssertOtherAccountsAreDeniedAsync(Sandbox machine)
    {
        Assert.Matches(
            "Permission denied",
            await machine.RunFailingScriptAsync("runuser -u dcron -- ls /var/lib/dcron")
        );
        Assert.Matches(
            @"\(401\)",
            await machine.RunFailingScriptAsync(
                """
                install -m 644 /var/lib/dcron/trust/authorities.pem /tmp/ca.pem
                DCRON_CA_FILE=/tmp/ca.pem runuser -u dcron -- dcron job list --endpoint https://127.0.0.1:8080
                """
            )
        );
        var listening = await machine.RunScriptAsync("""cat /proc/net/tcp* | awk '$4 == "0A" { print $2 }'""");
        Assert.All(listening.Split('\n'), address => Assert.Matches("0100007F:", address));
    }

    private static async Task AssertSurvivesFailedUpgradesAsync(Sandbox machine)
    {
        var node = await machine.RunScriptAsync(NodePidCommand);
        Assert.Matches(
            @"architecture \(s390x\) does not match",
            await machine.RunFailingScriptAsync("dpkg -i /media/foreign.deb")
        );
        Assert.Matches(
            "Dcron was not upgraded",
            await machine.RunFailingScriptAsync("head -c 20M /media/dcron.deb >/media/cut.deb; dpkg -i /media/cut.deb")
        );

        // Limit inodes rather than bytes, so that the node's own writes do not fail depending on timing.
        Assert.Matches(
            "(?s)No space left.*Dcron was not upgraded",
            await machine.RunFailingScriptAsync(
                """
                mount -o remount,nr_inodes=$(($(df --output=iused / | tail -n 1) + 100)) /
                trap 'mount -o remount,nr_inodes=1m /' EXIT
                dpkg -i /media/dcron.deb
                """
            )
        );
        Assert.Matches(
            "^installed .*~before$",
            await machine.RunScriptAsync("dpkg-query -W -f '${db:Status-Status} ${Version}' dcron")
        );

        await machine.RunScriptAsync("dpkg --unpack /media/dcron.deb");
        await machine.RunFailingScriptAsync($"grep '/usr/lib/dcron/.*deleted' /proc/{node}/maps");
        await UntilNextTickAsync(machine);
        Assert.Equal(node, await machine.RunScriptAsync(NodePidCommand));
    }

    private static async Task AssertBashCompletionAsync(Sandbox machine) =>
        Assert.Equal(
            "tick",
            await machine.RunScriptAsync(
                """
                . /usr/share/bash-completion/completions/dcron
                COMP_LINE='dcron job resu' COMP_POINT=14 COMP_WORDS=(dcron job resu) COMP_CWORD=2
                _dcron
                test "${COMPREPLY[*]}" = resume
                dcron job list -o name | grep tick
                """
            )
        );

    private static async Task AssertDataSurvivesPurgeAsync(Sandbox machine)
    {
        await machine.RunScriptAsync("apt remove -y dcron; test ! -e /usr/lib/dcron; test -e /etc/dcron/node.conf");
        await machine.RunFailingScriptAsync("systemctl is-active dcrond");
        await machine.RunFailingScriptAsync("readlink /proc/[0-9]*/exe | grep dcrond");
        Assert.Matches("remain in /var/lib/dcron", await machine.RunScriptAsync("apt purge -y dcron"));
        Assert.Equal("", await machine.RunScriptAsync("find /etc /usr -name '*dcron*'"));

        await machine.RunScriptAsync(
            "apt install -y /media/dcron.deb /media/connectors.deb; test -e /usr/lib/dcron/current/connectors/Dcron.Connectors.dll"
        );
        await UntilNextTickAsync(machine);
        Assert.Matches(
            "remains stopped",
            await machine.RunScriptAsync(
                "systemctl stop dcrond; apt remove -y dcron-connectors; test ! -e /usr/lib/dcron/current/connectors"
            )
        );

        await machine.RunScriptAsync(
            "systemd-run --unit other --socket-property ListenStream=127.0.0.1:8080 sleep infinity"
        );
        Assert.Matches(
            "(?s)8080 is in use.*its node is not ready",
            await machine.RunScriptAsync("dpkg-reconfigure dcron; systemctl stop dcrond")
        );
    }

    /// <summary>Waits for one more run of the per-second job, which runs as the user dcron.</summary>
    private static async Task UntilNextTickAsync(Sandbox machine)
    {
        const string count = "cat /tmp/ticks 2>/dev/null | grep '. dcron$' | wc -l";
        await machine.UntilAsync($"test $({count}) -gt {await machine.RunScriptAsync(count)}");
    }
}
