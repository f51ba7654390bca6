namespace Dcron.Runners.Platform;

/// <summary>
/// All in which macOS differs from Linux where processes are concerned; glibc and musl agree. A value, so that tests on Linux can take the way of macOS.
/// <c>UnixHeadersSpec</c> holds the numbers against the headers of the C library.
/// </summary>
/// <param name="HasProc">Whether /proc tells sessions, memory and the boot. Without it a job is its process group, and memory cannot be limited.</param>
/// <param name="HasSetpriv">Whether there can be one, to run a job as another user.</param>
/// <param name="SpawnFlags">A new session. On macOS also: close all other handles, which it cannot make close-on-exec in one step.</param>
/// <param name="NoWait">WNOWAIT.</param>
/// <param name="PidOffset">Of si_pid in siginfo_t.</param>
/// <param name="HomeOffset">Of pw_dir in struct passwd.</param>
/// <param name="PeakIsOwnBytes">Whether ru_maxrss is in bytes and of the child alone, rather than in KiB and inherited.</param>
public sealed record Unix(
    bool HasProc, bool HasSetpriv, string SyslogSocket,
    int SigBus, int SigSys, int SigUsr1, int SigUsr2, int SigStop, int SigCont, int LastSignal,
    int EAgain, int SpawnFlags, int NoWait, int PidOffset, int HomeOffset, bool PeakIsOwnBytes)
{
    public static readonly Unix Linux = new(
        HasProc: true, HasSetpriv: true, SyslogSocket: "/dev/log",
        SigBus: 7, SigSys: 31, SigUsr1: 10, SigUsr2: 12, SigStop: 19, SigCont: 18, LastSignal: 64,
        EAgain: 11, SpawnFlags: 0x80, NoWait: 0x01000000, PidOffset: 16, HomeOffset: 32, PeakIsOwnBytes: false);

    public static readonly Unix MacOS = new(
        HasProc: false, HasSetpriv: false, SyslogSocket: "/var/run/syslog",
        SigBus: 10, SigSys: 12, SigUsr1: 30, SigUsr2: 31, SigStop: 17, SigCont: 19, LastSignal: 31,
        EAgain: 35, SpawnFlags: 0x0400 | 0x4000, NoWait: 0x20, PidOffset: 12, HomeOffset: 48, PeakIsOwnBytes: true);

    /// <summary>On Windows it only says that there is no /proc.</summary>
    public static readonly Unix Current = OperatingSystem.IsMacOS() ? MacOS : Linux with { HasProc = OperatingSystem.IsLinux() };
}
