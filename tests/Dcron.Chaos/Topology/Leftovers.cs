namespace Dcron.Chaos.Topology;

/// <summary>Cleans up shims and commands, which outlive their nodes in separate sessions. They are identified by an
/// environment variable inherited from the nodes. Its value is the run's private directory, so no other process
/// matches.</summary>
internal static class Leftovers
{
    public const string MarkerVariable = "CHAOS_SITE";

    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Kills the run's processes and their children. Commands need not inherit the node's
    /// environment.</summary>
    /// <returns>False if some processes are still running.</returns>
    public static Task<bool> KillAsync(string folder) => Wait.TryUntilAsync(KillTimeout, () =>
        {
            var marked = ListProcessIds()
                .Where(id => ReadProcFile(id, "environ").Split('\0').Contains($"{MarkerVariable}={folder}"))
                .ToHashSet();
            // Sends SIGSTOP first, so that a shim starts nothing while its children are listed.
            foreach (var id in marked)
                Tool.Signal(id, Signal.Stop);
            foreach (var id in ListProcessIds().Where(id => marked.Contains(GetParentId(id))).Concat(marked).ToList())
                Tool.SignalGroup(id, Signal.Kill);
            return Task.FromResult(marked.Count == 0);
        });

    private static IEnumerable<int> ListProcessIds() =>
        Directory
            .EnumerateDirectories("/proc")
            .Select(path => int.TryParse(Path.GetFileName(path), out var id) ? id : 0)
            .Where(id => id > 0);

    private static int GetParentId(int id) =>
        ReadProcFile(id, "stat").Split(") ")[^1].Split(' ') is [_, var parent, ..] ? int.Parse(parent) : 0;

    private static string ReadProcFile(int id, string file)
    {
        try
        {
            return File.ReadAllText($"/proc/{id}/{file}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or belongs to another user.
            return "";
        }
    }
}
