using System.Text;
using Dcron.Core.Work;
using Dcron.Runners.Output;
using Dcron.Runners.Secrets;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Output;

public sealed class PrefixedLineWriterSpec
{
    private readonly OutputBuffer output = new();

    [Fact]
    public async Task Keeps_lines_intact_and_marks_standard_error()
    {
        var command = OperatingSystem.IsWindows()
            ? "echo one two& echo bad>&2& echo worse>&2"
            : "printf one; echo bad >&2; echo ' two'; printf worse >/dev/stderr";
        var run = Runs.Create(new ShellWork { Command = command, MarkStderr = true });

        await Runs.RunToEndAsync(new ShellRunner(), run);

        Assert.Equal(
            ["", "one two", "stderr: bad", "stderr: worse"],
            run.Output.ToText().Split(Environment.NewLine).Order(StringComparer.Ordinal)
        );
    }

    [Theory]
    [InlineData(3000)]
    [InlineData(200_000)]
    public async Task A_final_error_appears_after_the_output_written_before_it(int lines)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the order is kept only on Unix");
        // Repeat the run, because the readers of standard output and standard error race, so one pass would prove
        // little.
        for (var i = 0; i < 25; i++)
        {
            var run = Runs.Create(
                new ShellWork { Command = $"seq {lines}; echo 'fatal: boom' >&2", MarkStderr = true }
            );

            await Runs.RunToEndAsync(new ShellRunner(), run);

            Assert.EndsWith($"\n{lines}\nstderr: fatal: boom\n", run.Output.ToText(), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("yes & seq 100000 >&2; kill $!")]
    [InlineData("echo one; seq 100000 >&2")]
    [InlineData("exec >&-; seq 100000 >&2")]
    public async Task Standard_error_is_read_whether_standard_output_is_endless_idle_or_closed(string command)
    {
        Assert.SkipWhen(
            OperatingSystem.IsWindows(),
            "cmd.exe cannot close its output or run a command in the background"
        );
        var run = Runs.Create(new ShellWork { Command = command, MarkStderr = true });

        Assert.Equal(0, (await Runs.RunToEndAsync(new ShellRunner(), run)).ExitCode);
    }

    [Fact]
    public void Masks_a_secret_that_spans_several_short_lines()
    {
        output.BeginMasking(new SecretMask(SecretForms.Generate(["open\nsesame"])));
        var lines = new PrefixedLineWriter(output, "! ");

        lines.Append("key open\nses"u8);
        lines.Append("ame"u8);
        lines.Complete();
        output.EndMasking();

        Assert.Equal("! key ***\n", output.ToText());
    }

    [Fact]
    public void Splits_an_overlong_line_at_a_character_boundary()
    {
        var lines = new PrefixedLineWriter(output, "! ");

        foreach (var piece in Encoding.UTF8.GetBytes(new string('€', 30_000)).Chunk(7000))
            lines.Append(piece);
        lines.Complete();

        Assert.Equal($"! {new string('€', 23_334)}\n! {new string('€', 6666)}\n", output.ToText());
    }
}
