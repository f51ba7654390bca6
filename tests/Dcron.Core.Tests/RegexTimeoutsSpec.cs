using System.Text.RegularExpressions;

namespace Dcron.Core.Tests;

/// <summary>A match timeout is wall-clock time, so it rejects valid input on a busy or paused machine. Bound the work
/// instead: keep the pattern unambiguous, limit the input, or use <see cref="RegexOptions.NonBacktracking"/>.</summary>
public sealed class RegexTimeoutsSpec
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture;

    // Exempt: users write the expectedBody patterns, so their work has no other bound.
    private static readonly string[] Exempt = ["BodyPatterns.cs"];

    [Fact]
    public void No_pattern_has_a_timeout() =>
        Assert.Empty(
            from file in SourceTree.FilesIn("src")
            where !Exempt.Contains(Path.GetFileName(file))
            from use in Regex.Matches(
                File.ReadAllText(file),
                @"\[GeneratedRegex\((?s:.*?)\)\]\r?\n|(new Regex|\bRegex\.(IsMatch|Match|Replace|Split)).*",
                Options,
                Patience
            )
            where !Regex.IsMatch(use.Value, @"(Timeout\.Infinite|RegexOptions\.\w+)\s*\)\]\s*$", Options, Patience)
            select $"{Path.GetFileName(file)}: {use.Value}"
        );
}
