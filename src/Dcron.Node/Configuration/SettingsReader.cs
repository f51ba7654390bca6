using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>
/// Reads typed values from one section of the settings, and collects their problems. A problem says where a value was
/// set but never quotes it, because a credential can end up under any key.
/// </summary>
/// <param name="sectionPath">Empty for the root. Keys are paths below it.</param>
internal sealed class SettingsReader(Settings settings, List<Problem> problems, string sectionPath = "")
{
    private readonly SortedSet<string> requestedKeys = new(StringComparer.Ordinal);
    private readonly List<string> separatelyCheckedSections = [];

    /// <summary>Creates a reader for settings that are already validated. It discards any problems.</summary>
    public SettingsReader(Settings settings)
        : this(settings, []) { }

    public Settings Settings => settings;

    public string Path => sectionPath;

    public int ProblemCount => problems.Count;

    public SettingsReader ForSection(string key) => new(settings, problems, GetFullKeyPath(key));

    /// <summary>A section whose keys are checked by its own <see cref="RejectUnknownKeys"/>.</summary>
    public SettingsReader ForSeparatelyCheckedSection(string key)
    {
        separatelyCheckedSections.Add(GetFullKeyPath(key));
        if (Find(key) is { IsEmptySection: false })
            ReportProblem(key, "must be a section, not a value");
        return ForSection(key);
    }

    public IEnumerable<string> GetChildKeys() =>
        settings
            .GetDescendants(sectionPath)
            .Select(setting =>
                HoconPath.QuoteSegmentIfNeeded(HoconPath.Split(setting.Path[(sectionPath.Length + 1)..])[0])
            )
            .Distinct();

    /// <summary>The values in a section whose keys the user chooses. A name may contain dots, with or without
    /// quotes.</summary>
    public IEnumerable<(string Name, Setting Value)> ReadEntries(string key)
    {
        var path = GetFullKeyPath(key);
        return settings
            .GetDescendants(path)
            .Select(one => (string.Join('.', HoconPath.Split(one.Path[(path.Length + 1)..])), one));
    }

    public bool IsSet(string key) => ReadString(key).Length > 0;

    public bool IsOn(string key) => ReadString(key) is "on" or "true";

    public string ReadString(string key, string otherwise = "")
    {
        if (Find(key) is { List: not null })
            ReportInvalid(key, "a single value, not a list");
        return Find(key)?.Text is { Length: > 0 } text ? text : otherwise;
    }

    /// <summary>A single string counts as a list of one.</summary>
    public ImmutableArray<string> ReadList(string key) =>
        Find(key)?.List ?? (Find(key)?.Text is { Length: > 0 } text ? [text] : []);

    public string ReadValidated(string key, ValueConstraint expected, string otherwise)
    {
        if (ReadString(key, otherwise) is var text && expected.Accepts(text))
            return text;
        ReportInvalid(key, expected);
        return otherwise;
    }

    public ImmutableArray<string> ReadValidatedList(string key, ValueConstraint expected)
    {
        var list = ReadList(key);
        var wrong = list.Index()
            .Where(entry => !expected.Accepts(entry.Item))
            .Select(entry => entry.Index + 1)
            .ToList();
        if (wrong.Count == 0)
            return list;
        var hint = list.Length > 1 ? $"; see entry {string.Join(", ", wrong.Take(10))}" : "";
        ReportInvalid(key, expected.Description + hint, expected.Example);
        return [];
    }

    public int ReadInt(string key, int min = int.MinValue, int max = int.MaxValue, int otherwise = 0) =>
        int.Parse(ReadValidated(key, ValueConstraint.Between(min, max), $"{otherwise}"), CultureInfo.InvariantCulture);

    public TimeSpan ReadDuration(string key) =>
        Quantity.ParseDuration(ReadValidated(key, ValueConstraint.Duration, "0")) ?? TimeSpan.Zero;

    public TimeSpan ReadDuration(string key, TimeSpan min, TimeSpan max) =>
        Quantity.ParseDuration(ReadValidated(key, ValueConstraint.Between(min, max), "")) ?? min;

    public long ReadByteSize(string key) =>
        Quantity.ParseByteSize(ReadValidated(key, ValueConstraint.ByteSize, "0B")) ?? 0;

    /// <summary>An absolute path, or null if the key is empty or invalid.</summary>
    public string? ReadFilePath(string key) =>
        ReadValidated(key, ValueConstraint.FilePath, "") is { Length: > 0 } path
            ? HoconFile.ExpandToAbsolutePath(path)
            : null;

    public Uri? ReadUrl(string key)
    {
        if (Uri.TryCreate(ReadString(key), UriKind.Absolute, out var url) && url.Scheme is "http" or "https")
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

    public void ReportInvalid(string key, ValueConstraint expected) =>
        ReportInvalid(key, expected.Description, expected.Example);

    /// <summary>Reports an invalid or missing value, unless the key has a problem already.</summary>
    public void ReportInvalid(string key, string expected, string? example = null)
    {
        var path = GetFullKeyPath(key);
        if (problems.Exists(problem => problem.Field == path))
            return;
        problems.Add(
            Find(key) is { Text: not "" } setting
                ? setting.CreateInvalidValueProblem(expected, example)
                : new Problem(path, $"is not set: expected {expected}", example)
        );
    }

    public void ReportProblem(string key, string message, string? example = null) =>
        problems.Add(new Problem(GetFullKeyPath(key), message, example));

    /// <summary>Reports every key in the section that has not been read as unknown.</summary>
    public void RejectUnknownKeys()
    {
        var own = settings
            .GetDescendants(sectionPath)
            .Where(setting => !separatelyCheckedSections.Exists(inner => HoconPath.IsUnder(setting.Path, inner)));
        foreach (var setting in own.ExceptBy(requestedKeys.Select(GetFullKeyPath), setting => setting.Path))
            problems.Add(setting.CreateUnknownKeyProblem($"; valid settings here: {string.Join(", ", requestedKeys)}"));
    }

    private string GetFullKeyPath(string key) => HoconPath.Join(sectionPath, key);

    private Setting? Find(string key)
    {
        requestedKeys.Add(key);
        return settings.Find(GetFullKeyPath(key));
    }
}
