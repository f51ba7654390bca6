using System.Collections;

namespace Dcron.Node.Hocon;

/// <summary>Settings from environment variables and <c>--set</c>. A value that begins with <c>[</c> or is in double
/// quotes is parsed as a HOCON list or string. Any other value is literal, and is split at commas if the key expects a
/// list.</summary>
internal static class Overlays
{
    /// <summary><c>DCRON__HTTP__PORT=8081</c> sets <c>dcron.http.port</c>. The name is lowercased, two underscores
    /// become a dot, and one becomes a dash.</summary>
    public static IEnumerable<Setting> FromEnvironment(IDictionary variables, Func<string, ValueConstraint?> expects)
    {
        var names = variables.Keys.Cast<string>().Where(IsSettingVariable).Order(StringComparer.Ordinal);
        return names.Select(Parse).ToList();

        Setting Parse(string name) =>
            ParseSetting(ToSettingPath(name), (string?)variables[name] ?? "", $"environment variable {name}", expects);
    }

    /// <exception cref="ConfigException">An argument is not of the form <c>path=value</c>.</exception>
    public static IEnumerable<Setting> FromSetOptions(
        IEnumerable<string> arguments,
        Func<string, ValueConstraint?> expects
    ) => arguments.Select((argument, index) => ParseOption(argument, index + 1, expects)).ToList();

    private static Setting ParseOption(string argument, int number, Func<string, ValueConstraint?> expects)
    {
        var equals = IndexOfSeparator(argument);
        if (equals <= 0)
            throw new ConfigException([
                new Problem($"--set number {number}", "expected path=value", "dcron.http.port=8081"),
            ]);
        return ParseSetting(argument[..equals].Trim(), argument[(equals + 1)..].Trim(), "--set", expects);
    }

    // A quoted key may contain '=': dcron.limits.labels."pool=db"=4
    private static int IndexOfSeparator(string argument)
    {
        var quoted = false;
        for (var i = 0; i < argument.Length; i++)
        {
            if (argument[i] == '"')
                quoted = !quoted;
            else if (argument[i] == '=' && !quoted)
                return i;
        }

        return -1;
    }

    private static bool IsSettingVariable(string name) =>
        name.StartsWith("DCRON__", StringComparison.OrdinalIgnoreCase)
        || name.StartsWith("AKKA__", StringComparison.OrdinalIgnoreCase);

    private static string ToSettingPath(string name) =>
        name.ToLowerInvariant().Split("__").Select(s => s.Replace('_', '-')).Aggregate("", HoconPath.Append);

    private static Setting ParseSetting(string path, string text, string origin, Func<string, ValueConstraint?> expects)
    {
        if (HoconPath.IsTooLong(path))
            throw new ConfigException(origin, HoconPath.TooLongMessage);
        var shown = HoconPath.TruncateForErrorMessage(path);
        if (text.StartsWith('{') && expects(path) != ValueConstraint.AnyString)
        {
            var message =
                $"a section cannot be set as a whole ({origin}); set its keys individually, or put it in a file";
            throw new ConfigException([new Problem(shown, message, $"--set {shown}.KEY=VALUE")]);
        }
        if (IsQuoted(text) || (text.StartsWith('[') && text.Contains('"', StringComparison.Ordinal)))
        {
            if (HoconFile.ParseText($"value = {text}", $"{origin} {shown}") is not [var value])
                throw new ConfigException(shown, $"is invalid ({origin}): expected a single string or list");
            return value with { Path = path, Origin = origin };
        }

        if (text.StartsWith('[') && text.EndsWith(']'))
            return new Setting(path, null, SplitList(text[1..^1]), origin);
        if (expects(path) != ValueConstraint.List)
            return new Setting(path, text, null, origin);
        return new Setting(path, null, SplitList(text), origin);
    }

    private static bool IsQuoted(string text) => text.Length >= 2 && text[0] == '"' && text[^1] == '"';

    private static ImmutableArray<string> SplitList(string text) =>
        [.. text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)];
}
