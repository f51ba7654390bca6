using Dcron.Core.Crontabs;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Crontabs;

public sealed class CronDifferencesSpec
{
    private static readonly WatchedFile CronieFile = EditedCrontab.AliceFile with { Flavor = CronFlavor.Cronie };

    [Theory]
    [InlineData("MAILTO=ops\n*/5 2 * * 1-5 a\n30 2 * * * b\n@reboot c\n# dcron: name=d\n@daily d", null, null)]
    [InlineData("@every 1h a", "the whole file starts running", "the line starts running")]
    [InlineData("H * * * * a", "the whole file starts running", "the line starts running")]
    [InlineData("~ * * * * a", "the whole file starts running", "~ selects")]
    [InlineData("@daily -n a", "the option", null)]
    [InlineData("@daily -s a", "the option", "the line starts running")]
    [InlineData("CRON_TZ=Asia/Tokyo", "CRON_TZ sets", null)]
    [InlineData("RANDOM_DELAY=5", null, "RANDOM_DELAY has no effect")]
    [InlineData("MAILTO=$USER@example.org", "no mail", null)]
    [InlineData("MAILTO=a, b", "every address", "every address")]
    [InlineData("0 9 * * mon-sun a", null, "the range that ends on Sunday")]
    [InlineData("0,30 2 * * * a", "if daylight", "if daylight")]
    [InlineData("# dcron: timeout=1m\n@daily a", "the '# dcron:'", "the '# dcron:'")]
    public void Names_only_the_lines_that_differ_from_each_daemon(string text, string? debian, string? cronie)
    {
        foreach (var (file, expected) in new[] { (EditedCrontab.AliceFile, debian), (CronieFile, cronie) })
        {
            var found = new EditedCrontab(file with { TimeZone = "Europe/Berlin" })
                .Read(text + "\n")
                .DifferencesFromCron;
            if (expected is null)
                Assert.Empty(found);
            else
                Assert.StartsWith(expected, Assert.Single(found).Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("mon-sun", "1-7")]
    [InlineData("2,5-0/2", "2,5-7/2")]
    [InlineData("0-0", "0-0")]
    public void In_cronie_a_range_may_end_on_Sunday(string days, string equivalent) =>
        Assert.Equal(
            new EditedCrontab().Job($"0 9 * * {equivalent} a").Schedule,
            new EditedCrontab(CronieFile).Job($"0 9 * * {days} a").Schedule
        );

    [Fact]
    public void Cronie_accepts_empty_values_mail_variables_and_long_commands()
    {
        var text = $"MAILTO=\nMAILFROM=$USER@example.org\nA=\"'x' \"\n@daily {new string('a', 2000)}\n";

        var reading = new EditedCrontab(CronieFile).Read(text);

        Assert.Empty(reading.Notes.Concat(reading.Hints));
        Assert.Equal("'x' ", ((ShellWork)Assert.Single(reading.Lines).Job.Work).Environment["A"]);
    }
}
