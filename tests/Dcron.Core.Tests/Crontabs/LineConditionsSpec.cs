using Dcron.Core.Crontabs;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Crontabs;

public sealed class LineConditionsSpec
{
    [Theory]
    [InlineData("test -x /usr/bin/tool && tool", true)]
    [InlineData(@"test -x /bin/tool -a \! -d /run/systemd/system && tool -q renew", true)]
    [InlineData("  [ $(date +%d) = 01 ] && bill >/dev/null", true)]
    [InlineData("command -v tool >/dev/null 2>&1 && tool 1 1", true)]
    [InlineData("/usr/bin/flock -xn /run/a.lock sync 2>&1", true)]
    [InlineData("cd /srv/app && LANG=C flock -w 0 a.lock -c sync", true)]
    [InlineData("cd /tmp && nice -n 19 ionice -c3 flock -n a.lock sync", true)]
    [InlineData("test -e /run/systemd/system || scrub", false)]
    [InlineData("flock /run/a.lock sort -n", false)]
    [InlineData("flock -w 60 /run/a.lock sync", false)]
    [InlineData("flock -n /run/a.lock backup >/dev/null 2>&1", false)]
    [InlineData("test -x /bin/backup && backup 2>>/var/log/backup", false)]
    [InlineData("test -x /bin/backup && backup &>/dev/null", false)]
    [InlineData("test -x /bin/backup && backup 2>&1 | gzip -t", false)]
    [InlineData("test-suite --all && deploy", false)]
    [InlineData("backup && test -s dump && upload", false)]
    [InlineData("grep ERROR /var/log/app", false)]
    public void Only_a_silent_exit_1_of_a_leading_condition_is_no_problem(string command, bool isCondition)
    {
        var work = new ShellWork { Command = command };
        var failed = new AttemptResult(Outcome.Failed, 1, "exit code 1", null, default);
        var other = failed with { ExitCode = 2, Reason = "exit code 2" };

        Assert.Equal(
            isCondition ? failed with { Reason = "exit code 1 (condition not met)" } : failed,
            LineConditions.Classify(work, failed, "")
        );
        Assert.Equal(failed, LineConditions.Classify(work, failed, "denied"));
        Assert.Equal(
            isCondition,
            StoredReason.IsUnmetCondition(
                LineConditions.Classify(work, failed with { ExitCode = 127, Reason = "exit code 127" }, "").Reason
            )
        );
        Assert.Equal(other, LineConditions.Classify(work, other, ""));
    }
}
