using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>The settings from the <c># dcron:</c> comments above a line.</summary>
internal sealed partial record CrontabDirectives
{
    public const string OnceKeyword = "once";
    public const string SyntaxHint =
        "expected name=NAME, timeout=DURATION, retries=COUNT, overlap=POLICY, label=NAME=VALUE, success=CODE or once";

    private const int MaxLabels = 50;

    public static readonly CrontabDirectives None = new();

    private static readonly TextRule LabelTextRule = new(128);

    public string? Name { get; init; }

    public TimeSpan? Timeout { get; init; }

    public int Retries { get; init; }

    public OverlapPolicy? Overlap { get; init; }

    public ImmutableSortedDictionary<string, string> Labels { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    public ImmutableArray<int> SuccessExitCodes { get; init; } = [];

    public bool RunsOncePerCluster { get; init; }

    public bool OmitsCronEnvironment { get; init; }

    /// <summary>Splits the text after <c># dcron:</c> into single directives, without their quotes and with their keys
    /// in lower case.</summary>
    public static string[] Split(string text) =>
        [.. WordPattern().Matches(text).Select(word => NormalizeDirective(word.Value)).Where(word => word.Length > 0)];

    public static bool NeedsValue(string word) =>
        word is "name" or "timeout" or "retries" or "overlap" or "label" or "success";

    /// <summary>Applies one directive. Returns null if it is unknown or has an invalid value.</summary>
    /// <param name="error">Why the value is invalid. Null if it is valid or the directive is unknown.</param>
    public CrontabDirectives? WithDirective(string directive, out string? error)
    {
        (var result, error) = directive.Split('=', 2) switch
        {
            [OnceKeyword] => (this with { RunsOncePerCluster = true }, null),
            [OnceKeyword, var text] => text.ToLowerInvariant() switch
            {
                "true" or "yes" or "on" or "1" => (this with { RunsOncePerCluster = true }, null),
                "false" or "no" or "off" or "0" => (this with { RunsOncePerCluster = false }, null),
                _ => Invalid("once takes no value"),
            },
            [CrontabLineEnvironment.NoCronEnvironmentDirective] => (this with { OmitsCronEnvironment = true }, null),
            ["name", var name] => JobId.TryParse(name, out _)
                ? (this with { Name = name }, null)
                : Invalid($"'{TextRule.ToPrintable(name)}' is not a valid job name: expected {JobId.WhyInvalid(name)}"),
            ["timeout", var text] => DurationText.TryParse(text.ToLowerInvariant(), out var timeout)
            && timeout is { TotalSeconds: >= 1, TotalDays: <= 30 }
                ? (this with { Timeout = timeout }, null)
                : Invalid("timeout must be a duration from 1s to 30d, such as timeout=10m"),
            ["retries", var text] => TryParseByte(text, out var retries) && retries <= 99
                ? (this with { Retries = retries }, null)
                : Invalid("retries must be a number from 0 to 99"),
            ["overlap", var text] => JobDocumentWords.Overlap.Parse(text.ToLowerInvariant()) is { } overlap
                ? (this with { Overlap = overlap }, null)
                : Invalid($"overlap must be one of {string.Join(", ", JobDocumentWords.Overlap.All)}"),
            ["label", var text] => JobLabel.TryParse(text, out var label)
            && LabelTextRule.Validate(text) is null
            && Labels.Count < MaxLabels
                ? (this with { Labels = Labels.SetItem(label.Name, label.Value) }, null)
                : Invalid(
                    $"expected label=NAME=VALUE, with at most {LabelTextRule.MaxBytes} bytes each and {MaxLabels} labels per job"
                ),
            ["success", var text] => TryParseByte(text, out var code)
                ? (this with { SuccessExitCodes = [.. SuccessExitCodes.Union([0, code])] }, null)
                : Invalid("success must be an exit code from 0 to 255; repeat the directive for several"),
            _ => Invalid(null),
        };
        return result;

        static bool TryParseByte(string digits, out byte number) =>
            byte.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out number);

        static (CrontabDirectives? Result, string? Wrong) Invalid(string? why) => (null, why);
    }

    public JobDefinition ApplyTo(JobDefinition job, CrontabFlags flags) =>
        job with
        {
            Timeout = Timeout,
            Retry = Retries == 0 ? RetryPolicy.None : RetryPolicy.None with { Attempts = Retries + 1 },
            Overlap = GetOverlapPolicy(flags),
            Labels = Labels,
            Work = (ShellWork)job.Work with { SuccessExitCodes = SuccessExitCodes },
        };

    public OverlapPolicy GetOverlapPolicy(CrontabFlags flags) =>
        Overlap ?? (flags.HasFlag(CrontabFlags.SingleInstance) ? OverlapPolicy.Skip : OverlapPolicy.Allow);

    private static string NormalizeDirective(string word)
    {
        var parts = SingleQuotedPattern()
            .Replace(word.TrimEnd(';'), "=${value}")
            .Replace("\"", "", StringComparison.Ordinal)
            .Split('=', 2);
        return parts is [var key, var value]
            ? $"{key.TrimEnd().ToLowerInvariant()}={value.TrimStart()}"
            : parts[0].ToLowerInvariant();
    }

    // A key may have spaces around its equals sign, as in "timeout = 2h".
    [GeneratedRegex(
        """([A-Za-z]+\s+=\s*)?(?>"[^"]*"|(?<==)'[^']*'|[^\s,])+""",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        System.Threading.Timeout.Infinite
    )]
    private static partial Regex WordPattern();

    [GeneratedRegex("='(?<value>[^']*)'$", RegexOptions.ExplicitCapture, System.Threading.Timeout.Infinite)]
    private static partial Regex SingleQuotedPattern();
}
