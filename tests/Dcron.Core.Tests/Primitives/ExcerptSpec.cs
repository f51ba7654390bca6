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
        Assert.Equal(head, Excerpt.Head(text, 6));
    }
}
