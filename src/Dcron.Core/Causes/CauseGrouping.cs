namespace Dcron.Core.Causes;

/// <summary>Reduces a failure cause to a grouping key. When in doubt it keeps causes apart, because a wrong merge hides
/// a failure and a wrong split does not.</summary>
internal static partial class CauseGrouping
{
    private const int MaxLineLength = 1000;

    // Enough to distinguish /srv/in from /etc/app. Deeper directories are often named after a job, a customer or a run.
    private const int MaxDirectoryDepthInKey = 2;
    private const RegexOptions PatternOptions = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    public static string ToGroupingKey(string line)
    {
        if (line.Length > MaxLineLength)
            line = line[..MaxLineLength];
        return FileSystemErrorRegex().Match(line) is { Success: true } fault
            ? fault.Value.ToLowerInvariant()
            : TimeOrIdRegex().Replace(WordOrQuotedPathRegex().Replace(line, MaskFileName), "#");
    }

    /// <summary>Equal for one job's repetitions of an error, whose counts, dates and IDs vary.</summary>
    public static string ToRecurrenceKey(string line) =>
        VaryingWordRegex().Replace(line[..Math.Min(line.Length, MaxLineLength)], word => word.Groups["kept"].Value);

    /// <summary>Removes a name wherever it is a whole word.</summary>
    public static string WithoutWord(string line, string word)
    {
        var at = word.Length == 0 ? -1 : line.IndexOf(word, StringComparison.Ordinal);
        while (at >= 0)
        {
            if (IsInWord(at - 1) || IsInWord(at + word.Length))
                at++;
            else
                line = line.Remove(at, word.Length);
            at = line.IndexOf(word, at, StringComparison.Ordinal);
        }
        return line;

        bool IsInWord(int index) => index >= 0 && index < line.Length && char.IsLetterOrDigit(line[index]);
    }

    // It keeps codes such as ORA-01017 and hosts such as db1. Kubernetes generates names without vowels.
    [GeneratedRegex(
        @"(?<kept>\b((code|signal|status|error|http)\W{1,3}\d{1,3}|(?-i:[A-Z]{3,5})-\d{4,5}|[a-z]{2,}\d\d?)(?![\w-]))"
            + @"|/tmp/\S+|(?<![\w-])[\w-]*(\d|-[b-z-[eiouy]]{5}\b)[\w-]*|\s"
            + @"|\b(mon|tue|wed|thu|fri|sat|sun|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|am|pm)\b",
        PatternOptions,
        Timeout.Infinite
    )]
    private static partial Regex VaryingWordRegex();

    private static string MaskFileName(Match token)
    {
        var text = token.Groups["text"].Value.TrimEnd('.').Replace('\\', '/');
        if (!FilePathRegex().IsMatch(text))
            return token.Value;
        var directories = text.Split('/', StringSplitOptions.RemoveEmptyEntries).SkipLast(1).ToList();
        // Directories below /tmp have random names.
        var depth = directories is ["tmp", ..] ? 1 : MaxDirectoryDepthInKey;
        return string.Join('/', directories.Take(depth).Append("<file>"));
    }

    // These errors affect every program on the file system, so the file name is irrelevant.
    [GeneratedRegex(
        "no space left on device|disk quota exceeded|read-only file system",
        PatternOptions,
        Timeout.Infinite
    )]
    private static partial Regex FileSystemErrorRegex();

    // A quoted absolute path, which may contain spaces, or a word. Either may be followed by a line and a column.
    [GeneratedRegex(
        """((?<=['"‘])(?<text>/[^'"’:]+)(?=['"’])|(?<text>[^\s'"‘’`()\[\]<>,;:=|]+))(:\d+(?![\w/]))*""",
        PatternOptions,
        Timeout.Infinite
    )]
    private static partial Regex WordOrQuotedPathRegex();

    // Only a known extension distinguishes orders.dump from db1.internal or public.orders. "//host" is the start of a
    // URL.
    [GeneratedRegex(
        @"^(~|\.\.?)?/[^/]|^(?!//[^/]*$).+\.(csv|tsv|txt|log|jsonl?|xml|ya?ml|toml|ini|conf|sql|sqlite|dump|bak|tmp|dat|parquet|avro|xlsx?|pdf|html?|png|jpe?g"
            + @"|tar|t?gz|bz2|xz|zst|zip|py|[cm]?js|ts|java|jar|cs|dll|sh|rb|php|go|c|cpp)$",
        PatternOptions,
        Timeout.Infinite
    )]
    private static partial Regex FilePathRegex();

    // Short numbers are kept, because 404 differs from 500, and so are the digits of a host name such as db1001.
    [GeneratedRegex(
        @"\d{4}-\d\d-\d\d|(?<![\d.])\d\d:\d\d(:\d\d)?([.,]\d+)?|\b(0x)?[0-9a-f-]{8,}\b|\b\d+(\.\d+)? ?(ms|s|(milli)?seconds)\b|(?<![a-z\d])\d{4,}|\d{6,}",
        PatternOptions,
        Timeout.Infinite
    )]
    private static partial Regex TimeOrIdRegex();
}
