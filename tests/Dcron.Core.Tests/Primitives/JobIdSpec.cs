using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Primitives;

public sealed class JobIdSpec
{
    [Theory]
    [InlineData("Nightly Backup", "; 'nightly-backup' would be one")]
    [InlineData("back.up", "; 'back-up' would be one")]
    [InlineData(" backup ", "; 'backup' would be one")]
    [InlineData("Größe", "; 'größe' would be one")]
    [InlineData("gro\u0308ße", "; 'große' would be one, without the accents that are characters of their own")]
    [InlineData("%%", "")]
    [InlineData("", "")]
    public void Names_the_rule_and_what_is_near(string text, string near)
    {
        Assert.False(JobId.TryOf(text, out _));
        Assert.Equal("1 to 128 lower-case letters, digits, '_' or '-'" + near, JobId.WhyNot(text));
    }

    [Fact]
    public void Counts_the_letters_of_a_name_that_is_too_long()
    {
        Assert.True(JobId.TryOf(new string('a', 128), out _));
        Assert.False(JobId.TryOf(new string('a', 129), out _));
        Assert.EndsWith("; this has 129", JobId.WhyNot(new string('a', 129)));
    }
}
