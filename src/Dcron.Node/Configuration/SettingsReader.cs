using System.Collections.Immutable;
using System.Globalization;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Reads typed values from one section of the settings, and collects their problems. A problem says where a value was set but never quotes it, because a credential can end up under any key.</summary>
/// <param name="section">Empty for the root. Keys are paths below it.</param>
internal sealed class SettingsReader(Settings settings, List<Problem> problems, string section = "")
{
    private readonly SortedSet<string> asked = new(StringComparer.Ordinal);
    private readonly List<string> sections = [];

    /// <summary>For settings that have been validated.</summary>
    public SettingsReader(Settings settings) : this(settings, [])
    {
    }

    public Settings Settings => settings;

    public string Path => section;

    public int ProblemCount => problems.Count;

    public SettingsReader Under(string key) => new(settings, problems, PathOf(key));

    /// <summary>A section whose keys are checked by its own <see cref="Close"/>.</summary>
    public SettingsReader Section(string key)
    {
        sections.Add(PathOf(key));
        if (Find(key) is { IsEmptySection: false }) Complain(key, "must be a section, not a value");
        return Under(key);
    }

    /// <summary>The keys directly below this section.</summary>
    public IEnumerable<string> Keys() =>
        settings.Under(section).Select(setting => HoconPath.Quote(HoconPath.Split(setting.Path[(section.Length + 1)..])[0])).Distinct();

    /// <summary>The values in a section whose keys the user chooses. A name may contain dots, with or without quotes.</summary>
    public IEnumerable<(string Name, Setting Value)> Entries(string key) =>
        settings.Under(PathOf(key)).Select(setting => (string.Join('.', HoconPath.Split(setting.Path[(PathOf(key).Length + 1)..])), setting));

    public bool IsSet(string key) => Text(key).Length > 0;

    public bool IsOn(string key) => Text(key) is "on" or "true";

    public string Text(string key, string otherwise = "")
    {
        if (Find(key) is { List: not null }) Wrong(key, "a single value, not a list");
        return Find(key)?.Text is { Length: > 0 } text ? text : otherwise;
    }

    /// <summary>Reads a list. A single string counts as a list of one.</summary>
    public ImmutableArray<string> List(string key) => Find(key)?.List ?? (Find(key)?.Text is { Length: > 0 } text ? [text] : []);

    public string Checked(string key, Expected expected, string otherwise)
    {
        if (Text(key, otherwise) is var text && expected.Accepts(text)) return text;
        Wrong(key, expected);
        return otherwise;
    }

    public ImmutableArray<string> Each(string key, Expected expected)
    {
        var wrong = List(key).Index().Where(entry => !expected.Accepts(entry.Item)).Select(entry => entry.Index + 1).ToList();
        if (wrong.Count == 0) return List(key);
        Wrong(key, List(key).Length > 1 ? $"{expected.What}; see entry {string.Join(", ", wrong.Take(10))}" : expected.What, expected.Example);
        return [];
    }

    public int Number(string key, int least = int.MinValue, int most = int.MaxValue, int otherwise = 0) =>
        int.Parse(Checked(key, Expected.Between(least, most), $"{otherwise}"), CultureInfo.InvariantCulture);

    public TimeSpan Duration(string key) => Quantity.Duration(Checked(key, Expected.Duration, "0")) ?? TimeSpan.Zero;

    public TimeSpan Duration(string key, TimeSpan least, TimeSpan most) => Quantity.Duration(Checked(key, Expected.Between(least, most), "")) ?? least;

    public long Bytes(string key) => Quantity.Bytes(Checked(key, Expected.ByteSize, "0B")) ?? 0;

    /// <summary>An absolute path, or null if the key is empty or invalid.</summary>
    public string? FilePath(string key) => Checked(key, Expected.FilePath, "") is { Length: > 0 } path ? HoconFile.FullPath(path) : null;

    public Uri? Url(string key)
    {
        if (Uri.TryCreate(Text(key), UriKind.Absolute, out var url) && url.Scheme is "http" or "https") return url;
        Wrong(key, "an http or https URL", "\"https://example.org/hook\"");
        return null;
    }

    /// <param name="parse">Reports an invalid value by a <see cref="FormatException"/> that does not quote it.</param>
    public T? Parsed<T>(string key, Func<T> parse, string? example = null)
    {
        try
        {
            return parse();
        }
        catch (FormatException e)
        {
            Complain(key, e.Message, example);
            return default;
        }
    }

    public void Wrong(string key, Expected expected) => Wrong(key, expected.What, expected.Example);

    /// <summary>Reports an invalid or missing value, unless the key has a problem already.</summary>
    public void Wrong(string key, string expected, string? example = null)
    {
        var path = PathOf(key);
        if (problems.Exists(problem => problem.Field == path)) return;
        problems.Add(Find(key) is { Text: not "" } setting
            ? setting.Invalid(expected, example)
            : new Problem(path, $"is not set: expected {expected}", example));
    }

    public void Complain(string key, string message, string? example = null) => problems.Add(new Problem(PathOf(key), message, example));

    /// <summary>Reports every key in the section that has not been read as unknown.</summary>
    public void Close()
    {
        var own = settings.Under(section).Where(setting => !sections.Exists(inner => HoconPath.IsUnder(setting.Path, inner)));
        foreach (var setting in own.ExceptBy(asked.Select(PathOf), setting => setting.Path))
            problems.Add(setting.Unknown($"; valid settings here: {string.Join(", ", asked)}"));
    }

    private string PathOf(string key) => HoconPath.Join(section, key);

    private Setting? Find(string key)
    {
        asked.Add(key);
        return settings.Find(PathOf(key));
    }
}
