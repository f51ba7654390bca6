using Dcron.Cli.Doctor;
using Dcron.Cli.Output;

namespace Dcron.Cli.Status;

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
        List<string> lines = [];
        foreach (var (shown, block) in blocks.Index())
        {
            var wrapped = block
                .Where(text => text.Length > 0)
                .SelectMany(text => TextWidth.Wrap(text.ReplaceControlCharacters(), width - Indent.Length))
                .Select((line, i) => i == 0 ? line : Indent + line)
                .ToList();
            if (lines.Count + wrapped.Count >= height)
                return
                [
                    .. shown > 0 ? lines : wrapped.Take(height - 1),
                    $"{DisplayText.Pluralize(blocks.Count - shown, "problem")} did not fit. Run 'dcron doctor'.",
                ];
            lines.AddRange(wrapped);
        }

        return lines;
    }

    private static string[] Describe(CauseResponse cause)
    {
        var rerun = $"'dcron rerun {cause.Jobs[0]}";
        return
        [
            $"{NameList.Summarize(cause.Jobs)} ({cause.Status}): {TextWidth.Shorten(cause.Cause, MaxCauseLength)}",
            cause.Blocked.Count == 0 ? "" : $"Blocks {NameList.Summarize(cause.Blocked)}.",
            // A command that wraps cannot be copied.
            .. cause.Remedy.Split($" {rerun}'.") is [var advice, ""]
                ? new[] { $"{advice}:", rerun[1..] + (cause.Jobs.Count > 1 ? " --same-cause" : "") }
                : [cause.Remedy],
            cause.Runbook.Length == 0 ? "" : $"Runbook: {cause.Runbook}",
        ];
    }
}
