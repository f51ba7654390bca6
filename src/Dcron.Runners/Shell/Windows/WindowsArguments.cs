using System.Text.RegularExpressions;

namespace Dcron.Runners.Shell.Windows;

/// <summary>Joins arguments into a Windows command line that a program parses back unchanged.</summary>
public static partial class WindowsArguments
{
    public static string Join(IEnumerable<string> arguments) => string.Join(' ', arguments.Select(QuoteArgument));

    // Follows the C runtime's rules: backslashes are literal except before a quote.
    private static string QuoteArgument(string argument) =>
        argument.Length > 0 && !argument.Any(c => c == '"' || char.IsWhiteSpace(c))
            ? argument
            : $"\"{BackslashesToEscapeRegex().Replace(argument, "$0$0").Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    [GeneratedRegex("""(?<!\\)(?>\\+)(?="|\z)""", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex BackslashesToEscapeRegex();
}
