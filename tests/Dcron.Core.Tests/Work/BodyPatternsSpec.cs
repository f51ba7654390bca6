using System.Text.RegularExpressions;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Work;

public sealed class BodyPatternsSpec
{
    private static readonly string Chinese = string.Concat(Enumerable.Range(0x4E00, 1300).Select(code => (char)code));

    public static TheoryData<string> Kinds => ["characters", "escapes", "classes", "ranges", "ASCII"];

    [Theory, MemberData(nameof(Kinds))]
    public void A_pattern_with_many_distinct_character_sets_compiles_cheaply_and_matches(string kind)
    {
        var ascii = string.Concat(Enumerable.Range(0, 2000).Select(i => (char)('!' + (i % 94))));
        var (pattern, body) = kind switch
        {
            "characters" => (Chinese, Chinese),
            "escapes" => (string.Concat(Chinese[..680].Select(c => $"\\u{(int)c:X4}")), Chinese),
            "classes" => (string.Concat(Chinese[..500].Select(c => $"[\\W{c}]")), Chinese),
            "ranges" => ("(?i)" + string.Concat(Chinese[..500].Select(c => $"[a-{c}]")), Chinese),
            _ => (Regex.Escape(ascii), ascii),
        };
        var before = GC.GetAllocatedBytesForCurrentThread();

        var regex = HttpWork.CompileBodyPattern(pattern);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 64 << 20);
        Assert.Equal((true, false), (regex.IsMatch(body), regex.IsMatch(body[..400])));
        Assert.Equal(BodyPatterns.MatchTimeout, regex.MatchTimeout);
    }

    [Theory]
    [InlineData("(?=a)")]
    [InlineData(@"(a)\1")]
    [InlineData("((a{1000}){1000}){1000}")]
    public void Both_regex_engines_reject_the_same_unsupported_constructs(string construct)
    {
        Assert.Throws<NotSupportedException>(() => HttpWork.CompileBodyPattern(construct));
        Assert.Throws<NotSupportedException>(() => HttpWork.CompileBodyPattern(Chinese + construct));
    }

    [Fact]
    public void An_ordinary_pattern_is_matched_in_linear_time() =>
        Assert.True(
            HttpWork
                .CompileBodyPattern(@"^\{""status"":\s*""(ok|成功)"",\s*""rows"":\s*[1-9]\d*")
                .Options.HasFlag(RegexOptions.NonBacktracking)
        );
}
