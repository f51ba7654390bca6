using System.Globalization;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>
/// Finds a command by its environment, when the node or its shim died before the process ID was recorded. One scan of all processes
/// serves all attempts, so an instance is used once.
/// </summary>
public sealed class UnnotedWork
{
    private readonly Lazy<Dictionary<AttemptId, ProcessIdentity>> sessions = new(Look);

    /// <summary>The first process of its session; null: it never had one, or has ended, or this system does not tell.</summary>
    public ProcessIdentity? Find(AttemptId id) => sessions.Value.TryGetValue(id, out var process) ? process : null;

    // What a job leaves behind in a session of its own has the same environment and started later.
    private static Dictionary<AttemptId, ProcessIdentity> Look()
    {
        var found = new Dictionary<AttemptId, ProcessIdentity>();
        foreach (var process in Session.Leaders().OrderByDescending(p => p.Started))
            if (AttemptOf(process.Pid) is { } id) found[id] = new ProcessIdentity(process.Pid, process.Started);
        return found;
    }

    private static AttemptId? AttemptOf(int pid)
    {
        var environment = ReadEnvironment(pid);
        if (Value(Launch.ExecutionVariable) is not { } execution || Value(Launch.NodeVariable) is not { } node) return null;
        if (Value(Launch.AttemptVariable) is not { } number) return null;
        return AttemptId.TryParse($"{execution}/{node}/{number}", out var id) ? id : null;

        string? Value(string name) => environment.FirstOrDefault(v => v.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..];
    }

    private static string[] ReadEnvironment(int pid)
    {
        try
        {
            return File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/environ")).Split('\0');
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // Ended by now, or of another user, and so not of this node.
            return [];
        }
    }
}
