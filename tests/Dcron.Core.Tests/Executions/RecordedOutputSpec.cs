using Dcron.Core.Executions;

namespace Dcron.Core.Tests.Executions;

public sealed class RecordedOutputSpec
{
    [Fact]
    public void Untruncated_output_is_returned_as_a_single_part() =>
        Assert.Equal([new OutputPart(0, "zwölf\n", 7, 0)], RecordedOutput.Read("zwölf\n", 0, 0));

    [Fact]
    public void Resumes_at_any_byte_offset()
    {
        Assert.Equal([new OutputPart(4, "lf\n", 7, 0)], RecordedOutput.Read("zwölf\n", 0, 4));
        Assert.Empty(RecordedOutput.Read("zwölf\n", 0, 7));
        Assert.Empty(RecordedOutput.Read("", 0, 0));
    }

    [Fact]
    public void An_offset_inside_a_character_advances_to_the_next_character() =>
        Assert.Equal([new OutputPart(4, "lf\n", 7, 0)], RecordedOutput.Read("zwölf\n", 0, 3));

    [Fact]
    public void Truncated_output_is_a_head_and_a_tail()
    {
        var text = $"head{RecordedOutput.FormatTruncationMarker(100)}tail";

        Assert.Equal(
            [new OutputPart(0, "head", 4, 0), new OutputPart(104, "tail", 108, 100)],
            RecordedOutput.Read(text, 100, 0)
        );
        Assert.Equal([new OutputPart(104, "tail", 108, 44)], RecordedOutput.Read(text, 100, 60));
        Assert.Equal([new OutputPart(106, "il", 108, 0)], RecordedOutput.Read(text, 100, 106));
        Assert.Empty(RecordedOutput.Read(text, 100, 108));
    }

    [Fact]
    public void Counts_the_symbol_for_a_control_character_as_one_byte() =>
        Assert.Equal([new OutputPart(5, "red", 8, 0)], RecordedOutput.Read("␛[31mred", 0, 5));
}
