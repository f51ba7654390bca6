using System.Text.RegularExpressions;

namespace Dcron.Runners.Shell.Windows;

/// <summary>Arguments as the one text from which a program on Windows gets them back.</summary>
public static partial class WindowsArguments
{
    public static string Join(IEnumerable<string> arguments) => string.Join(' ', arguments.Select(Quoted));

    // As the C runtime reads it: backslashes count as they stand, but before a quote.
    private static string Quoted(string argument) => argument.Length > 0 && !argument.Any(c => c == '"' || char.IsWhiteSpace(c))
        ? argument
        : $"\"{BackslashesBeforeQuote().Replace(argument, "$0$0").Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    [GeneratedRegex("""(?<!\\)(?>\\+)(?="|\z)""", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex BackslashesBeforeQuote();
}
