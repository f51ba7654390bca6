namespace Dcron.SystemTests.Packages.Debian;

public sealed partial class DebSpec
{
    // tests/cron/package.sh tests replacing the real cron under systemd.
    [Fact]
    public async Task The_dcron_cron_package_runs_user_crontabs_and_releases_crons_lock_on_removal()
    {
        await using var machine = await DebianMachine.WithoutSystemdAsync();

        var said = await machine.RunScriptAsync(
            "dpkg-statoverride --add root crontab 2755 /usr/bin/crontab; apt install -y /media/dcron.deb /media/dcron-cron.deb"
        );
        Assert.Matches("Dcron now runs this machine's crontabs", said);
        Assert.DoesNotContain(ImportCommand, said, StringComparison.Ordinal);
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
