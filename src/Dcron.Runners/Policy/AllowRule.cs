using System.IO.Enumeration;
using Dcron.Core.Definitions;

namespace Dcron.Runners.Policy;

/// <summary>One allow-list. It allows a value that matches an entry and no entry that begins with <c>!</c>.</summary>
/// <param name="SettingKey">The setting's key, for error messages.</param>
internal sealed record AllowRule(string SettingKey, ImmutableArray<string> Entries)
{
    public const string Wildcard = "*";

    public bool AllowsAll => Entries is [Wildcard];

    public static bool Matches(string pattern, string text, bool ignoreCase = false) =>
        FileSystemName.MatchesSimpleExpression(pattern.Replace(@"\", @"\\"), text, ignoreCase);

    /// <summary>Compares name and value separately. As one string, <c>team=b*</c> would also match a label named
    /// <c>team=b</c>.</summary>
    public static bool MatchesLabel(string pattern, IReadOnlyDictionary<string, string> labels) =>
        JobLabel.TryParse(pattern, out var wanted)
        && labels.Any(label => Matches(wanted.Name, label.Key) && MatchesValue(wanted.Value, label.Value));

    public bool Allows(Func<string, bool> fits) =>
        Entries.Any(entry => entry == Wildcard || (entry is not ['!', ..] && fits(entry))) && !Excludes(fits);

    public bool Excludes(Func<string, bool> fits) =>
        Entries.Any(entry => entry is ['!', .. var excluded] && (excluded == Wildcard || fits(excluded)));

    /// <exception cref="NotAllowedException"/>
    public void EnsureAllowed(string what, Func<string, bool> fits)
    {
        if (!Allows(fits))
            throw CreateNotAllowedException(what);
    }

    /// <exception cref="NotAllowedException"/>
    public void CheckLabels(IReadOnlyDictionary<string, string> labels) =>
        EnsureAllowed($"this job, by its labels; it allows [{string.Join(", ", Entries)}]", entry =>
            MatchesLabel(entry, labels)
        );

    public NotAllowedException CreateNotAllowedException(string what) => new($"{SettingKey} does not allow {what}");

    // The prefix is needed because wildcard matching rejects an empty string, even for *.
    private static bool MatchesValue(string pattern, string value) => Matches("=" + pattern, "=" + value);
}
