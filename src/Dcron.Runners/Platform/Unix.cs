namespace Dcron.Runners.Platform;

/// <summary>
/// The process-related differences between Linux (glibc or musl) and macOS. It is a value so that tests on Linux can
/// exercise the macOS paths. <c>UnixHeadersSpec</c> checks the constants against the C headers.
/// </summary>
/// <param name="HasProcFileSystem">Whether /proc provides sessions, memory use and the boot id. Without it, a job is its process
/// group and memory cannot be limited.</param>
/// <param name="HasSetpriv">Whether the system supports setpriv, which runs a job as another user.</param>
/// <param name="SpawnFlags">Flags that start a new session. On macOS they also close all other descriptors, because it
/// cannot set close-on-exec atomically.</param>
/// <param name="WNoWait">WNOWAIT.</param>
/// <param name="SigInfoPidOffset">Offset of si_pid in siginfo_t.</param>
/// <param name="PasswdHomeOffset">Offset of pw_dir in struct passwd.</param>
/// <param name="IsMaxRssPerChildInBytes">Whether ru_maxrss is in bytes and of the child alone, rather than in KiB and
/// inherited.</param>
public sealed record Unix(
    bool HasProcFileSystem,
    bool HasSetpriv,
    string SyslogSocket,
    int SigBus,
    int SigSys,
    int SigUsr1,
    int SigUsr2,
    int SigStop,
    int SigCont,
    int LastSignal,
    int EAgain,
    int SpawnFlags,
    int WNoWait,
    int SigInfoPidOffset,
    int PasswdHomeOffset,
    bool IsMaxRssPerChildInBytes
)
{
    public static readonly Unix Linux = new(
        HasProcFileSystem: true,
        HasSetpriv: true,
        SyslogSocket: "/dev/log",
        SigBus: 7,
        SigSys: 31,
        SigUsr1: 10,
        SigUsr2: 12,
        SigStop: 19,
        SigCont: 18,
        LastSignal: 64,
        EAgain: 11,
        SpawnFlags: 0x80,
        WNoWait: 0x01000000,
        SigInfoPidOffset: 16,
        PasswdHomeOffset: 32,
        IsMaxRssPerChildInBytes: false
    );

    public static readonly Unix MacOS = new(
        HasProcFileSystem: false,
        HasSetpriv: false,
        SyslogSocket: "/var/run/syslog",
        SigBus: 10,
        SigSys: 12,
        SigUsr1: 30,
        SigUsr2: 31,
        SigStop: 17,
        SigCont: 19,
        LastSignal: 31,
        EAgain: 35,
        SpawnFlags: 0x0400 | 0x4000,
        WNoWait: 0x20,
        SigInfoPidOffset: 12,
        PasswdHomeOffset: 48,
        IsMaxRssPerChildInBytes: true
    );

    /// <summary>On Windows, only <see cref="HasProcFileSystem"/> (false) is meaningful.</summary>
    public static readonly Unix Current = OperatingSystem.IsMacOS()
        ? MacOS
        : Linux with
        {
            HasProcFileSystem = OperatingSystem.IsLinux(),
        };
}
