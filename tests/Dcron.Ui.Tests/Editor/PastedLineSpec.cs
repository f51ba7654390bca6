using Dcron.Core.Work;
using Dcron.Ui.Editor;

namespace Dcron.Ui.Tests.Editor;

public sealed class PastedLineSpec
{
    [Theory]
    [InlineData("0 3 * * * root /srv/run.sh", "root", "/srv/run.sh", "Runs as root, the user named in the line")]
    [InlineData("0 3 * * * /srv/run.sh -x", null, "/srv/run.sh -x", "Runs as the node's user")]
    [InlineData("SHELL=/bin/bash\n0 3 * * * bash -c date", null, "bash -c date", "Runs as the node's user")]
    public void Detects_and_reports_the_user_that_runs_the_command(
        string line,
        string? user,
        string command,
        string note
    )
    {
        var pasted = PastedLine.Parse(line, "Europe/Berlin");

        var work = Assert.IsType<ShellWork>(pasted.Job?.Work);
        Assert.Equal(
            (user, command, note, null, "Europe/Berlin"),
            (work.User, work.Command, pasted.Message, pasted.PossibleUserName, pasted.Job.Schedule.TimeZone)
        );
    }

    [Fact]
    public void Asks_when_a_word_could_be_the_user_or_the_command()
    {
        const string line = "0 3 * * * joe /srv/run.sh";
        var asking = PastedLine.Parse(line, "UTC");

        Assert.Equal(
            ("joe", "0 3 * * *", new ShellWork()),
            (asking.PossibleUserName, asking.Job?.Schedule.Text, asking.Job?.Work)
        );
        Assert.Equal(("joe", "/srv/run.sh"), Answered(true));
        Assert.Equal((null, "joe /srv/run.sh"), Answered(false));

        static (string? User, string? Command) Answered(bool namesAccount) =>
            PastedLine.Parse(line, "UTC", namesAccount) is { PossibleUserName: null, Job.Work: ShellWork work }
                ? (work.User, work.Command)
                : default;
    }

    [Theory]
    [InlineData("61 3 * * * date", "'61' is not a valid minute")]
    [InlineData("61 3 * * * joe /srv/run.sh", "'61' is not a valid minute")]
    [InlineData("0 0 3 * * * root date", "write '0 3 * * *'")]
    [InlineData("MAILTO=joe", "it has no command")]
    public void Explains_why_a_line_is_not_a_valid_job(string line, string note)
    {
        var pasted = PastedLine.Parse(line, "UTC");

        Assert.Null(pasted.Job);
        Assert.Contains(note, pasted.Message);
    }

    [Theory]
    [InlineData("0 3 * * * joe /srv/run.sh\n61 * * * * x")]
    [InlineData("@daily a\n@daily b\n")]
    public void Pasting_several_lines_returns_their_count_and_no_job(string text) =>
        Assert.Equal(new PastedLine(null, 2, null), PastedLine.Parse(text, "UTC"));
}
