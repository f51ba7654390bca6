namespace Dcron.Runners.Platform;

/// <summary>A process's entry in <c>/proc/PID/stat</c> on Linux.</summary>
/// <param name="StartTicks">In clock ticks since boot.</param>
/// <param name="ResidentPages">Resident memory pages.</param>
public readonly record struct ProcessStat(
    int Pid,
    string State,
    int ProcessGroupId,
    int SessionId,
    long StartTicks,
    long ResidentPages
)
{
    // These field indexes start after the process name, which may contain any character and ends at the last
    // parenthesis.
    private const int StateField = 0,
        GroupField = 2,
        SessionField = 3,
        FlagsField = 6,
        StartTimeField = 19,
        RssField = 21;
    private const int ForkedWithoutExecFlag = 0x40;

    /// <summary>False if the process has exited but has not been reaped.</summary>
    public bool IsRunning => State is not ("Z" or "X");

    /// <summary>Returns null if the process does not exist.</summary>
    public static ProcessStat? Find(int pid)
    {
        if (!Unix.Current.HasProcFileSystem)
            return null;
        return Parse(
            pid,
            LibC.ReadProcFile(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/stat"), stackalloc byte[1024])
        );
    }

    public static ProcessStat? Parse(int pid, ReadOnlySpan<byte> stat)
    {
        var fields = Encoding
            .ASCII.GetString(stat[(stat.LastIndexOf((byte)')') + 1)..])
            .Split(' ', RssField + 2, StringSplitOptions.RemoveEmptyEntries);
        if (fields.Length <= RssField)
            return null;
        // posix_spawn returns just before the child has its own memory. Until then, the reported pages are the node's.
        var pages =
            Number(SessionField) == pid && (Number(FlagsField) & ForkedWithoutExecFlag) != 0 ? 0 : Number(RssField);
        return new(
            pid,
            fields[StateField],
            (int)Number(GroupField),
            (int)Number(SessionField),
            Number(StartTimeField),
            pages
        );

        long Number(int field) => long.Parse(fields[field], CultureInfo.InvariantCulture);
    }
}
