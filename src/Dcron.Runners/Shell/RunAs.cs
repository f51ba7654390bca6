using Dcron.Runners.Output;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>Runs a program as another user through util-linux's <c>setpriv</c>. It sets the user and groups and then
/// execs the program, so the process id and exit code are the job's.</summary>
internal static class RunAs
{
    /// <summary>Prefixes of the errors that setpriv and the prelude shell print before the job starts.</summary>
    private static readonly string[] ErrorPrefixes = ["setpriv: ", $"{ShellPrelude.ShellProcessName}: "];

    private static readonly string[] SetprivPaths =
    [
        "/usr/bin/setpriv",
        "/bin/setpriv",
        "/usr/sbin/setpriv",
        "/sbin/setpriv",
        "/usr/local/bin/setpriv",
    ];

    /// <param name="steps">Shell commands for the <see cref="ShellPrelude"/>, which runs as the target user.</param>
    /// <exception cref="CannotStartException"/>
    public static Launch Wrap(Launch launch, Account account, IEnumerable<string> steps, string node)
    {
        var setpriv = SetprivPaths.FirstOrDefault(place => File.Exists(place) && !IsBusyBoxLink(place))
            ?? throw new CannotStartException(
                $"node {node} has no setpriv of util-linux, which is needed to run a job as '{account.Name}'; install util-linux (2.31 or later), or run a node as '{account.Name}'"
            );

        // Start the program through a shell, so that the user's execute permissions apply to it. setpriv still has
        // root's capabilities when it execs, but the shell does not.
        launch = ShellPrelude.Wrap(launch, steps);
        string[] options = [$"--reuid={account.Uid}", $"--regid={account.Gid}", "--init-groups", "--inh-caps=-all"];
        return launch with
        {
            RunAsUser = account.Name,
            StreamOwner = (account.Uid, account.Gid),
            Program = setpriv,
            Arguments = [.. options, "--", launch.Program, .. launch.Arguments],
        };
    }

    /// <summary>Whether the program is a link to BusyBox, whose setpriv cannot change the user.</summary>
    internal static bool IsBusyBoxLink(string program) =>
        File.ResolveLinkTarget(program, returnFinalTarget: true) is { } target
        && target.Name.StartsWith("busybox", StringComparison.Ordinal);

    /// <summary>Returns the error message if setpriv or the prelude failed, or null if the job itself did.</summary>
    public static string? FindLaunchError(ChildExit exit, OutputBuffer output)
    {
        if (exit.Code is not (1 or 2 or 126 or 127) || output.BytesWritten > 4096)
            return null;
        var text = output.ToText().Replace(ShellWork.StderrLinePrefix, "", StringComparison.Ordinal);
        var complaint = ErrorPrefixes.FirstOrDefault(c => text.StartsWith(c, StringComparison.Ordinal));
        return complaint is null ? null : text[complaint.Length..].Trim();
    }
}
