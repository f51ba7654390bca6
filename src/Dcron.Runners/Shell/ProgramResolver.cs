using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Windows;

namespace Dcron.Runners.Shell;

/// <summary>Resolves a program name to a file, as a shell does.</summary>
internal static class ProgramResolver
{
    /// <summary>The PATH of a job that neither sets nor inherits one.</summary>
    public const string DefaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <param name="name">A name to look up in PATH, or a path relative to the working directory.</param>
    /// <exception cref="CannotStartException"/>
    public static string Find(
        string name,
        string directory,
        IReadOnlyDictionary<string, string> environment,
        string node
    )
    {
        if (name is "")
            throw new CannotStartException("the program's name is empty");
        if (name.Contains('\0'))
            throw new CannotStartException("the program's name contains a NUL character");
        if (OperatingSystem.IsWindows())
            return WindowsCommand.FindProgram(name, directory, environment.GetValueOrDefault("PATH", ""), node);
        if (name.Contains('/'))
            return EnsureExecutable(Path.GetFullPath(name, directory), node);

        var path = environment.GetValueOrDefault("PATH", DefaultPath);
        string? unusable = null;
        foreach (var folder in path.Split(':'))
        {
            var file = Path.GetFullPath(Path.Combine(folder, name), directory);
            if (!File.Exists(file))
                continue;
            if (LibC.access(file, LibC.ExecuteAccess) == 0)
                return file;
            unusable ??= file;
        }

        if (unusable is not null)
            return EnsureExecutable(unusable, node);
        throw new CannotStartException($"the program '{name}' was not found on node {node} (PATH is {path})");
    }

    /// <summary>Checks the node's own program before it is started as a shim or a PAM wrapper.</summary>
    /// <exception cref="CannotStartException"/>
    public static void EnsureNodeProgramExists(string file)
    {
        if (!File.Exists(file))
            throw new CannotStartException(
                $"the node's program '{file}' was moved or deleted; restore it, or restart the node from its new location"
            );
    }

    private static string EnsureExecutable(string file, string node)
    {
        if (File.Exists(file) && LibC.access(file, LibC.ExecuteAccess) == 0)
            return file;
        if (Directory.Exists(file))
            throw new CannotStartException($"'{file}' on node {node} is a directory, not a program");
        if (!File.Exists(file))
            throw new CannotStartException($"the program '{file}' does not exist on node {node}");
        throw new CannotStartException(
            $"'{file}' on node {node} may not be executed by the node's user; check its permissions (chmod +x)"
        );
    }
}
