namespace Dcron.Core.Primitives;

/// <summary>A validation error in user input.</summary>
/// <param name="Field">Path of the field as the user wrote it, such as <c>retry.attempts</c>; empty for the document as
/// a whole.</param>
/// <param name="Message">What is wrong, as a sentence without a full stop.</param>
/// <param name="Example">A valid example value, or null if an example would not help.</param>
public sealed record Problem(string Field, string Message, string? Example = null)
{
    public override string ToString()
    {
        var prefix = Field.Length > 0 ? Field + ": " : "";
        var suffix = Example is null ? "" : $" (for example: {Example})";
        return prefix + Message + suffix;
    }

    public static string Summarize(IReadOnlyList<Problem> fields) =>
        fields.Count == 1 ? $"{fields[0]}." : $"{fields[0]}; and {fields.Count - 1} more, all listed in 'errors'.";
}
