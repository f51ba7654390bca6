using static System.FormattableString;

namespace Dcron.Ui.Runs;

/// <summary>The retained lines of an attempt's output, and an estimate of its total line count.</summary>
internal sealed class OutputText
{
    private readonly AnsiText ansiText = new();
    private bool isMidLine;
    private int truncationCount;
    private int firstTruncationLineIndex = int.MaxValue;
    private long receivedBytes;
    private long truncatedBytes;

    // The number of lines received, excluding the truncation markers.
    private int ReceivedLineCount => ansiText.DroppedLineCount + ansiText.Lines.Count - truncationCount;

    private int RetainedLineCount => ansiText.Lines.Count - truncationCount;

    public void Add(OutputPart part)
    {
        if (part.Skipped > 0)
            AddTruncationMarker(part.Skipped);
        ansiText.Add(part.Text);
        if (part.Text.Length > 0)
            isMidLine = part.Text[^1] != '\n';
        receivedBytes += part.Next - part.Offset;
    }

    /// <summary>The lines that contain the text, or all lines if it is empty.</summary>
    public List<OutputLine> FilterLines(string? wanted)
    {
        var lines = ansiText.Lines.Select((line, index) => NumberLine(line, ansiText.DroppedLineCount + index));
        return [.. string.IsNullOrEmpty(wanted) ? lines : lines.Where(l => l.Text.Contains(wanted))];
    }

    /// <summary>For example, "the last 20,000 of 25,000 lines".</summary>
    public string LineCountText
    {
        get
        {
            var received = ReceivedLineCount;
            var estimate = received + (received * (double)truncatedBytes / Math.Max(1, receivedBytes));
            if (truncatedBytes > 0)
                return Invariant($"{RetainedLineCount:N0} of about {RoundEstimate(estimate):N0} lines");
            return ansiText.DroppedLineCount > 0
                ? Invariant($"the last {RetainedLineCount:N0} of {received:N0} lines")
                : Invariant($"{received:N0} {(received == 1 ? "line" : "lines")}");
        }
    }

    /// <summary>A warning that a filter has not seen all lines, or null if none were discarded.</summary>
    public string? IncompleteSearchWarning =>
        ansiText.DroppedLineCount == 0 && truncatedBytes == 0
            ? null
            : Invariant($"Only {RetainedLineCount:N0} lines were searched; the others were discarded. ")
                + "To keep more, raise dcron.executor.output-limit, or send a full copy elsewhere with the job's copyOutput.";

    private OutputLine NumberLine(AnsiLine line, int index) =>
        new(index, index < firstTruncationLineIndex ? index + 1 : null, line);

    private void AddTruncationMarker(long bytes)
    {
        ansiText.Add($"{(isMidLine ? "\n" : "")}\e[2m… {FormatSize(bytes)} truncated …\e[0m\n");
        var markerIndex = ansiText.DroppedLineCount + ansiText.Lines.Count - 1;
        firstTruncationLineIndex = Math.Min(firstTruncationLineIndex, markerIndex);
        truncationCount++;
        truncatedBytes += bytes;
    }

    // The number of truncated lines is an estimate, so two significant digits are enough.
    private static double RoundEstimate(double lines)
    {
        var unit = Math.Pow(10, Math.Max(0, Math.Floor(Math.Log10(lines)) - 1));
        return Math.Round(lines / unit) * unit;
    }

    private static string FormatSize(long bytes) =>
        bytes switch
        {
            < 1000 => Invariant($"{bytes} bytes"),
            < 1_000_000 => Invariant($"{bytes / 1000d:0} kB"),
            _ => Invariant($"{bytes / 1_000_000d:0.0} MB"),
        };
}

/// <param name="ReceivedIndex">The line's position among the received lines.</param>
/// <param name="Number">The line number in the full output, or null after a truncated section.</param>
internal sealed record OutputLine(int ReceivedIndex, int? Number, AnsiLine Text)
{
    public bool IsStderr =>
        Text.Spans is [var first, ..] && first.Text.StartsWith(ShellWork.StderrLinePrefix, StringComparison.Ordinal);
}
