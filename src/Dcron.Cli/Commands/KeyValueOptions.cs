using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>Repeatable options of the form <c>NAME=VALUE</c>.</summary>
internal static class KeyValueOptions
{
    public static Option<string[]> Create(string name, string description, string form = "NAME=VALUE") =>
        new(name) { Description = description + " Repeatable.", HelpName = form };

    /// <exception cref="Failure">A value does not have the form <c>NAME=VALUE</c>.</exception>
    public static List<KeyValuePair<string, string>> Read(ParseResult parsed, Option<string[]> option)
    {
        var pairs = new List<KeyValuePair<string, string>>();
        foreach (var text in parsed.GetValue(option) ?? [])
        {
            var equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0)
                throw Failure.CreateUsageError($"{option.Name} must have the form {option.HelpName}.");
            pairs.Add(new(text[..equals], text[(equals + 1)..]));
        }

        return pairs;
    }
}
