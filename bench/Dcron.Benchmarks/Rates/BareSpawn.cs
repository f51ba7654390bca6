using System.Collections;
using System.Runtime.InteropServices;

namespace Dcron.Benchmarks;

/// <summary>The baseline for running a shell and capturing its output: pipe, posix_spawn, read, waitpid.</summary>
internal static class BareSpawn
{
    private const int CloseOnExec = 0x80000;

    /// <summary>Counts the shells that complete in the given time, using enough loops to keep every core
    /// busy.</summary>
    public static async Task<long> CountCompletedShellsAsync(string command, TimeSpan time, long maxCount)
    {
        var arguments = ToNativeStrings(["/bin/sh", "-c", command]);
        var environment = ToNativeStrings(
            Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(e => $"{e.Key}={e.Value}")
        );
        var count = 0L;
        var since = TimeProvider.System.GetTimestamp();
        await Task.WhenAll(
            Enumerable
                .Range(0, 2 * Environment.ProcessorCount)
                .Select(_ => Task.Factory.StartNew(Loop, TaskCreationOptions.LongRunning))
        );
        foreach (var text in arguments.Concat(environment))
            Marshal.FreeCoTaskMem(text);
        return count;

        void Loop()
        {
            do SpawnShellAndWait(arguments, environment);
            while (Interlocked.Increment(ref count) < maxCount && TimeProvider.System.GetElapsedTime(since) < time);
        }
    }

    private static void SpawnShellAndWait(nint[] arguments, nint[] environment)
    {
        var ends = new int[2];
        var actions = new byte[256];
        var output = new byte[64];
        ThrowOnSystemCallError(pipe2(ends, CloseOnExec));
        ThrowOnSystemCallError(posix_spawn_file_actions_init(actions));
        ThrowOnSystemCallError(posix_spawn_file_actions_adddup2(actions, ends[1], 1));
        ThrowOnSystemCallError(posix_spawn_file_actions_adddup2(actions, ends[1], 2));
        ThrowOnSystemCallError(posix_spawn(out var pid, arguments[0], actions, 0, arguments, environment));
        ThrowOnSystemCallError(posix_spawn_file_actions_destroy(actions));
        ThrowOnSystemCallError(close(ends[1]));
        var taken = 0L;
        while (read(ends[0], output, output.Length) is > 0 and var more)
            taken += more;
        ThrowOnSystemCallError(close(ends[0]));
        if (waitpid(pid, out var status, 0) != pid || status != 0 || taken == 0)
            throw new BenchException("a shell of the bare loop failed");
    }

    private static nint[] ToNativeStrings(IEnumerable<string> texts) =>
        [.. texts.Select(Marshal.StringToCoTaskMemUTF8), 0];

    private static void ThrowOnSystemCallError(int result)
    {
        if (result != 0)
            throw new BenchException($"the bare loop could not start a shell: a call of the system gave {result}");
    }

    [DllImport("libc")]
    private static extern int pipe2([Out] int[] ends, int flags);

    [DllImport("libc")]
    private static extern int posix_spawn_file_actions_init([Out] byte[] actions);

    [DllImport("libc")]
    private static extern int posix_spawn_file_actions_adddup2([In, Out] byte[] actions, int from, int to);

    [DllImport("libc")]
    private static extern int posix_spawn_file_actions_destroy(byte[] actions);

    [DllImport("libc")]
    private static extern int posix_spawn(
        out int pid,
        nint path,
        byte[] actions,
        nint attributes,
        nint[] arguments,
        nint[] environment
    );

    [DllImport("libc")]
    private static extern nint read(int file, [Out] byte[] buffer, nint count);

    [DllImport("libc")]
    private static extern int close(int file);

    [DllImport("libc")]
    private static extern int waitpid(int pid, out int status, int options);
}
