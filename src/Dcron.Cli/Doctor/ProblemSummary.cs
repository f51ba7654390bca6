using Dcron.Cli.Output;

namespace Dcron.Cli.Doctor;

/// <summary>Lays out the current problems for one screen: those of the cluster, then the failing jobs by cause.</summary>
internal static class ProblemSummary
{
    private const string Indent = "  ";
    private const int MaxCauseLength = 240;
    private const int DefaultScreenWidth = 80;

    public static int GetWidth(Terminal terminal) =>
        terminal.GetWindowSize().Width is >= ColumnFit.MinWrapWidth and var known ? known : DefaultScreenWidth;

    /// <param name="causes">Empty if the server cannot group the jobs.</param>
    public static List<string> Format(
        List<CheckRow> problems,
        IReadOnlyList<CauseResponse> causes,
        int width,
        int height
    )
    {
        var others = FailureCauses.OmitGrouped(problems, causes);
        List<string[]> blocks =
        [
            .. others.Select(row => new[] { $"{row.CheckName}: {row.CauseAndRemedy}" }),
            .. causes.Select(Describe),
        ];
        var full = blocks.ConvertAll(Wrap);
        if (full.Sum(lines => lines.Count) <= height)
            return [.. full.SelectMany(lines => lines)];

        // Every problem gets a line and its command, before any gets its full text.
        var room = height - 1;
        List<List<string>> shown = [];
        foreach (var block in blocks)
        {
            var brief = Wrap([
                TextWidth.Shorten(block[0], width - Indent.Length),
                .. block.Skip(1).Where(text => text.StartsWith("dcron ", StringComparison.Ordinal)),
            ]);
            if (brief.Count > room)
                break;
            room -= brief.Count;
            shown.Add(brief);
        }

        for (var i = 0; i < shown.Count; i++)
            if (full[i].Count - shown[i].Count is var more && more <= room)
                (shown[i], room) = (full[i], room - more);
        var omitted =
            shown.Count < blocks.Count ? DisplayText.Pluralize(blocks.Count - shown.Count, "problem") : "Details";
        return [.. shown.SelectMany(lines => lines), $"{omitted} did not fit. Run 'dcron doctor'."];

        List<string> Wrap(string[] block) =>
            [
                .. block
                    .Where(text => text.Length > 0)
                    .SelectMany(text => TextWidth.Wrap(text.ReplaceControlCharacters(), width - Indent.Length))
                    .Select((line, i) => i == 0 ? line : Indent + line),
            ];
    }

    private static string[] Describe(CauseResponse cause)
    {
        var rerun = $"'dcron rerun {cause.Jobs[0]}";
        return
        [
            $"{NameList.Summarize(cause.Jobs, 2)} ({cause.Status}): {TextWidth.Shorten(cause.Cause, MaxCauseLength)}",
            cause.Blocked.Count == 0 ? "" : $"Blocks {NameList.Summarize(cause.Blocked)}.",
            // A command that wraps cannot be copied.
            .. cause.Remedy.Split($" {rerun}'.") is [var advice, ""]
                ? new[] { $"{advice}:", rerun[1..] + (cause.Jobs.Count > 1 ? " --same-cause" : "") }
                : [cause.Remedy],
            cause.Runbook.Length == 0 ? "" : $"Runbook: {cause.Runbook}",
        ];
    }
}
