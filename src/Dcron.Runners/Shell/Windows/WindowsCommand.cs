using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Windows;

/// <summary>Resolves programs and builds command lines on Windows, where each process parses its own command
/// line.</summary>
internal static class WindowsCommand
{
    private static readonly string[] ExecutableExtensions = [".com", ".exe", ".bat", ".cmd"];

    public static string CmdExePath => Path.Combine(Environment.SystemDirectory, "cmd.exe");

    /// <summary>Resolves a program with the job's PATH and directory. Windows would use the node's.</summary>
    /// <exception cref="CannotStartException"/>
    public static string FindProgram(string name, string directory, string path, string node)
    {
        var isPath = Path.GetFileName(name) != name;
        string[] folders = isPath
            ? [""]
            :
            [
                .. path.Split(';', StringSplitOptions.RemoveEmptyEntries),
                Environment.SystemDirectory,
                AppContext.BaseDirectory,
            ];
        string[] endings = Path.HasExtension(name) ? ["", .. ExecutableExtensions] : ExecutableExtensions;
        var files =
            from folder in folders
            from ending in endings
            select Path.GetFullPath(Path.Combine(folder.Trim('"'), name + ending), directory);
        return files.FirstOrDefault(File.Exists)
            ?? throw new CannotStartException(
                isPath
                    ? $"the program '{Path.GetFullPath(name, directory)}' does not exist on node {node}"
                    : $"the program '{name}' was not found on node {node} (PATH is {path})"
            );
    }

    /// <summary>Returns the verbatim arguments for the shell, or null if it takes <c>-c</c> like a Unix
    /// shell.</summary>
    /// <exception cref="CannotStartException">The shell would not run the command as specified.</exception>
    public static string? GetRawShellArguments(string shell, string command, bool hasArguments, string node)
    {
        var name = Path.GetFileNameWithoutExtension(shell).ToLowerInvariant();
        // PowerShell would run the arguments as part of the command.
        if (hasArguments && name is "cmd" or "powershell" or "pwsh")
        {
            throw new CannotStartException(
                $"node {node} runs on Windows, whose {name}.exe gives a command no arguments; "
                    + "run it without them, or give the job 'arguments' in place of its command"
            );
        }

        if (name != "cmd")
            return null;
        return command.Trim() is var line && !line.Contains('\n')
            ? $"/d /s /c \"{line}\""
            : throw new CannotStartException(
                $"node {node} runs on Windows, whose cmd.exe would run only the first line of the command; join the lines with &&, or set 'shell' to powershell"
            );
    }

    /// <summary>The file to start, and its whole command line.</summary>
    /// <exception cref="CannotStartException"/>
    public static (string Program, string Line) BuildCommandLine(Launch launch)
    {
        if (Path.GetExtension(launch.Program).ToLowerInvariant() is ".bat" or ".cmd")
        {
            var call = string.Join(' ', launch.Arguments.Prepend(launch.Program).Select(QuoteForBatchFile));
            launch = launch with { Program = CmdExePath, RawArguments = $"/d /v:off /s /c \"{call}\"" };
        }

        if (launch.RawArguments is not null && launch.WorkingDirectory.StartsWith(@"\\", StringComparison.Ordinal))
            throw new CannotStartException(
                $"cmd.exe cannot work in '{launch.WorkingDirectory}' and would take the Windows folder; go there with pushd"
            );
        return (
            launch.Program,
            $"\"{launch.Program}\" {launch.RawArguments ?? WindowsArguments.Join(launch.Arguments)}"
        );
    }

    // Batch arguments pass through cmd.exe, which interprets these characters even inside quotes.
    private static string QuoteForBatchFile(string argument)
    {
        if (argument.AsSpan().ContainsAny("\"%\r\n"))
            throw new CannotStartException(
                "a batch file cannot be given \", % or a line break, which cmd.exe would act on; pass that text in a variable"
            );
        var isPlain = argument.Length > 0 && argument.All(c => char.IsLetterOrDigit(c) || @"-_./\:".Contains(c));
        return isPlain ? argument : $"\"{argument}\"";
    }
}
