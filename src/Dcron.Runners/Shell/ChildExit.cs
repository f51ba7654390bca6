using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>A process's exit code or terminating signal. Both are null if the result is unknown.</summary>
internal readonly record struct ChildExit(int? Code, int? Signal)
{
    public static readonly ChildExit Unknown = new(null, null);

    public ResourceUsage? Usage { get; init; }

    /// <summary>Why the process failed to execute the command, or null if it did execute it.</summary>
    public string? StartFailure { get; init; }

    public static ChildExit FromWaitStatus(int status)
    {
        var signal = status & 0x7f;
        return signal == 0 ? new((status >> 8) & 0xff, null) : new(null, signal);
    }

    public string Reason =>
        (Code, Signal) switch
        {
            (0, _) => "",
            // A large negative value is a Windows crash code. Show it in hexadecimal too, as its documentation does.
            ({ } code, _) when code < short.MinValue => $"exit code {code} (0x{code:X8})",
            ({ } code, _) => $"exit code {code}",
            (_, { } signal) => $"killed by {GetSignalName(signal, Unix.Current)}",
            _ => "ended, but its exit code was lost: something else on the node collected it",
        };

    public static string GetSignalName(int signal, Unix unix) =>
        signal switch
        {
            1 => "SIGHUP",
            2 => "SIGINT",
            3 => "SIGQUIT",
            4 => "SIGILL",
            5 => "SIGTRAP",
            6 => "SIGABRT",
            8 => "SIGFPE",
            9 => "SIGKILL",
            11 => "SIGSEGV",
            13 => "SIGPIPE",
            14 => "SIGALRM",
            15 => "SIGTERM",
            24 => "SIGXCPU",
            25 => "SIGXFSZ",
            26 => "SIGVTALRM",
            27 => "SIGPROF",
            _ when signal == unix.SigBus => "SIGBUS",
            _ when signal == unix.SigSys => "SIGSYS",
            _ when signal == unix.SigUsr1 => "SIGUSR1",
            _ when signal == unix.SigUsr2 => "SIGUSR2",
            _ => $"signal {signal}",
        };
}
