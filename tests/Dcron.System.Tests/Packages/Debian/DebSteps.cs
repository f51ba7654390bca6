namespace Dcron.SystemTests.Packages.Debian;

/// <summary>Steps of <see cref="DebSpec"/>. Each one continues from the state that the previous one left.</summary>
internal static class DebSteps
{
    public const string ImportCommand = "dcron crontab import /etc/crontab";
    public const string NodePidCommand = "systemctl show --value -p MainPID dcrond";

    public const string WriteCrontabCommand = """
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

    private const string CountVersionsCommand = "ls -d /usr/lib/dcron/version.* | wc -l";

    public static async Task AssertOtherAccountsAreDeniedAsync(Sandbox machine)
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

    public static async Task AssertSurvivesFailedUpgradesAsync(Sandbox machine)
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

    public static async Task AssertBashCompletionAsync(Sandbox machine) =>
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

    public static async Task AssertDataSurvivesPurgeAsync(Sandbox machine)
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
    public static async Task UntilNextTickAsync(Sandbox machine)
    {
        const string count = "cat /tmp/ticks 2>/dev/null | grep '. dcron$' | wc -l";
        await machine.UntilAsync($"test $({count}) -gt {await machine.RunScriptAsync(count)}");
    }

    public static async Task AssertUpgradeKeepsRunningJobAsync(Sandbox machine)
    {
        await AssertJobAndDaemonSurviveAsync(machine, "dpkg --configure -a", NodePidCommand);

        await machine.RunScriptAsync(
            $"dpkg --verify dcron; test /proc/$({NodePidCommand})/exe -ef /usr/lib/dcron/unpacked/dcrond"
        );
        // Two versions are installed, because the shim of the daemon that a job left behind still runs the previous
        // one.
        Assert.Equal("2", await machine.RunScriptAsync(CountVersionsCommand));
        await machine.RunFailingScriptAsync("readlink /proc/[0-9]*/exe | grep deleted");
        await UntilNextTickAsync(machine);
    }

    // Upgrades the package from a Dcron job, as unattended-upgrades does from cron.daily.
    public static async Task AssertUpgradeFromOwnJobAsync(Sandbox machine)
    {
        var node = await machine.RunScriptAsync(NodePidCommand);
        var execution = await StartJobAsync(machine, "apt");

        Assert.Matches("\"exitCode\":0\\b", await WaitForResultAsync(machine, execution));
        Assert.NotEqual(node, await machine.RunScriptAsync(NodePidCommand));
        await UntilNextTickAsync(machine);
    }

    public static async Task AssertJobAndDaemonSurviveAsync(Sandbox machine, string restartCommand, string pidCommand)
    {
        await machine.RunScriptAsync("dcron job run daemon --follow");
        var node = await machine.RunScriptAsync(pidCommand);
        var execution = await StartLongJobAsync(machine);

        await machine.RunScriptAsync(restartCommand);

        Assert.NotEqual(node, await machine.RunScriptAsync($"touch /root/go; {pidCommand}"));
        await AssertLongJobResultAsync(machine, execution);
        // The daemon writes to the job's output pipe before each time it touches /root/alive, so a new file proves that
        // the pipe still works.
        await machine.RunScriptAsync("rm /root/alive");
        await machine.UntilAsync("test -e /root/alive");
    }

    public static async Task AssertReloadAppliesTagsAsync(Sandbox machine, string pidCommand)
    {
        var node = await machine.RunScriptAsync(pidCommand);

        await machine.RunScriptAsync("echo 'dcron.node.tags.rack = r7' >>/etc/dcron/node.conf; service dcrond reload");

        await machine.UntilAsync("dcron node list | grep rack=r7");
        Assert.Equal(node, await machine.RunScriptAsync(pidCommand));
    }

    public static async Task AssertUpgradeDrainsWithoutAdoptionAsync(Sandbox machine)
    {
        await machine.RunScriptAsync($"{WriteCrontabCommand}\n{ImportCommand}");
        var execution = await StartLongJobAsync(machine);

        var upgrade = machine.RunScriptAsync("dpkg-reconfigure dcron");
        await machine.UntilAsync("systemctl is-active dcrond | grep deactivating; touch /root/go");
        await upgrade;

        await AssertLongJobResultAsync(machine, execution);
        Assert.Equal("1", await machine.RunScriptAsync(CountVersionsCommand));
    }

    /// <summary>The running node is an older release, which SIGUSR2 and SIGHUP would kill. Its unit is given the signal
    /// handling of the packaged unit.</summary>
    public static async Task AssertUnitDoesNotKillOlderReleaseAsync(Sandbox machine, string restartCommand)
    {
        var node = await machine.RunScriptAsync(
            $"""
            mkdir /etc/systemd/system/dcrond.service.d
            (
              echo '[Service]'
              sed -En '/^(RestartKillSignal|ExecStop)=/,/^$/p' /usr/lib/systemd/system/dcrond.service
              echo 'ExecStopPost=/bin/sh -c "echo $$EXIT_CODE $$EXIT_STATUS >/root/exit"'
            ) >/etc/systemd/system/dcrond.service.d/signals.conf
            systemctl daemon-reload
            {NodePidCommand}
            """
        );

        Assert.Matches("Job for dcrond.service failed", await machine.RunFailingScriptAsync("systemctl reload dcrond"));
        Assert.Equal(node, await machine.RunScriptAsync(NodePidCommand));
        await machine.RunScriptAsync(restartCommand);
        Assert.Equal("exited 0", await machine.RunScriptAsync("cat /root/exit"));
    }

    // A copy of sleep stands in for an older release, because neither has a SIGUSR2 handler. The restart stops it and
    // then fails to start dcrond, because no node is set up.
    public static async Task AssertInitScriptDoesNotKillOlderReleaseAsync(Sandbox machine) =>
        Assert.Matches(
            "(?s)too old to reload.*ended by TERM$",
            await machine.RunScriptAsync(
                """
                cp /bin/sleep /usr/lib/dcron/dcrond
                /usr/lib/dcron/dcrond 600 &
                echo $! >/run/dcrond.pid
                until grep -qx dcrond /proc/$!/comm; do sleep 0.1; done
                service dcrond reload || service dcrond restart || rm /usr/lib/dcron/dcrond
                wait $! || echo "ended by $(kill -l $?)"
                """
            )
        );

    private static async Task<string> StartJobAsync(Sandbox machine, string job) =>
        (await machine.RunScriptAsync($"dcron job run {job} -o json")).Split("\"executionId\"")[1].Split('"')[1];

    private static async Task<string> WaitForResultAsync(Sandbox machine, string execution)
    {
        var show = $"dcron execution show {execution} -o json";
        await machine.UntilAsync($"{show} | grep '\"outcome\":\"'");
        return await machine.RunScriptAsync(show);
    }

    private static async Task<string> StartLongJobAsync(Sandbox machine)
    {
        var execution = await StartJobAsync(machine, "long");
        await machine.UntilAsync("test -e /root/began");
        return execution;
    }

    private static async Task AssertLongJobResultAsync(Sandbox machine, string execution)
    {
        Assert.Matches("\"exitCode\":3\\b", await WaitForResultAsync(machine, execution));
        await machine.UntilAsync($"dcron execution output {execution} | grep after");
        Assert.Equal("before\nafter", await machine.RunScriptAsync($"dcron execution output {execution} 2>/dev/null"));
    }
}
