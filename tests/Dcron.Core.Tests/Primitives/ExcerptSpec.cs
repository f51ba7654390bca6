using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Primitives;

public sealed class ExcerptSpec
{
    [Theory]
    [InlineData("abcdef", "abcdef", "abcdef")]
    [InlineData("abcdefg", "abc...", "abcdef…")]
    [InlineData("ab😀efg", "ab...", "ab😀ef…")]
    [InlineData("abcde😀", "abc...", "abcde…")]
    public void Shortens_text_without_splitting_a_character(string text, string within, string head)
    {
        Assert.Equal(within, Excerpt.Truncate(text, 6));
        Assert.Equal(head, Excerpt.TakeAndAppendEllipsis(text, 6));
    }

    [Theory]
    [InlineData("abc", 3, "abc")]
    [InlineData("abcd", 3, "…bcd")]
    [InlineData("a😀cd", 3, "…cd")]
    [InlineData("abc", 0, "…")]
    public void Keeps_the_end_of_a_text_without_splitting_a_character(string text, int length, string tail) =>
        Assert.Equal(tail, Excerpt.Tail(text, length));

    [Fact]
    public void Field_names_and_node_problems_are_shortened_without_splitting_a_character()
    {
        foreach (var text in (string[])["", "a"])
        {
            var faces = text + string.Concat(Enumerable.Repeat("😀", 5000));
            Assert.EndsWith("😀...", TextRule.ToPrintable(faces), StringComparison.Ordinal);
            Assert.EndsWith(
                "😀...",
                Dcron.Core.Nodes.NodeProblems.TruncateAndSanitize(faces),
                StringComparison.Ordinal
            );
        }
    }
}
