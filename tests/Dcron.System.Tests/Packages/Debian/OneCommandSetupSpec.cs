namespace Dcron.SystemTests.Packages.Debian;

/// <summary>The tutorial's three machines, from the deb with and without systemd, and from the archive.</summary>
public sealed class OneCommandSetupSpec
{
    private const string CopyEtcd = "cp $(command -v etcd) media/";
    private const string InstallEtcd = "mv /media/etcd /usr/local/bin";
    private const string ShowProcess = "systemctl show --property=MainPID dcrond";
    private const string InstallDeb = "dpkg -i /media/dcron.deb";

    [Fact, Trait("tier", "release")]
    public async Task A_SQLite_node_grows_to_three_with_three_commands_and_the_cluster_survives_its_loss()
    {
        await using var first = await DebianMachine.WithSystemdAsync(CopyEtcd);
        await using var second = await DebianMachine.WithoutSystemdAsync(CopyEtcd);
        var archive = await BuiltPackages.GetLayoutDirectoryAsync(
            System.Runtime.InteropServices.RuntimeInformation.RuntimeIdentifier
        );
        await using var third = await DebianMachine.WithSystemdAsync(
            $"{CopyEtcd}; cp -a '{archive}' root/dcron-archive; cp '{Repository.PathOf("packaging/dcrond.service")}' root/dcron-archive"
        );
        await Sandbox.ConnectAsync(first, second, third);
        await Task.WhenAll(first.RunScriptAsync(InstallDeb), second.RunScriptAsync(InstallDeb));
        await first.RunScriptAsync(
            "echo 'dcron.node.tags.rack = r7' >>/var/lib/dcron/node.conf; dcron job create tick --schedule '@every 2s' -- 'echo $DCRON_DUE_TIME >>/tmp/ticks'"
        );
        var init = Manual.ReadCodeBlocks("docs/start/first-cluster.md", "sh")[0];

        Assert.Contains("apt install etcd-server", await first.RunFailingScriptAsync(init));
        await first.RunScriptAsync($"dcron job show tick; {InstallEtcd}");
        var join = GetLastLine(await first.RunScriptAsync(init));
        Assert.Contains("r7", await first.RunScriptAsync("dcron node show host1"));
        var process = await first.RunScriptAsync(ShowProcess);
        join = GetLastLine(await first.RunScriptAsync(init));
        Assert.Equal(process, await first.RunScriptAsync(ShowProcess));
        Assert.Contains("1 voting member", await first.RunScriptAsync("dcrond store status"));

        await second.RunScriptAsync("dcron job create own --schedule @daily -- true");
        Assert.Contains("its jobs would stop", await second.RunFailingScriptAsync(join));
        Assert.Contains(
            "apt install etcd-server",
            await second.RunFailingScriptAsync($"dcron job delete own --yes; {join}")
        );
        await second.RunScriptAsync($"service dcrond status; {InstallEtcd}");
        join = GetLastLine(await second.RunScriptAsync(join));

        Assert.Contains("apt install etcd-server", await third.RunFailingScriptAsync($"/root/dcron-*/{join}"));
        await third.RunScriptAsync($"test ! -e /var/lib/dcron; test ! -e /opt/dcron; {InstallEtcd}");
        Assert.Contains(
            "can tolerate 1 failure",
            await third.RunScriptAsync($"/root/dcron-*/{join}; systemctl is-enabled dcrond")
        );

        process = await third.RunScriptAsync(ShowProcess);
        Assert.EndsWith(process, await third.RunScriptAsync($"/root/dcron-*/{join}; {ShowProcess}"));

        var ticks = await first.RunScriptAsync("cat /tmp/ticks");
        await first.StopAsync("KILL");
        await second.UntilAsync("dcron cluster status | grep '^scheduler  host[23]'");
        ticks +=
            "\n"
            + await third.RunScriptAsync(
                "touch /tmp/ticks; tail -n 0 -f /tmp/ticks | head -n 1 >/dev/null; cat /tmp/ticks"
            );
        Assert.Distinct($"{ticks}\n{await second.RunScriptAsync("cat /tmp/ticks")}".Split('\n'));
    }

    private static string GetLastLine(string output) => output.Split('\n')[^1].Trim();
}
