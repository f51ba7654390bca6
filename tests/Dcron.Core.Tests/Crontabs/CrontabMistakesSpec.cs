using System.Text;
using Dcron.Core.Crontabs;

namespace Dcron.Core.Tests.Crontabs;

public sealed class CrontabMistakesSpec
{
    [Theory]
    [InlineData("* * * * * hunter2 $(date +%F)", "the first % ends the command")]
    [InlineData("* * * * * echo hunter2 90% full", "the first % ends the command")]
    [InlineData("* * * * * hunter2 --limit 90%", "the first % ends the command")]
    [InlineData("* * * * * hunter2 &> /var/log/x", "'&>' needs bash")]
    [InlineData("0 3 * * * cd /a && source hunter2 && b", "'source' needs bash")]
    [InlineData("PATH=$PATH:/opt/hunter2\n@daily a", "expands '$'")]
    [InlineData("HOME=/hunter2 # remark\n@daily a", "inline comments are not supported")]
    [InlineData("RETRIES=3 # hunter2\n@daily a", "inline comments are not supported")]
    [InlineData("TOKEN=hunter2\t#rotated\n@daily a", "inline comments are not supported")]
    [InlineData("DELAY=30 #30 hunter2\n@daily a", "inline comments are not supported")]
    [InlineData("COUNT=3# hunter2\n@daily a", "inline comments are not supported")]
    [InlineData("PROXY= # hunter2\n@daily a", "inline comments are not supported")]
    [InlineData("COLOR=#fff ## hunter2\n@daily a", "inline comments are not supported")]
    [InlineData("0 0 9 * * 2-6 /opt/hunter2", "seems to have six")]
    [InlineData("0 15 2 * * sun * echo hunter2", "'15 2 * * sun'")]
    public void Watching_checking_and_importing_a_crontab_give_the_same_warning_and_keep_the_line(
        string text,
        string warning
    )
    {
        text += "\n";
        var spool = new EditedCrontab().Read(text);
        var container = new EditedCrontab(EditedCrontab.Standalone).Read(text);
        var imported = CrontabReader.Read(text, new CrontabOptions(IsSystemFormat: false));

        var note = Assert.Single(CrontabReader.Validate(Encoding.UTF8.GetBytes(text), isRoots: false));

        Assert.Contains(warning, note.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", note.Message, StringComparison.Ordinal);
        Assert.All(new[] { spool.Hints, container.Notes, imported.Notes }, notes =>
            Assert.Equal(note, Assert.Single(notes) with { SourceText = note.SourceText })
        );
        Assert.Equal(
            (0, 1, 1, 1),
            (spool.Notes.Length, spool.Lines.Length, container.Lines.Length, imported.Jobs.Length)
        );
    }

    [Theory]
    [InlineData(
        "0 30 2 * * * * hunter2",
        "bad hour: a crontab line has five time fields, but this one seems to have seven",
        "'30 2 * * *'"
    )]
    [InlineData("*/10 * * * * * * hunter2", "bad command: ", "'@every 10s'")]
    [InlineData("0 0 9 ? * 2-6 * hunter2", "bad month: ", "Quartz cron expression, write '0 9 * * ")]
    [InlineData("0 1, 2 * * * hunter2", "bad hour: ", "remove the space beside the comma")]
    [InlineData("*/90 * * * * hunter2", "the step of '*/90' exceeds the minute range", "matches only 0")]
    [InlineData("0 3 * * * root /opt/hunter2", "the command starts with a user name", "remove it")]
    [InlineData("TZ=Asia/Tokyo\n0 3 * * * hunter2", "as in cron, TZ applies only to the commands", "CRON_TZ")]
    [InlineData("A='hunter2' # remark", "bad minute: invalid variable: inline comments", "its own line")]
    [InlineData("MAILFROM=Ada <hunter2@example.org>\n@daily a", "MAILFROM must be a plain address", "from root")]
    public void Crontab_check_reports_the_cause_of_a_mistake_and_its_fix(string text, string cause, string advice)
    {
        var message = Assert
            .Single(CrontabReader.Validate(Encoding.UTF8.GetBytes(text + "\n"), isRoots: false))
            .Message;

        Assert.StartsWith(cause, message, StringComparison.Ordinal);
        Assert.Contains(advice, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("@daily date +\\%F")]
    [InlineData("@daily mail ops%The backup is done.")]
    [InlineData("SHELL=/bin/bash\n@daily a &> /dev/null")]
    [InlineData("@daily bash -c 'a &> /dev/null'")]
    [InlineData("PASSWORD=pa$sword\n@daily a")]
    [InlineData("TZ=Asia/Tokyo\nCRON_TZ=Asia/Tokyo\n@daily a")]
    [InlineData("TITLE=\"a # b\"")]
    [InlineData("TITLE=Build #5")]
    [InlineData("CHANNELS=#ops #dev")]
    [InlineData("URL=https://example.org/#top")]
    [InlineData("0 3 * * * 7z a backup.7z *")]
    public void A_correct_line_gets_no_warning(string text) =>
        Assert.Empty(CrontabReader.Validate(Encoding.UTF8.GetBytes(text + "\n"), isRoots: false));
}
