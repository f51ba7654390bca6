namespace Dcron.Ui.Parts;

/// <summary>English text helpers that pages share.</summary>
internal static class EnglishText
{
    public static string Capitalize(this string text) =>
        text.Length == 0 ? text : char.ToUpperInvariant(text[0]) + text[1..];

    /// <summary>For example, <c>1 day</c> or <c>1,200 days</c>.</summary>
    public static string FormatCount(int count, string thing) =>
        FormattableString.Invariant($"{count:N0} {thing}{(count == 1 ? "" : "s")}");

    /// <summary>Formats a validation problem for display below its field.</summary>
    public static string ToDisplayText(this Problem problem) =>
        problem.Message.Capitalize() + (problem.Example is null ? "" : $" (example: {problem.Example})");
}
