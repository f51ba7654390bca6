namespace Dcron.SystemTests.Packages.Debian;

/// <summary>Tests the effect of a restart, a reload and an upgrade on the node and its running jobs.</summary>
public sealed partial class DebSpec
{
    private const string CountVersionsCommand = "ls -d /usr/lib/dcron/version.* | wc -l";

    private static async Task UpgradesUnderARunningJobAsync(Sandbox machine)
    {
        await AssertJobAndDaemonSurviveAsync(machine, "dpkg --configure -a", NodePidCommand);

        await machine.RunScriptAsync(
            $"dpkg --verify dcron; test /proc/$({NodePidCommand})/exe -ef /usr/lib/dcron/unpacked/dcrond"
        );
        // The daemon's shim still runs the previous version.
        Assert.Equal("2", await machine.RunScriptAsync(CountVersionsCommand));
        await machine.RunFailingScriptAsync("readlink /proc/[0-9]*/exe | grep deleted");
        await UntilNextTickAsync(machine);
    }

    // Like unattended-upgrades, which runs from cron.daily.
    private static async Task UpgradesFromItsOwnJobAsync(Sandbox machine)
    {
        var node = await machine.RunScriptAsync(NodePidCommand);
        var execution = await StartJobAsync(machine, "apt");

        Assert.Matches("\"exitCode\":0\\b", await WaitForResultAsync(machine, execution));
        Assert.NotEqual(node, await machine.RunScriptAsync(NodePidCommand));
        await UntilNextTickAsync(machine);
    }

    private static async Task AssertJobAndDaemonSurviveAsync(Sandbox machine, string restart, string nodeId)
    {
        await machine.RunScriptAsync("dcron job run daemon --follow");
        var node = await machine.RunScriptAsync(nodeId);
        var execution = await StartLongJobAsync(machine);

        await machine.RunScriptAsync(restart);

        Assert.NotEqual(node, await machine.RunScriptAsync($"touch /root/go; {nodeId}"));
        await AssertLongJobResultAsync(machine, execution);
        // The daemon writes to the job's output pipe before each touch.
        await machine.RunScriptAsync("rm /root/alive");
        await machine.UntilAsync("test -e /root/alive");
    }

    private static async Task AssertReloadAppliesTagsAsync(Sandbox machine, string nodeId)
    {
        var node = await machine.RunScriptAsync(nodeId);

        await machine.RunScriptAsync("echo 'dcron.node.tags.rack = r7' >>/etc/dcron/node.conf; service dcrond reload");

        await machine.UntilAsync("dcron node list | grep rack=r7");
        Assert.Equal(node, await machine.RunScriptAsync(nodeId));
    }

    private static async Task DrainsAtAnUpgradeWithoutAdoptAsync(Sandbox machine)
    {
        await machine.RunScriptAsync($"{WriteCrontabCommand}\n{ImportCommand}");
        var execution = await StartLongJobAsync(machine);

        var upgrade = machine.RunScriptAsync("dpkg-reconfigure dcron");
        await machine.UntilAsync("systemctl is-active dcrond | grep deactivating; touch /root/go");
        await upgrade;

        await AssertLongJobResultAsync(machine, execution);
        Assert.Equal("1", await machine.RunScriptAsync(CountVersionsCommand));
    }

    /// <summary>
    /// The running node is an older release, which SIGUSR2 and SIGHUP would kill. Its unit is given the signal handling
    /// of the packaged unit.
    /// </summary>
    private static async Task AssertUnitDoesNotKillOlderReleaseAsync(Sandbox machine, string restart)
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
        await machine.RunScriptAsync(restart);
        Assert.Equal("exited 0", await machine.RunScriptAsync("cat /root/exit"));
    }

    // Like an older release, sleep has no SIGUSR2 handler. The start that follows fails, because no node is set up.
    private static async Task AssertInitScriptDoesNotKillOlderReleaseAsync(Sandbox machine) =>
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
