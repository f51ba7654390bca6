namespace Dcron.Core.Work;

/// <summary>Compiles the regular expressions of HTTP jobs at a bounded cost. The non-backtracking engine matches in
/// linear time, but building it takes seconds and hundreds of megabytes for a few hundred distinct characters or
/// classes. Such patterns use the backtracking engine instead.</summary>
internal static partial class BodyPatterns
{
    public static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The maximum total length of a pattern's distinct character sets for the non-backtracking
    /// engine.</summary>
    private const int MaxCharacterSetsLength = 64;

    private const RegexOptions NonBacktrackingOptions = RegexOptions.NonBacktracking | RegexOptions.CultureInvariant;

    public static Regex Compile(string pattern)
    {
        var sets = PatternTokenRegex().Matches(pattern).Select(token => token.Groups["set"].Value).Distinct();
        if (sets.Sum(set => set.Length) <= MaxCharacterSetsLength)
            return new Regex(pattern, NonBacktrackingOptions, MatchTimeout);
        var backtracking = new Regex(pattern, RegexOptions.CultureInvariant, MatchTimeout);
        ThrowIfBacktrackingRequired(pattern);
        return backtracking;
    }

    // Accept only constructs that the non-backtracking engine supports. Replacing every set with one letter makes that
    // check cheap.
    private static void ThrowIfBacktrackingRequired(string pattern)
    {
        try
        {
            var simplified = PatternTokenRegex()
                .Replace(pattern, token => token.Groups["set"].Success ? "a" : token.Value);
            _ = new Regex(simplified, NonBacktrackingOptions, MatchTimeout);
        }
        catch (ArgumentException)
        {
            // Ignore this error, because the original pattern is valid. Only the simplified copy is broken, for example
            // by a bracket inside a regex comment.
        }
    }

    // A set is a character class, an escape that names characters, or a non-ASCII character. Other escapes are matched
    // only to skip them.
    [GeneratedRegex(
        @"(?<set>\[\^?\]?(\\.|[^\]\\])*\]|\\[pP]\{[^}]*\}|\\u....|\\x..|\\c.|\\[0-7]{3}|\\[dDsSwW]|\\?[^\x00-\x7F])|\\.",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex PatternTokenRegex();
}
