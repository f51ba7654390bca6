using Dcron.Runners.Policy;

namespace Dcron.Runners.Shell;

/// <summary>A shell that prepares the process of a job and then becomes its program, since posix_spawn runs nothing of ours in between.</summary>
internal static class Prelude
{
    /// <summary>How its complaints begin.</summary>
    public const string Name = "dcron-run-as";

    private const string Sh = "/bin/sh";
    private const string Held = "DCRON_HELD_";

    /// <param name="steps">Commands, none with text of a job in it. If one fails the job does not start.</param>
    public static Launch Wrap(Launch launch, IEnumerable<string> steps)
    {
        var (script, environment) = (steps.ToList(), launch.Environment.ToDictionary());
        // With LD_PRELOAD a job's code would run in setpriv, as root, and before any limit: such variables get their names last of all.
        foreach (var (name, value) in launch.Environment.Where(variable => IsWord(variable.Key) && CodeVariables.ActsOnAll(variable.Key)))
        {
            environment.Remove(name);
            environment[Held + name] = value;
            script.Add($"export {name}=\"${Held}{name}\" && unset {Held}{name}");
        }

        return script.Count == 0 && launch.Program == Sh ? launch : launch with
        {
            Program = Sh,
            Arguments = ["-c", string.Join(" && ", [.. script, "exec \"$@\""]), Name, launch.Program, .. launch.Arguments],
            Environment = environment,
        };
    }

    private static bool IsWord(string name) => name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');
}
