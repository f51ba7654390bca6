using System.Diagnostics;
using System.Text;

namespace Dcron.Pack;

internal static class Programs
{
    /// <returns>The program's standard output.</returns>
    /// <exception cref="IOException">The program failed. Its output has already been printed.</exception>
    public static async Task<string> RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            StandardOutputEncoding = Encoding.UTF8,
        };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode == 0)
            return output;
        await Console.Error.WriteAsync(output);
        throw new IOException($"{program} {arguments[0]} ended with {process.ExitCode}");
    }
}
