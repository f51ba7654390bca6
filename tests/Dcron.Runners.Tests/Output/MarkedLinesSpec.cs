using System.Text;
using Dcron.Core.Work;
using Dcron.Runners.Output;
using Dcron.Runners.Secrets;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Output;

public sealed class MarkedLinesSpec
{
    private readonly OutputBuffer output = new();

    [Fact]
    public async Task Keeps_the_lines_of_a_process_whole_and_marks_those_of_standard_error()
    {
        var run = Runs.Of(new ShellWork { Command = "printf one; echo bad >&2; echo ' two'; printf worse >/dev/stderr", MarkStderr = true });

        await Runs.EndOf(new ShellRunner(), run);

        Assert.Equal(["", "one two", "stderr: bad", "stderr: worse"], run.Output.ToText().Split('\n').Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Hides_a_secret_of_several_short_lines()
    {
        output.BeginMasking(new SecretMask(SecretForms.Of(["open\nsesame"])));
        var lines = new MarkedLines(output, "! ");

        lines.Append("key open\nses"u8);
        lines.Append("ame"u8);
        lines.End();
        output.EndMasking();

        Assert.Equal("! key ***\n", output.ToText());
    }

    [Fact]
    public void Breaks_an_endless_line_between_characters()
    {
        var lines = new MarkedLines(output, "! ");

        foreach (var piece in Encoding.UTF8.GetBytes(new string('€', 30_000)).Chunk(7000)) lines.Append(piece);
        lines.End();

        Assert.Equal($"! {new string('€', 23_334)}\n! {new string('€', 6666)}\n", output.ToText());
    }
}
