using Dcron.Core.Crontabs;

namespace Dcron.Core.Tests.Crontabs;

public sealed class UnescapedPercentSpec
{
    [Theory]
    [InlineData("psql postgresql://u:p%40ss@db/x -f /x.sql")]
    [InlineData("cat /x | ts %T >> /var/log/x")]
    [InlineData("cat /x | cronolog /var/log/%Y/x.log")]
    [InlineData("mysql -e status > /b/%F")]
    [InlineData("mail -s 100%done ops < /tmp/x")]
    [InlineData("redis-cli -a abc%def save")]
    [InlineData("/opt/job --pattern %Y")]
    [InlineData("lvextend -l +100%FREE vg/lv")]
    [InlineData("smbclient //h/s -c ls -U user%secret")]
    [InlineData("/opt/50%off/run.sh")]
    [InlineData("find /srv -printf %p")]
    [InlineData("curl -w %{http_code} https://example.org")]
    [InlineData("cd /srv && git log --format=%h")]
    [InlineData("git log --pretty=format:%an")]
    [InlineData("git for-each-ref --format %(refname)")]
    [InlineData("stat -c%s file")]
    [InlineData("printf %s\\n a")]
    [InlineData("ps -eo pid,%cpu")]
    [InlineData("top -b -o %MEM")]
    [InlineData("expr 7 % 2")]
    [InlineData("ls | xargs -I % mv % old")]
    [InlineData("ls | xargs -I% gzip %")]
    [InlineData("ffmpeg -i in.mp4 frame%03d.png")]
    [InlineData("/usr/bin/time -f %e backup")]
    [InlineData("report --date %Y-%m-%d")]
    [InlineData("report > /var/log/report%F.log")]
    [InlineData("report | rotatelogs log.%Y 86400")]
    [InlineData("cat a > b%Y%m%d")]
    [InlineData("php report.php --format %d")]
    [InlineData("mv $f ${f%.tmp}")]
    [InlineData("curl https://example.org/caf%C3%A9")]
    [InlineData("ssh fe80::1%eth0 uptime")]
    [InlineData("mysql -pse%cret shop")]
    [InlineData("smbclient //files/a -U ada%secret -c ls")]
    [InlineData("check_disk -w 10% -c 5%")]
    [InlineData("df | mail -s Disk%full ops")]
    [InlineData("search --like %term% --all")]
    [InlineData("backup >%TEMP%")]
    public void Warns_about_a_literal_percent_sign_until_it_is_escaped(string command)
    {
        Assert.True(UnescapedPercent.IsProbablyLiteral(command));
        Assert.False(UnescapedPercent.IsProbablyLiteral(command.Replace("%", "\\%", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("ssh h%ls /tmp")]
    [InlineData("xargs rm%/tmp/a")]
    [InlineData("nc localhost 2003% metric 1")]
    [InlineData("mail -s \"It's late\" ops%Hello,%%it's 100\\% done (really).%")]
    [InlineData("mail -s report ops %I ran it with -v > /tmp/log")]
    [InlineData("/usr/sbin/sendmail -t%To: ops@example.org%%a")]
    [InlineData("cd /srv && sudo -u postgres psql shop%select a || b from t;")]
    [InlineData("psql postgres://db/shop%delete from t;")]
    [InlineData("mysql shop 2>&1% select 1;")]
    [InlineData("cat > /tmp/a%b%c")]
    [InlineData("bash -s%ls -l | wc > /tmp/count")]
    [InlineData("curl -d @- https://example.org/in%add=1")]
    [InlineData("kubectl apply -f -%{\"kind\": \"Pod\"}")]
    [InlineData("wall % the server restarts")]
    [InlineData("/opt/ask%a")]
    [InlineData("/opt/ask --all%y%n")]
    [InlineData("/opt/ask %yes")]
    [InlineData("/opt/menu --text%1%2%q")]
    [InlineData("/opt/login admin%secret")]
    [InlineData("/opt/notify --to=ops%The backup is done.")]
    [InlineData("/opt/load > /dev/null 2>&1%first line%second line")]
    [InlineData("backup # it's 50% faster")]
    [InlineData("echo 100\\%")]
    public void Accepts_deliberate_standard_input_and_harmless_signs(string command) =>
        Assert.False(UnescapedPercent.IsProbablyLiteral(command));
}
