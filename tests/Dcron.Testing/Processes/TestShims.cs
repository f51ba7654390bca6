using System.Diagnostics;

namespace Dcron.Testing.Processes;

/// <summary>Tracks the shims of one test's nodes, on Linux only. A shim that outlives its killed node is no longer the
/// test's descendant, so it is identified by an inherited variable. Disposing kills the shims and their
/// commands.</summary>
public sealed class TestShims : IAsyncDisposable
{
    public const string Variable = "TEST_SHIM_OWNER";

    public string Value { get; } = $"{Guid.NewGuid():n}";

    /// <summary>The process IDs of the running shims.</summary>
    public IReadOnlyList<int> Running => ForEachShim(_ => { });

    public Task UntilNoneAsync() =>
        Until.SeenAsync("no shim remains", () => Task.FromResult(string.Join(' ', Running)), ids => ids.Length == 0);

    public async ValueTask DisposeAsync() =>
        await Until.TrueAsync("all shims are killed", () =>
            ForEachShim(shim => shim.Kill(entireProcessTree: true)).Count == 0
        );

    private List<int> ForEachShim(Action<Process> action)
    {
        var found = new List<int>();
        foreach (var shim in OperatingSystem.IsLinux() ? Process.GetProcessesByName("dcron-shim") : [])
        {
            using var disposing = shim;
            if (!IsOurs(shim.Id))
                continue;
            found.Add(shim.Id);
            action(shim);
        }

        return found;
    }

    private bool IsOurs(int pid)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/environ").Split('\0').Contains($"{Variable}={Value}");
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
