using System.Collections.Frozen;

namespace Dcron.Node.Hocon;

/// <summary>One value of the configuration and where it was written.</summary>
/// <param name="Text">The value; null for a list, for an empty section and for the word <c>null</c>.</param>
/// <param name="List">The elements, if the value is a list.</param>
/// <param name="Origin">The file with line and column, the environment variable or the option.</param>
internal sealed record Setting(string Path, string? Text, ImmutableArray<string>? List, string Origin)
{
    /// <summary>An empty section such as <c>tags { }</c>. It creates the section but does not clear an existing
    /// one.</summary>
    public bool IsEmptySection { get; init; }

    public Problem CreateInvalidValueProblem(string expected, string? example = null) =>
        new(Path, $"is invalid ({Origin}): expected {expected}", example);

    public Problem CreateUnknownKeyProblem(string hint) =>
        new(HoconPath.TruncateForErrorMessage(Path), $"unknown setting ({Origin}){hint}");

    public string FormatValue() => List is { } list ? "[" + string.Join(", ", list) + "]" : Text ?? "null";

    public string ToHocon()
    {
        if (List is { } list)
            return "[" + string.Join(", ", list.Select(HoconPath.QuoteText)) + "]";
        return Text is null ? "null" : HoconPath.QuoteText(Text);
    }
}

/// <summary>All values by path. A later value replaces an earlier one; a section and a plain value of the same name
/// replace each other.</summary>
internal sealed class Settings
{
    // Maps each alias to the original key, under which the value is kept, because nodes of different releases exchange
    // and compare keys.
    public static readonly FrozenDictionary<string, string> Aliases = new Dictionary<string, string>()
    {
        ["dcron.alerts.digests"] = "dcron.alerts.letters",
        ["dcron.cluster.allow-rollback"] = "dcron.cluster.keep-way-back",
        ["dcron.cluster.fast-crash-detection"] = "dcron.cluster.death-certificate",
        ["dcron.executor.lease"] = "dcron.executor.warrant",
    }.ToFrozenDictionary();

    private readonly SortedSet<string> paths = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Setting> byPath = new();

    // Every path that has ever had a descendant. It saves a range search for all others.
    private readonly HashSet<string> sections = [];

    public Settings(params IEnumerable<Setting> settings) => Set(settings);

    public IEnumerable<Setting> All => paths.Select(path => byPath[path]);

    public Setting? Find(string path) => byPath.GetValueOrDefault(ResolveAlias(path));

    public IEnumerable<Setting> GetDescendants(string section) =>
        GetDescendantPaths(section).Select(path => byPath[path]).Where(setting => !setting.IsEmptySection);

    public IEnumerable<Setting> GetSelfOrDescendants(string path) =>
        Find(path) is { } value ? [value] : GetDescendantPaths(path).Select(inner => byPath[inner]);

    public void Set(string path, string text, string origin) => Set(new Setting(path, text, null, origin));

    public void Set(IEnumerable<Setting> settings)
    {
        foreach (var setting in settings)
            Set(setting);
    }

    public void Set(Setting setting)
    {
        // Messages show the original key, so the origin keeps the name that the user can search for.
        if (ResolveAlias(setting.Path) is var original && original != setting.Path)
            setting = setting with { Path = original, Origin = $"{setting.Origin}, written as {setting.Path}" };
        if (sections.Contains(setting.Path))
        {
            var descendants = GetDescendantPaths(setting.Path).ToList();
            if (setting.IsEmptySection && descendants.Count > 0)
                return;
            foreach (var descendant in descendants)
                Remove(descendant);
        }

        // Substitutions can make paths deep, so look the sections up without copying each of them.
        var bySpan = byPath.GetAlternateLookup<ReadOnlySpan<char>>();
        for (var dot = setting.Path.IndexOf('.'); dot >= 0; dot = setting.Path.IndexOf('.', dot + 1))
        {
            var section = setting.Path.AsSpan(..dot);
            sections.GetAlternateLookup<ReadOnlySpan<char>>().Add(section);
            if (bySpan.TryGetValue(section, out var value))
                Remove(value.Path);
        }

        paths.Add(setting.Path);
        byPath[setting.Path] = setting;
    }

    /// <summary>Serializes all settings as HOCON that parses back to the same settings.</summary>
    public string ToHocon()
    {
        var text = new StringBuilder();
        var open = new List<string>();
        foreach (var setting in All)
        {
            var path = HoconPath.Split(setting.Path);
            var section = path[..^1];
            var shared = open.Zip(section, (was, now) => was == now).TakeWhile(same => same).Count();
            for (var depth = open.Count - 1; depth >= shared; depth--)
                Line(depth, "}");
            for (var depth = shared; depth < section.Count; depth++)
                Line(depth, HoconPath.QuoteSegmentIfNeeded(section[depth]) + " {");
            var key = HoconPath.QuoteSegmentIfNeeded(path[^1]);
            Line(section.Count, setting.IsEmptySection ? $"{key} {{ }}" : $"{key} = {setting.ToHocon()}");
            open = section;
        }

        for (var depth = open.Count - 1; depth >= 0; depth--)
            Line(depth, "}");
        return text.ToString();

        void Line(int depth, string line) => text.Append(' ', depth * 2).Append(line).Append('\n');
    }

    private void Remove(string path)
    {
        byPath.Remove(path);
        paths.Remove(path);
    }

    private static string ResolveAlias(string path)
    {
        foreach (var (standard, released) in Aliases)
            if (path == standard || HoconPath.IsUnder(path, standard))
                return released + path[standard.Length..];
        return path;
    }

    // '/' follows '.' in ordinal order, so this range covers every path that starts with the section and a dot.
    private IEnumerable<string> GetDescendantPaths(string section) =>
        paths.GetViewBetween($"{section}.", $"{section}/").Where(path => HoconPath.IsUnder(path, section));
}
