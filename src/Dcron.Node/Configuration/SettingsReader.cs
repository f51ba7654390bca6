using System.Globalization;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>
/// Reads typed values from one section of the settings, and collects their problems. A problem says where a value was
/// set but never quotes it, because a credential can end up under any key.
/// </summary>
/// <param name="section">Empty for the root. Keys are paths below it.</param>
internal sealed class SettingsReader(Settings settings, List<Problem> problems, string section = "")
{
    private readonly SortedSet<string> requestedKeys = new(StringComparer.Ordinal);
    private readonly List<string> sections = [];

    /// <summary>For settings that have been validated.</summary>
    public SettingsReader(Settings settings)
        : this(settings, []) { }

    public Settings Settings => settings;

    public string Path => section;

    public int ProblemCount => problems.Count;

    public SettingsReader Under(string key) => new(settings, problems, PathOf(key));

    /// <summary>A section whose keys are checked by its own <see cref="RejectUnknownKeys"/>.</summary>
    public SettingsReader Section(string key)
    {
        sections.Add(PathOf(key));
        if (Find(key) is { IsEmptySection: false })
            ReportProblem(key, "must be a section, not a value");
        return Under(key);
    }

    public IEnumerable<string> Keys() =>
        settings
            .Under(section)
            .Select(setting => HoconPath.Quote(HoconPath.Split(setting.Path[(section.Length + 1)..])[0]))
            .Distinct();

    /// <summary>
    /// The values in a section whose keys the user chooses. A name may contain dots, with or without quotes.
    /// </summary>
    public IEnumerable<(string Name, Setting Value)> Entries(string key) =>
        settings
            .Under(PathOf(key))
            .Select(setting => (string.Join('.', HoconPath.Split(setting.Path[(PathOf(key).Length + 1)..])), setting));

    public bool IsSet(string key) => Text(key).Length > 0;

    public bool IsOn(string key) => Text(key) is "on" or "true";

    public string Text(string key, string otherwise = "")
    {
        if (Find(key) is { List: not null })
            ReportInvalid(key, "a single value, not a list");
        return Find(key)?.Text is { Length: > 0 } text ? text : otherwise;
    }

    /// <summary>A single string counts as a list of one.</summary>
    public ImmutableArray<string> List(string key) =>
        Find(key)?.List ?? (Find(key)?.Text is { Length: > 0 } text ? [text] : []);

    public string ReadValidated(string key, Expected expected, string otherwise)
    {
        if (Text(key, otherwise) is var text && expected.Accepts(text))
            return text;
        ReportInvalid(key, expected);
        return otherwise;
    }

    public ImmutableArray<string> ReadValidatedList(string key, Expected expected)
    {
        var wrong = List(key)
            .Index()
            .Where(entry => !expected.Accepts(entry.Item))
            .Select(entry => entry.Index + 1)
            .ToList();
        if (wrong.Count == 0)
            return List(key);
        ReportInvalid(
            key,
            List(key).Length > 1 ? $"{expected.What}; see entry {string.Join(", ", wrong.Take(10))}" : expected.What,
            expected.Example
        );
        return [];
    }

    public int Number(string key, int min = int.MinValue, int max = int.MaxValue, int otherwise = 0) =>
        int.Parse(ReadValidated(key, Expected.Between(min, max), $"{otherwise}"), CultureInfo.InvariantCulture);

    public TimeSpan Duration(string key) =>
        Quantity.Duration(ReadValidated(key, Expected.Duration, "0")) ?? TimeSpan.Zero;

    public TimeSpan Duration(string key, TimeSpan min, TimeSpan max) =>
        Quantity.Duration(ReadValidated(key, Expected.Between(min, max), "")) ?? min;

    public long Bytes(string key) => Quantity.Bytes(ReadValidated(key, Expected.ByteSize, "0B")) ?? 0;

    /// <summary>An absolute path, or null if the key is empty or invalid.</summary>
    public string? FilePath(string key) =>
        ReadValidated(key, Expected.FilePath, "") is { Length: > 0 } path ? HoconFile.FullPath(path) : null;

    public Uri? Url(string key)
    {
        if (Uri.TryCreate(Text(key), UriKind.Absolute, out var url) && url.Scheme is "http" or "https")
            return url;
        ReportInvalid(key, "an http or https URL", "\"https://example.org/hook\"");
        return null;
    }

    /// <param name="parse">Reports an invalid value by a <see cref="FormatException"/> that does not quote it.</param>
    public T? ParseOrReport<T>(string key, Func<T> parse, string? example = null)
    {
        try
        {
            return parse();
        }
        catch (FormatException e)
        {
            ReportProblem(key, e.Message, example);
            return default;
        }
    }

    public void ReportInvalid(string key, Expected expected) => ReportInvalid(key, expected.What, expected.Example);

    /// <summary>Reports an invalid or missing value, unless the key has a problem already.</summary>
    public void ReportInvalid(string key, string expected, string? example = null)
    {
        var path = PathOf(key);
        if (problems.Exists(problem => problem.Field == path))
            return;
        problems.Add(
            Find(key) is { Text: not "" } setting
                ? setting.Invalid(expected, example)
                : new Problem(path, $"is not set: expected {expected}", example)
        );
    }

    public void ReportProblem(string key, string message, string? example = null) =>
        problems.Add(new Problem(PathOf(key), message, example));

    /// <summary>Reports every key in the section that has not been read as unknown.</summary>
    public void RejectUnknownKeys()
    {
        var own = settings
            .Under(section)
            .Where(setting => !sections.Exists(inner => HoconPath.IsUnder(setting.Path, inner)));
        foreach (var setting in own.ExceptBy(requestedKeys.Select(PathOf), setting => setting.Path))
            problems.Add(setting.Unknown($"; valid settings here: {string.Join(", ", requestedKeys)}"));
    }

    private string PathOf(string key) => HoconPath.Join(section, key);

    private Setting? Find(string key)
    {
        requestedKeys.Add(key);
        return settings.Find(PathOf(key));
    }
}
