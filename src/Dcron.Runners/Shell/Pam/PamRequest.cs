using System.Collections.Immutable;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Cron;

namespace Dcron.Runners.Shell.Pam;

/// <summary>The numbers are sent to the wrapper, which may be of a later release.</summary>
internal enum PamUse
{
    /// <summary>The wrapper only changes the user.</summary>
    Off = 0,
    IfInstalled = 1,
    Required = 2,
}

/// <summary>Has a <see cref="Launch"/> started by <see cref="PamProgram"/>.</summary>
/// <param name="Wrapper">Its command line.</param>
internal sealed record PamRequest(ImmutableArray<string> Wrapper, Account Account, PamUse Use)
{
    /// <summary>A <see cref="TextBlock"/> of variables that PAM's replace. Those of the launch replace both.</summary>
    public ReadOnlyMemory<byte> Inherited { get; init; }

    /// <summary>For a user who cannot enter the working directory; empty: the command does not start then.</summary>
    public string FallbackDirectory { get; init; } = "";

    /// <param name="account">Null: the node's.</param>
    /// <returns>Null: the command is started without the wrapper.</returns>
    /// <exception cref="CannotStartException"/>
    public static PamRequest? Of(ShellWork work, Run run, Account? account, ImmutableArray<string> wrapper)
    {
        if (run.Cron is not null)
        {
            // Even without PAM, since setpriv would get the user's variables and directory while it is still root.
            // The wrapper also resets the limits that the runtime has raised.
            return account is not null && !wrapper.IsDefaultOrEmpty ? new(wrapper, account, work.Pam ? PamUse.IfInstalled : PamUse.Off) : null;
        }

        if (!work.Pam) return null;
        if (wrapper.IsDefaultOrEmpty)
            throw new CannotStartException($"node {run.Node} cannot open a PAM session, which needs root on Linux; remove 'pam' or target another node");
        return new(wrapper, account ?? CronEnvironment.NodeAccount(), PamUse.Required);
    }

    /// <summary>
    /// Four <see cref="TextBlock"/>s, each behind its length, which the wrapper passes to the C library as they are. An upgrade replaces the
    /// wrapper under a running shim, so texts and blocks are only ever appended.
    /// </summary>
    public byte[] Encode(Launch launch)
    {
        ReadOnlyMemory<byte>[] blocks =
        [
            TextBlock.Of([$"{(int)Use}", Account.Name, $"{Account.Uid}", $"{Account.Gid}", launch.WorkingDirectory, FallbackDirectory]),
            TextBlock.Of([launch.Program, .. launch.Arguments]),
            Inherited,
            launch.EncodedEnvironment ?? TextBlock.Of(launch.Environment),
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

/// <summary>What the wrapper reports: this kind, a value and the length of the data as 32-bit numbers, and then the data.</summary>
internal enum PamReport
{
    /// <summary>The data is the name of the PAM service.</summary>
    Service = 1,

    /// <summary>The value is the command's process ID, which is also that of its session.</summary>
    Started = 2,

    /// <summary>The value is its wait status, and the data its <see cref="Rusage"/>.</summary>
    Ended = 3,

    // The data of a failure is the message of PAM or of the C library.
    NotInstalled = 10,
    AccountDenied = 11,
    SessionFailed = 12,
    UserFailed = 13,
    DirectoryFailed = 14,
    ProgramFailed = 15,
}
