using System.Globalization;
using Dcron.Runners.Platform;

namespace Dcron.SystemTests.Adoption;

/// <summary>Files that let a test control and observe commands from outside Dcron. A waiting command exits when the
/// directory is deleted.</summary>
internal sealed class Gates(string folder)
{
    public string Folder => folder;

    /// <summary>Shell code that records a start with the PIDs of the command and its parent, the shim.</summary>
    public string RecordStartScript(string job) => $"echo $$ $PPID >> '{PathOf(job + ".starts")}'";

    /// <summary>Shell code that waits until the gate is opened.</summary>
    public string WaitScript(string gate) =>
        $"until [ -e '{PathOf(gate)}' ]; do [ -d '{folder}' ] || exit 99; sleep 0.2; done";

    /// <summary>Shell code that opens a gate.</summary>
    public string OpenScript(string gate) => $": > '{PathOf(gate)}'";

    /// <summary>A command that prints before and after waiting at a gate. The gate defaults to the job's
    /// name.</summary>
    public string Command(string job, int exitCode = 0, string? gate = null) =>
        $"echo before; {RecordStartScript(job)}; {WaitScript(gate ?? job)}; echo after; exit {exitCode}";

    /// <summary>A command that only SIGKILL ends.</summary>
    public string IgnoringSigterm(string job) => $"trap '' TERM; {Command(job)}";

    /// <summary>A command that exits at once but leaves a daemon, which waits at the gate, prints, and then opens
    /// <c>JOB.wrote</c>.</summary>
    public string LeavingDaemon(string job) =>
        $"({WaitScript(job)}; echo late && {OpenScript(job + ".wrote")}) & {RecordStartScript(job)}";

    public void Open(string gate) => File.WriteAllText(PathOf(gate), "");

    public bool IsOpen(string gate) => File.Exists(PathOf(gate));

    public int CountStarts(string job) => ReadStartLines(job).Length;

    /// <summary>The PID of the job's first start.</summary>
    public int Pid(string job) => ReadPidField(job, 0);

    public int ShimPid(string job) => ReadPidField(job, 1);

    public bool IsRunning(string job) => IsAlive(Pid(job));

    public static bool IsAlive(int pid) => ProcessIdentity.Find(pid) is not null;

    public static void Signal(int pid, int signal) => Assert.Equal(0, LibC.kill(pid, signal));

    public static Task UntilGoneAsync(int pid) => Until.TrueAsync($"process {pid} has ended", () => !IsAlive(pid));

    public Task UntilOpenAsync(string gate) => Until.TrueAsync($"{gate} is open", () => IsOpen(gate));

    public Task UntilBegunAsync(params string[] jobs) =>
        Until.TrueAsync($"{string.Join(", ", jobs)} began", () => jobs.All(job => CountStarts(job) > 0));

    public Task UntilEndedAsync(params string[] jobs) =>
        Until.TrueAsync($"{string.Join(", ", jobs)} ended", () => !jobs.Any(IsRunning));

    public string PathOf(string name) => Path.Combine(folder, name);

    private string[] ReadStartLines(string job) =>
        IsOpen(job + ".starts") ? File.ReadAllLines(PathOf(job + ".starts")) : [];

    private int ReadPidField(string job, int field) =>
        int.Parse(ReadStartLines(job)[0].Split(' ')[field], CultureInfo.InvariantCulture);
}
