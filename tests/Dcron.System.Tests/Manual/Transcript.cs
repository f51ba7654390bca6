using System.Text.RegularExpressions;

namespace Dcron.SystemTests.Manual;

/// <summary>Parses the commands of a tutorial. An <c>sh</c> block is one step. In a <c>console</c> block, each line
/// with a <c>$</c> prompt is a step, followed by its output. A line of three dots marks omitted output.</summary>
internal static partial class Transcript
{
    /// <summary>A marker for the line before a block that the tests cannot run.</summary>
    public const string NeedsSeveralMachines = "<!-- needs several machines -->";

    /// <summary>Fails the test if a block is neither a step nor marked, so that no block is silently
    /// untested.</summary>
    public static IReadOnlyList<Step> ParseSteps(Page page)
    {
        var unmarked = page with { Text = MarkedBlock().Replace(page.Text, "") };
        Assert.False(
            AnyFence().IsMatch(unmarked.Prose),
            $"{page} has a code block that cannot be read. Use an unindented fence of three backticks."
        );
        return [.. unmarked.Blocks.SelectMany(block => ParseSteps(page, block.Language, block.Text))];
    }

    public static IEnumerable<Step> ParseSteps(Page page, string language, string text)
    {
        if (language == "sh")
            return [new Step(page.Path, text, [])];
        Assert.True(
            language == "console" && text.StartsWith("$ ", StringComparison.Ordinal),
            $"{page} has a block that is not run. Make it an sh block or a console block with prompts, or put {NeedsSeveralMachines} before it:\n{text}"
        );
        return from part in ("\n" + text).Split("\n$ ").Skip(1)
            let lines = part.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            select new Step(page.Path, lines[0], [.. lines.Skip(1).Where(line => line != "...")]);
    }

    /// <summary>Masks values that vary between runs: times, IDs, tokens, terms, column widths, and the choice between
    /// the standbys n2 and n3.</summary>
    private static string Normalize(string line) =>
        string.Join(' ', VaryingValue().Replace(line, "*").Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private const RegexOptions Options = RegexOptions.Multiline | RegexOptions.ExplicitCapture;

    private const string VaryingPattern =
        @"\d{4}-?\d\d-?\d\dT[\d:.]+Z(\.k[0-9a-f]+)?|dcron_api_\S+|(?<=(cluster|context) )c[0-9a-f]+\b|(?<=term )\d+|\bn[23]\b";

    [GeneratedRegex(VaryingPattern, Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex VaryingValue();

    [GeneratedRegex(
        $@"^{NeedsSeveralMachines}\n```.*?^```$",
        Options | RegexOptions.Singleline,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex MarkedBlock();

    [GeneratedRegex("```|~~~", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex AnyFence();

    /// <param name="Shown">The lines of output that the page shows.</param>
    public sealed record Step(string Page, string Commands, IReadOnlyList<string> Shown)
    {
        /// <summary>The shown lines that the real output lacks. Order is ignored, because a pipe mixes output and
        /// errors differently from a terminal.</summary>
        public IEnumerable<string> MissingFrom(string output)
        {
            var real = output.Split('\n').Select(Normalize).ToList();
            return [.. Shown.Where(line => !real.Remove(Normalize(line)))];
        }
    }
}
