using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>Finds a command by its environment if the node or its shim died before recording the pid. It scans all
/// processes once and caches the result, so use a new instance for each recovery.</summary>
public sealed class UnrecordedProcessFinder
{
    private readonly Lazy<Dictionary<AttemptId, ProcessIdentity>> sessionLeadersByAttempt = new(ScanProcesses);

    /// <summary>Returns the attempt's session leader, or null if it never started, has exited or cannot be found on
    /// this system.</summary>
    public ProcessIdentity? Find(AttemptId id) =>
        sessionLeadersByAttempt.Value.TryGetValue(id, out var process) ? process : null;

    // The oldest process wins, because a daemon that the job started in its own session has the same environment.
    private static Dictionary<AttemptId, ProcessIdentity> ScanProcesses()
    {
        var found = new Dictionary<AttemptId, ProcessIdentity>();
        foreach (var process in Session.GetSessionLeaders().OrderByDescending(p => p.StartTicks))
            if (ReadAttemptId(process.Pid) is { } id)
                found[id] = new ProcessIdentity(process.Pid, process.StartTicks);
        return found;
    }

    private static AttemptId? ReadAttemptId(int pid)
    {
        var environment = ReadEnvironment(pid);
        if (
            Value(Launch.ExecutionIdVariableName) is not { } execution
            || Value(Launch.NodeVariableName) is not { } node
        )
            return null;
        if (Value(Launch.AttemptVariableName) is not { } number)
            return null;
        return AttemptId.TryParse($"{execution}/{node}/{number}", out var id) ? id : null;

        string? Value(string name) =>
            environment.FirstOrDefault(v => v.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..];
    }

    private static string[] ReadEnvironment(int pid)
    {
        try
        {
            return File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/environ")).Split('\0');
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or belongs to another user and so was not started by this node.
            return [];
        }
    }
}
