using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;

namespace Dcron.Core.Crontabs;

/// <summary>What the <c># dcron:</c> comments above a line set.</summary>
internal sealed partial record CrontabDirectives
{
    public const string Once = "once";
    public const string Expected = "expected name=NAME, timeout=DURATION, retries=COUNT, overlap=POLICY, label=NAME=VALUE or once";

    private const int MaxLabels = 50;

    public static readonly CrontabDirectives None = new();

    private static readonly TextRule LabelText = new(128);

    public string? Name { get; init; }

    public TimeSpan? Timeout { get; init; }

    public int Retries { get; init; }

    public OverlapPolicy? Overlap { get; init; }

    public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    public bool IsOnce { get; init; }

    public bool IsBare { get; init; }

    /// <summary>Splits the text after <c># dcron:</c> into single directives.</summary>
    public static string[] Split(string text) => [.. Word().Matches(text).Select(word => word.Value.Replace("\"", "", StringComparison.Ordinal))];

    /// <summary>Null: the directive is unknown, or has an invalid value.</summary>
    /// <param name="wrong">Why the value is invalid; null: it is valid, or the directive is unknown.</param>
    public CrontabDirectives? With(string directive, out string? wrong)
    {
        (var result, wrong) = directive.Split('=', 2) switch
        {
            [Once] => (this with { IsOnce = true }, null),
            [CrontabSurroundings.Bare] => (this with { IsBare = true }, null),
            ["name", var name] => JobId.TryOf(name, out _)
                ? (this with { Name = name }, null)
                : Invalid($"'{TextRule.Shown(name)}' is not a valid job name: expected {JobId.WhyNot(name)}"),
            ["timeout", var text] => DurationText.TryParse(text, out var timeout) && timeout is { TotalSeconds: >= 1, TotalDays: <= 30 }
                ? (this with { Timeout = timeout }, null)
                : Invalid("timeout must be a duration from 1s to 30d, such as timeout=10m"),
            ["retries", var text] => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var retries) && retries <= 99
                ? (this with { Retries = retries }, null)
                : Invalid("retries must be a number from 0 to 99"),
            ["overlap", var text] => JobDocumentWords.Overlap.Value(text) is { } overlap
                ? (this with { Overlap = overlap }, null)
                : Invalid($"overlap must be one of {string.Join(", ", JobDocumentWords.Overlap.All)}"),
            ["label", var text] => JobLabel.TryParse(text, out var label) && LabelText.Wrong(text) is null && Labels.Count < MaxLabels
                ? (this with { Labels = Labels.SetItem(label.Name, label.Value) }, null)
                : Invalid($"expected label=NAME=VALUE, with at most {LabelText.MaxBytes} bytes each and {MaxLabels} labels per job"),
            _ => Invalid(null),
        };
        return result;

        static (CrontabDirectives? Result, string? Wrong) Invalid(string? why) => (null, why);
    }

    public JobDefinition ApplyTo(JobDefinition job, CrontabFlags flags) => job with
    {
        Timeout = Timeout,
        Retry = Retries == 0 ? RetryPolicy.None : RetryPolicy.None with { Attempts = Retries + 1 },
        Overlap = OverlapWith(flags),
        Labels = Labels,
    };

    public OverlapPolicy OverlapWith(CrontabFlags flags) => Overlap ?? (flags.HasFlag(CrontabFlags.SingleInstance) ? OverlapPolicy.Skip : OverlapPolicy.Allow);

    [GeneratedRegex("""(?>"[^"]*"|[^\s,])+""", RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant, System.Threading.Timeout.Infinite)]
    private static partial Regex Word();
}
