namespace Dcron.Core.Definitions;

/// <summary>A value that a job prompts for on a manual run. The work receives it only as an environment
/// variable.</summary>
[JobPart]
public sealed record JobInput(
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)] string Name,
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)] InputKind Kind
)
{
    /// <summary>Operators may set variables with this prefix because, unlike <c>LD_PRELOAD</c>, they do not alter how
    /// other programs behave.</summary>
    public const string VariablePrefix = "DCRON_INPUT_";

    internal static readonly TextRule ValueTextRule = new(1024, "eu", AllowsEmpty: true);

    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public string Description { get; init; } = "";

    /// <summary>The allowed values of an <see cref="InputKind.Choice"/> input.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public ImmutableArray<string> Choices { get; init; } = [];

    /// <summary>Null if the input is required.</summary>
    [JobField(Secrecy.Custom, OnEdit.KeepArmed, SupportsFastPath = true)]
    public string? Default { get; init; }

    public string Variable => ToVariableName(Name);

    public static string ToVariableName(string name) => VariablePrefix + name.ToUpperInvariant();

    public static bool IsInputVariableName(string variable) =>
        variable.StartsWith(VariablePrefix, StringComparison.Ordinal);

    public static string ToInputName(string variable) => variable[VariablePrefix.Length..].ToLowerInvariant();

    internal static string? WhyInvalidName(string name) =>
        name is { Length: <= 64 } and [>= 'a' and <= 'z', ..]
        && name.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '_')
            ? null
            : "is not a valid input name: expected 1 to 64 lower-case letters, digits or '_', starting with a letter";

    /// <summary>Why a value is invalid, or null. The message never quotes the value, which may be a password.</summary>
    public string? WhyInvalidValue(string value) =>
        ValueTextRule.Validate(value)
        ?? Kind switch
        {
            // The executor would resolve the reference, exposing the secret to users who may only run the job.
            _ when value.Contains(SecretReferences.Prefix, StringComparison.Ordinal) => "must not name a secret",
            InputKind.Number when !IsNumber(value) => "must be a number, such as 12 or -0.5",
            InputKind.Boolean when value is not ("true" or "false") => "must be true or false",
            InputKind.Date when !IsDate(value) => "must be a date, such as 2027-01-31",
            InputKind.Choice when !Choices.Contains(value) => $"must be one of {NameList.Summarize(Choices)}",
            InputKind.Text or InputKind.Secret when value.Length == 0 && Default is not "" => "must not be empty",
            _ => null,
        };

    public bool Equals(JobInput? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Name, Kind);

    private static bool IsDate(string text) =>
        DateOnly.TryParseExact(text, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    private static bool IsNumber(string text) =>
        (text.StartsWith('-') ? text[1..] : text)
            .Split('.', 2)
            .All(digits => digits.Length > 0 && digits.All(char.IsAsciiDigit));
}

/// <summary>The values are a wire contract, so only append new ones.</summary>
public enum InputKind
{
    Text = 0,
    Number = 1,
    Boolean = 2,
    Date = 3,
    Choice = 4,

    /// <summary>Text that is always masked, regardless of the input's name. It needs storage format 3.</summary>
    Secret = 5,
}
