using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Dcron.Chaos.Topology;

/// <summary>Runs short-lived system programs and sends signals.</summary>
internal static partial class Tool
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Runs a program to completion and returns its exit code and output. The output is null if the program is
    /// not installed.</summary>
    public static async Task<(int Code, string? Said)> TryRunAsync(
        string program,
        IEnumerable<string> arguments,
        string input = ""
    )
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        try
        {
            using var process = Process.Start(start)!;
            var output = Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            await process.StandardInput.WriteAsync(input);
            process.StandardInput.Close();
            await process.WaitForExitAsync().WaitAsync(ExitTimeout, TimeProvider.System);
            return (process.ExitCode, string.Join(' ', await output).Trim());
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return (127, null);
        }
    }

    /// <exception cref="ChaosException">The program is not installed, or failed.</exception>
    public static async Task<string> RunAsync(string program, IEnumerable<string> arguments, string input = "")
    {
        var all = arguments.ToList();
        var (code, output) = await TryRunAsync(program, all, input);
        return code == 0
            ? output ?? ""
            : throw new ChaosException(
                $"'{program} {string.Join(' ', all)}' ended with {code}: {output ?? "it is not installed (./build.sh deps)"}"
            );
    }

    /// <summary>Runs a command line whose arguments are separated by single spaces.</summary>
    public static Task<string> RunAsync(string line)
    {
        var words = line.Split(' ');
        return RunAsync(words[0], words[1..]);
    }

    public static void Signal(int process, Signal signal) => _ = Kill(process, (int)signal);

    /// <summary>Signals the process, and its process group if it leads one.</summary>
    public static void SignalGroup(int process, Signal signal)
    {
        if (Kill(-process, (int)signal) != 0)
            Signal(process, signal);
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int process, int signal);
}

/// <summary>The signals that faults use, with their Linux numbers.</summary>
internal enum Signal
{
    Interrupt = 2,
    Kill = 9,
    User2 = 12,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
}
