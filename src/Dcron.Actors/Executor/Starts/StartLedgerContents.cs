namespace Dcron.Actors.Executor.Starts;

/// <summary>The contents of a start ledger: the processes that wrote it since the last boot, and their unacknowledged
/// attempts.</summary>
internal sealed class StartLedgerContents(string currentBootId)
{
    /// <summary>Older processes are forgotten, because their armed attempts were settled long ago.</summary>
    private const int MaxRememberedProcesses = 50;

    private bool isFromEarlierBoot;

    /// <summary>The processes that wrote the file, oldest first.</summary>
    public List<Incarnation> Processes { get; } = [];

    public Dictionary<AttemptId, StartedAttempt> UnsettledAttempts { get; } = [];

    /// <summary>During parsing, the start time of the attempts that follow.</summary>
    public DateTimeOffset CurrentStartTime { get; set; }

    /// <summary>Reads to the end of the last complete line.</summary>
    /// <exception cref="FormatException">A line is invalid. The message names it.</exception>
    public static StartLedgerContents Read(Stream from, string boot)
    {
        var file = new StartLedgerContents(boot);
        using var reader = new StreamReader(from, Encoding.UTF8, leaveOpen: true);
        var text = reader.ReadToEnd();
        var lines = text.Split('\n');
        // Ignore the text after the last newline, which was being written when the process died.
        foreach (var (number, line) in lines.SkipLast(1).Index())
            if (!TryApplyLine(line, file))
                throw new FormatException(
                    $"line {number + 1} is not a valid start ledger entry: '{line[..Math.Min(line.Length, 80)]}'"
                );
        if (file.isFromEarlierBoot)
            file.UnsettledAttempts.Clear();
        return file;
    }

    /// <summary>Entries from an earlier boot may be truncated, so they are discarded.</summary>
    public bool TryApplyProcessHeader(string process, string processBoot)
    {
        if (!long.TryParse(process, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value))
            return false;
        if (isFromEarlierBoot)
            UnsettledAttempts.Clear();
        isFromEarlierBoot = !BootId.AreSame(processBoot, currentBootId);
        if (isFromEarlierBoot)
        {
            Processes.Clear();
            return true;
        }

        Processes.Remove(new Incarnation(value));
        Processes.Add(new Incarnation(value));
        if (Processes.Count > MaxRememberedProcesses)
            Processes.RemoveAt(0);
        return true;
    }

    public bool UpdateAttempt(AttemptId id, Func<StartedAttempt, StartedAttempt> change)
    {
        if (UnsettledAttempts.TryGetValue(id, out var attempt))
            UnsettledAttempts[id] = change(attempt);
        return true;
    }

    private static bool TryApplyLine(string line, StartLedgerContents file)
    {
        try
        {
            return StartLedgerParser.ApplyLine(line, file);
        }
        catch (Exception e) when (e is FormatException or OverflowException or ArgumentException)
        {
            return false;
        }
    }
}
