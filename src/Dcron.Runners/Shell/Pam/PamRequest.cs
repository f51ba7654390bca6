using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Cron;

namespace Dcron.Runners.Shell.Pam;

/// <summary>The values must not change: they are sent to the wrapper, which may be a later release.</summary>
internal enum PamUse
{
    /// <summary>The wrapper only changes the user.</summary>
    Off = 0,
    IfInstalled = 1,
    Required = 2,
}

/// <summary>A request to start a <see cref="Launch"/> through <see cref="PamProgram"/>.</summary>
/// <param name="WrapperCommandLine">The wrapper's command line.</param>
internal sealed record PamRequest(ImmutableArray<string> WrapperCommandLine, Account Account, PamUse PamMode)
{
    /// <summary>A <see cref="NulTerminatedStrings"/> of variables that PAM's variables override. The launch's variables
    /// override both.</summary>
    public ReadOnlyMemory<byte> InheritedEnvironment { get; init; }

    /// <summary>Used if the user cannot enter the working directory. If empty, the command fails to start
    /// instead.</summary>
    public string FallbackDirectory { get; init; } = "";

    /// <param name="account">The job's account, or null for the node's.</param>
    /// <returns>Null if the command starts without the wrapper.</returns>
    /// <exception cref="CannotStartException"/>
    public static PamRequest? ForRun(ShellWork work, Run run, Account? account, ImmutableArray<string> wrapper)
    {
        if (run.CronLaunch is not null)
        {
            // Use the wrapper even without PAM, because setpriv would get the user's variables and directory while
            // still root. The wrapper also resets the limits that the runtime has raised.
            return account is not null && !wrapper.IsDefaultOrEmpty
                ? new(wrapper, account, work.Pam ? PamUse.IfInstalled : PamUse.Off)
                : null;
        }

        if (!work.Pam)
            return null;
        if (wrapper.IsDefaultOrEmpty)
            throw new CannotStartException(
                $"node {run.NodeName} cannot open a PAM session, which needs root on Linux; remove 'pam' or target another node"
            );
        return new(wrapper, account ?? CronEnvironment.GetNodeAccount(), PamUse.Required);
    }

    /// <summary>Encodes four length-prefixed <see cref="NulTerminatedStrings"/>s, which the wrapper passes unchanged to
    /// the C library. Only ever append strings and blocks, because an upgrade replaces the wrapper under a running
    /// shim.</summary>
    public byte[] Encode(Launch launch)
    {
        ReadOnlyMemory<byte>[] blocks =
        [
            NulTerminatedStrings.Encode([
                $"{(int)PamMode}",
                Account.Name,
                $"{Account.Uid}",
                $"{Account.Gid}",
                launch.WorkingDirectory,
                FallbackDirectory,
            ]),
            NulTerminatedStrings.Encode([launch.Program, .. launch.Arguments]),
            InheritedEnvironment,
            launch.EncodedEnvironment ?? NulTerminatedStrings.Encode(launch.Environment),
        ];
        using var bytes = new MemoryStream();
        foreach (var block in blocks)
        {
            bytes.Write(BitConverter.GetBytes(block.Length));
            bytes.Write(block.Span);
        }

        return bytes.ToArray();
    }
}

/// <summary>The kind of a wrapper report. A report is this kind, a value and the data length as 32-bit integers,
/// followed by the data.</summary>
internal enum PamReport
{
    /// <summary>The data is the name of the PAM service.</summary>
    ServiceSelected = 1,

    /// <summary>The value is the command's process ID, which is also its session ID.</summary>
    CommandStarted = 2,

    /// <summary>The value is the command's wait status, and the data is its <see cref="Rusage"/>.</summary>
    CommandExited = 3,

    // The kinds from here on are failures. Their data is the error message of PAM or of the C library.
    NotInstalled = 10,
    AccountDenied = 11,
    SessionFailed = 12,
    UserSwitchFailed = 13,
    ChangeDirectoryFailed = 14,
    ProgramStartFailed = 15,
}
