using System.Collections.Immutable;
using System.IO.Enumeration;

namespace Dcron.Actors.Executor.Allow;

/// <summary>One list of the settings. It allows what fits one of its entries and none of those that begin with <c>!</c>.</summary>
/// <param name="Key">The setting, for whoever is refused.</param>
internal sealed record AllowRule(string Key, ImmutableArray<string> Entries)
{
    public const string Any = "*";

    public bool IsOpen => Entries is [Any];

    public static bool Fits(string pattern, string text, bool ignoreCase = false) =>
        FileSystemName.MatchesSimpleExpression(pattern.Replace(@"\", @"\\", StringComparison.Ordinal), text, ignoreCase);

    public bool Allows(Func<string, bool> fits) => Entries.Any(entry => entry == Any || (entry is not ['!', ..] && fits(entry))) && !Excludes(fits);

    public bool Excludes(Func<string, bool> fits) => Entries.Any(entry => entry is ['!', .. var excluded] && (excluded == Any || fits(excluded)));

    /// <exception cref="NotAllowedException"/>
    public void Check(string what, Func<string, bool> fits)
    {
        if (!Allows(fits)) throw Refusal(what);
    }

    /// <exception cref="NotAllowedException"/>
    public void CheckLabels(IReadOnlyDictionary<string, string> labels) => Check(
        $"this job, by its labels; it allows [{string.Join(", ", Entries)}]", entry => labels.Any(label => Fits(entry, $"{label.Key}={label.Value}")));

    public NotAllowedException Refusal(string what) => new($"{Key} does not allow {what}");
}
