using Dcron.Runners.Policy;

namespace Dcron.Runners.Shell;

/// <summary>A shell that prepares a job's process and then execs its program, because posix_spawn cannot run custom
/// code before exec.</summary>
internal static class ShellPrelude
{
    /// <summary>The shell's $0, which prefixes its error messages.</summary>
    public const string ShellProcessName = "dcron-run-as";

    private const string ShellPath = "/bin/sh";
    private const string DeferredVariablePrefix = "DCRON_HELD_";

    /// <param name="steps">Shell commands, which must not contain job-supplied text. If one fails, the job does not
    /// start.</param>
    public static Launch Wrap(Launch launch, IEnumerable<string> steps)
    {
        var script = steps.ToList();
        var environment = launch.Environment.ToDictionary();
        // Set variables such as LD_PRELOAD last. Otherwise a job's code would run inside setpriv, as root and before
        // any limit applies.
        foreach (var (name, value) in launch.Environment)
        {
            if (!IsShellIdentifier(name) || !CodeInjectionVariables.AffectsAllPrograms(name))
                continue;
            environment.Remove(name);
            environment[DeferredVariablePrefix + name] = value;
            script.Add($"export {name}=\"${DeferredVariablePrefix}{name}\" && unset {DeferredVariablePrefix}{name}");
        }

        if (script.Count == 0 && launch.Program == ShellPath)
            return launch;
        var command = string.Join(" && ", [.. script, "exec \"$@\""]);
        return launch with
        {
            Program = ShellPath,
            Arguments = ["-c", command, ShellProcessName, launch.Program, .. launch.Arguments],
            Environment = environment,
        };
    }

    private static bool IsShellIdentifier(string name) => name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');
}
