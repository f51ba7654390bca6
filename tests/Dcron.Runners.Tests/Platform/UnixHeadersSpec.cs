using System.Diagnostics;
using System.Runtime.CompilerServices;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Platform;

/// <summary>Uses a C compiler to check the constants and struct layouts that Dcron passes to libc against the libc
/// headers.</summary>
[SystemTest]
public sealed class UnixHeadersSpec
{
    [Theory]
    [InlineData("cc")]
    [InlineData("musl-gcc")]
    public async Task Constants_and_layouts_match_the_Linux_headers(string compiler)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "headers of Linux");
        Assert.Equal("", await GetCompilerErrorsAsync(compiler, Unix.Linux));
        Assert.Contains("pw_dir", await GetCompilerErrorsAsync(compiler, Unix.MacOS), StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task Constants_and_layouts_match_the_macOS_headers() =>
        Assert.Equal("", await GetCompilerErrorsAsync(Environment.GetEnvironmentVariable("CC") ?? "cc", Unix.MacOS));

    private static string[] GetStaticAssertions(Unix unix) =>
        [
            $"SIGBUS == {unix.SigBus} && SIGSYS == {unix.SigSys} && SIGUSR1 == {unix.SigUsr1} && SIGUSR2 == {unix.SigUsr2}",
            $"SIGSTOP == {unix.SigStop} && SIGCONT == {unix.SigCont} && NSIG - 1 == {unix.LastSignal}",
            $"SIGKILL == {LibC.SigKill} && SIGTERM == {LibC.SigTerm} && SIGXCPU == {LibC.SigXCpu}",
            .. Enumerable
                .Range(1, 31)
                .Select(number => $"{ChildExit.GetSignalName(number, unix)} == {number}")
                .Where(claim => claim[0] == 'S'),
            $"EAGAIN == {unix.EAgain} && EPERM == {LibC.EPerm} && ENOENT == {LibC.ENoEnt} && E2BIG == {LibC.E2Big} && ENOEXEC == {LibC.ENoExec}",
            $"ENOMEM == {LibC.ENoMem} && EACCES == {LibC.EAcces} && ENFILE == {LibC.ENFile} && EMFILE == {LibC.EMFile} && ERANGE == 34",
            $"X_OK == {LibC.ExecuteAccess} && POLLHUP == 0x10 && offsetof(struct pollfd, revents) == 6",
            $"(POSIX_SPAWN_SETSID | CLOSE_THE_REST) == {unix.SpawnFlags} && POSIX_SPAWN_SETSIGDEF == 4 && POSIX_SPAWN_SETSIGMASK == 8",
            "sizeof(posix_spawn_file_actions_t) <= 256 && sizeof(posix_spawnattr_t) <= 1024 && sizeof(sigset_t) <= 256",
            "sizeof(&posix_spawn_file_actions_addchdir_np)",
            $"WNOWAIT == {unix.WNoWait} && WNOHANG == {LibC.NoHang} && WEXITED == 4 && P_ALL == 0 && P_PID == 1",
            $"offsetof(siginfo_t, si_pid) == {unix.SigInfoPidOffset} && offsetof(siginfo_t, si_code) == 8 && sizeof(siginfo_t) <= 256",
            "CLD_EXITED == 1 && CLD_KILLED == 2 && CLD_DUMPED == 3",
            $"offsetof(struct passwd, pw_dir) == {unix.PasswdHomeOffset}",
            "offsetof(struct passwd, pw_uid) == 16 && offsetof(struct passwd, pw_gid) == 20 && sizeof(struct passwd) <= 128",
            $"sizeof(struct rusage) <= {Unsafe.SizeOf<Rusage>()} && offsetof(struct rusage, ru_stime.tv_usec) == 24 && offsetof(struct rusage, ru_maxrss) == 32",
            unix.HasProcFileSystem ? "CLOCK_BOOTTIME == 7 && O_CLOEXEC == 0x80000" : "CLOCK_MONOTONIC_RAW == 4",
        ];

    private static async Task<string> GetCompilerErrorsAsync(string compiler, Unix unix)
    {
        string[] headers =
        [
            "errno",
            "fcntl",
            "poll",
            "pwd",
            "signal",
            "spawn",
            "stddef",
            "time",
            "unistd",
            "sys/resource",
            "sys/wait",
        ];
        var call =
            $"{compiler} -w -c -o /dev/null -D_GNU_SOURCE -DCLOSE_THE_REST={(unix.HasProcFileSystem ? "0" : "POSIX_SPAWN_CLOEXEC_DEFAULT")} -x c -";
        var start = new ProcessStartInfo("sh", ["-c", call])
        {
            RedirectStandardInput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        using var process = Process.Start(start)!;
        await process.StandardInput.WriteAsync(
            string.Concat(
                headers
                    .Select(header => $"#include <{header}.h>\n")
                    .Concat(GetStaticAssertions(unix).Select(claim => $"_Static_assert({claim}, \"{claim}\");\n"))
            )
        );
        process.StandardInput.Close();
        return await process.StandardError.ReadToEndAsync();
    }
}
