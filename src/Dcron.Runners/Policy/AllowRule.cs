using System.IO.Enumeration;
using Dcron.Core.Definitions;

namespace Dcron.Runners.Policy;

/// <summary>One allow-list. It allows a value that matches an entry and no entry that begins with <c>!</c>.</summary>
/// <param name="Key">The setting's key, for error messages.</param>
internal sealed record AllowRule(string Key, ImmutableArray<string> Entries)
{
    public const string Any = "*";

    public bool AllowsAll => Entries is [Any];

    public static bool Matches(string pattern, string text, bool ignoreCase = false) =>
        FileSystemName.MatchesSimpleExpression(
            pattern.Replace(@"\", @"\\", StringComparison.Ordinal),
            text,
            ignoreCase
        );

    /// <summary>
    /// Compares name and value separately. As one string, <c>team=b*</c> would also match a label named <c>team=b</c>.
    /// </summary>
    public static bool MatchesLabel(string pattern, IReadOnlyDictionary<string, string> labels) =>
        JobLabel.TryParse(pattern, out var wanted)
        && labels.Any(label => Matches(wanted.Name, label.Key) && MatchesValue(wanted.Value, label.Value));

    public bool Allows(Func<string, bool> fits) =>
        Entries.Any(entry => entry == Any || (entry is not ['!', ..] && fits(entry))) && !Excludes(fits);

    public bool Excludes(Func<string, bool> fits) =>
        Entries.Any(entry => entry is ['!', .. var excluded] && (excluded == Any || fits(excluded)));

    /// <exception cref="NotAllowedException"/>
    public void Check(string what, Func<string, bool> fits)
    {
        if (!Allows(fits))
            throw Refusal(what);
    }

    /// <exception cref="NotAllowedException"/>
    public void CheckLabels(IReadOnlyDictionary<string, string> labels) =>
        Check($"this job, by its labels; it allows [{string.Join(", ", Entries)}]", entry =>
            MatchesLabel(entry, labels)
        );

    public NotAllowedException Refusal(string what) => new($"{Key} does not allow {what}");

    // The prefix is needed because wildcard matching rejects an empty string, even for *.
    private static bool MatchesValue(string pattern, string value) => Matches("=" + pattern, "=" + value);
}
