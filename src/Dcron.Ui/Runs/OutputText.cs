using Dcron.Core.Executions;
using Dcron.Core.Work;

namespace Dcron.Ui.Runs;

/// <summary>What an attempt wrote, line by line, as far as it is kept, and how much that is of all.</summary>
internal sealed class OutputText
{
    private readonly AnsiText text = new();
    private bool isMidLine;
    private int gaps;
    private int firstGap = int.MaxValue;
    private long keptBytes;
    private long cutBytes;

    // Without the lines that stand for what is not kept.
    private int Written => text.Dropped + text.Lines.Count - gaps;

    public void Add(OutputPart part)
    {
        if (part.Skipped > 0) AddGap(part.Skipped);
        text.Add(part.Text);
        if (part.Text.Length > 0) isMidLine = part.Text[^1] != '\n';
        keptBytes += part.Next - part.Offset;
    }

    /// <summary>The lines that have this text; all, where there is none.</summary>
    public List<OutputLine> Select(string? wanted)
    {
        var lines = text.Lines.Select((line, index) => new OutputLine(text.Dropped + index, text.Dropped + index < firstGap ? text.Dropped + index + 1 : null, line));
        return [.. string.IsNullOrEmpty(wanted) ? lines : lines.Where(l => l.Text.Has(wanted))];
    }

    /// <summary>How many lines there are, and how many of them are here.</summary>
    public string Count => FormattableString.Invariant((text.Dropped, cutBytes) switch
    {
        (_, > 0) => (FormattableString)$"{Written - text.Dropped:N0} of about {About(Written + (Written * (double)cutBytes / Math.Max(1, keptBytes))):N0} lines",
        (> 0, _) => $"the last {Written - text.Dropped:N0} of {Written:N0} lines",
        _ => $"{Written:N0} {(Written == 1 ? "line" : "lines")}",
    });

    /// <summary>Null: every line is here, so a filter has seen them all.</summary>
    public string? Incomplete => text.Dropped == 0 && cutBytes == 0 ? null
        : FormattableString.Invariant($"Only {Written - text.Dropped:N0} lines were searched; the others were discarded. ")
            + "To keep more, raise dcron.executor.output-limit, or send a full copy elsewhere with the job's copyOutput.";

    private void AddGap(long bytes)
    {
        text.Add($"{(isMidLine ? "\n" : "")}\e[2m… {Size(bytes)} truncated …\e[0m\n");
        firstGap = Math.Min(firstGap, text.Dropped + text.Lines.Count - 1);
        gaps++;
        cutBytes += bytes;
    }

    // How long the lines are that nobody has is a guess, so two digits of it are enough.
    private static double About(double lines)
    {
        var unit = Math.Pow(10, Math.Max(0, Math.Floor(Math.Log10(lines)) - 1));
        return Math.Round(lines / unit) * unit;
    }

    private static string Size(long bytes) => FormattableString.Invariant(bytes switch
    {
        < 1000 => (FormattableString)$"{bytes} bytes",
        < 1_000_000 => $"{bytes / 1000d:0} kB",
        _ => $"{bytes / 1_000_000d:0.0} MB",
    });
}

/// <param name="Place">Of this line among those that are kept.</param>
/// <param name="Number">Of the line in the whole output; null: nobody knows how many came before it.</param>
internal sealed record OutputLine(int Place, int? Number, AnsiLine Text)
{
    public bool IsStderr => Text.Spans is [var first, ..] && first.Text.StartsWith(ShellWork.StderrMark, StringComparison.Ordinal);
}
