using System.Security.Cryptography;

namespace Dcron.Chaos.Workload;

/// <summary>Valid jobs that overload a node, and the healthy job that runs alongside them. They are not in the job mix,
/// and write no ledger.</summary>
internal static class HostileJobs
{
    /// <summary>The name of the healthy job.</summary>
    public const string Canary = "canary";

    private const string EverySecond = "* * * * * *";

    /// <summary>Appends a byte to a file at each start.</summary>
    public static object Healthy(string node, string starts) =>
        CreateShellJob(node, EverySecond, "allow", "echo >>\"$CHAOS_STARTS\"", starts);

    /// <summary>Waits for a lock on a file. Each due time adds an attempt.</summary>
    public static object Hung(string node, string starts, string gate) =>
        CreateShellJob(node, EverySecond, "allow", HangCommand, starts, gate);

    /// <summary>Like <see cref="Hung"/>, but holds at most one slot, so the slot reserve does not restrict
    /// it.</summary>
    public static object HungOnce(string node, string starts, string gate) =>
        CreateShellJob(node, "*/10 * * * * *", "skip", HangCommand, starts, gate);

    /// <summary>Writes more output than an attempt may keep, as random data that compresses poorly.</summary>
    public static object Noisy(string node) =>
        CreateShellJob(node, EverySecond, "allow", "head -c 300000 /dev/urandom | base64");

    /// <summary>A job with 640 KB of labels, which are sent with each attempt. The attempts of eight such jobs exceed
    /// the maximum network frame size.</summary>
    public static object Huge(string node) =>
        new
        {
            schedule = "*/10 * * * * *",
            labels = Enumerable
                .Range(0, 40)
                .ToDictionary(i => $"l{i}", _ => RandomNumberGenerator.GetHexString(16_000)),
            work = new { kind = "noop" },
            target = CreateTarget(node),
        };

    private const string HangCommand = "echo >>\"$CHAOS_STARTS\"; exec flock --shared \"$CHAOS_GATE\" true";

    private static object CreateShellJob(
        string node,
        string schedule,
        string overlap,
        string command,
        string starts = "-",
        string gate = "-"
    ) =>
        new
        {
            schedule,
            overlap,
            work = new
            {
                kind = "shell",
                command,
                environment = new Dictionary<string, string> { ["CHAOS_STARTS"] = starts, ["CHAOS_GATE"] = gate },
            },
            target = CreateTarget(node),
            history = new { keep = 20 },
        };

    private static object CreateTarget(string node) =>
        new { tags = new Dictionary<string, string> { ["host"] = node } };
}
