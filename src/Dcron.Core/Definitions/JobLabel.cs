namespace Dcron.Core.Definitions;

/// <summary>A label with its value.</summary>
public readonly record struct JobLabel(string Name, string Value)
{
    internal static readonly TextRule ValueTextRule = new(
        16 * 1024,
        "billing",
        AllowsLineBreaks: true,
        AllowsEmpty: true
    );

    /// <summary>Reads <c>name=value</c>; the name ends at the first <c>=</c>.</summary>
    public static bool TryParse(string text, out JobLabel label)
    {
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        label = equals > 0 ? new JobLabel(text[..equals], text[(equals + 1)..]) : default;
        return equals > 0;
    }

    public static string? WhyInvalidValue(string value) => ValueTextRule.Validate(value);

    public bool IsSetOn(JobDefinition job) => job.Labels.TryGetValue(Name, out var value) && value == Value;

    public override string ToString() => $"{Name}={Value}";
}
