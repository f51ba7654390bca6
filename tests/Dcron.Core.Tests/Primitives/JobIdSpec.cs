using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Primitives;

public sealed class JobIdSpec
{
    [Theory]
    [InlineData("Nightly Backup", "; try 'nightly-backup'")]
    [InlineData("back.up", "; try 'back-up'")]
    [InlineData(" backup ", "; try 'backup'")]
    [InlineData("Größe", "; try 'größe'")]
    [InlineData("gro\u0308ße", "; try 'große', which has no combining accents")]
    [InlineData("%%", "")]
    [InlineData("", "")]
    public void An_invalid_name_gets_the_naming_rule_and_a_suggestion(string text, string suggestion)
    {
        Assert.False(JobId.TryParse(text, out _));
        Assert.Equal("1 to 128 lower-case letters, digits, '_' or '-'" + suggestion, JobId.WhyInvalid(text));
    }

    [Fact]
    public void Reports_the_length_of_a_name_that_is_too_long()
    {
        Assert.True(JobId.TryParse(new string('a', 128), out _));
        Assert.False(JobId.TryParse(new string('a', 129), out _));
        Assert.EndsWith("; this name has 129 characters", JobId.WhyInvalid(new string('a', 129)));
    }
}
