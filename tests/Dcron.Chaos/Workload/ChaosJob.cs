using System.Globalization;

namespace Dcron.Chaos.Workload;

/// <summary>The exit behavior of a job's command.</summary>
internal enum ExitBehavior
{
    Succeeds,
    Fails,

    /// <summary>The first attempt fails, later ones succeed.</summary>
    FailsFirst,

    /// <summary>About half of the attempts fail.</summary>
    FailsOften,
}

/// <summary>One job of the workload. Its policies are fixed for the whole run, and edits change only its schedule, work
/// and description.</summary>
internal sealed record ChaosJob
{
    /// <summary>The label by which jobs are paused together.</summary>
    public const string TeamLabel = "team";

    public required string Name { get; init; }

    /// <summary>Null for a manual or dependent job.</summary>
    public PeriodicSchedule? Schedule { get; init; }

    public After? After { get; init; }

    /// <summary>Whether the job is upstream of another job. Such a job is never deleted or rescheduled, so that all
    /// upstream jobs of a dependent job have the same due times.</summary>
    public bool HasDependents { get; init; }

    public string Team { get; init; } = "";

    /// <summary>The number of nodes to run on, or null for all nodes.</summary>
    public int? Nodes { get; init; } = 1;

    /// <summary>Whether the overlap and misfire policies apply to each node separately.</summary>
    public bool HasIndependentNodes { get; init; }

    public string? Zone { get; init; }

    /// <summary>The only node that the job may run on.</summary>
    public string? Host { get; init; }

    public string Placement { get; init; } = "random";

    /// <summary>How long the job waits for a node, or null for Dcron's default.</summary>
    public TimeSpan? WaitForNode { get; init; }

    /// <summary>allow, skip, queue or replace.</summary>
    public string Overlap { get; init; } = "allow";

    /// <summary>True for at-least-once execution, which reruns a lost attempt. False for at-most-once.</summary>
    public bool RerunsWhenLost { get; init; }

    public string Misfire { get; init; } = "latest";

    public int Attempts { get; init; } = 1;

    /// <summary>Whether retries go to another node, after a jittered delay.</summary>
    public bool RetriesElsewhere { get; init; }

    public TimeSpan? Timeout { get; init; }

    public Exclusion? Exclusion { get; init; }

    public TimeSpan Jitter { get; init; }

    /// <summary>The concurrency limit, or null if there is none.</summary>
    public Pool? Pool { get; init; }

    public int Priority { get; init; }

    public TimeSpan WorkDuration { get; init; }

    public ExitBehavior ExitBehavior { get; init; }

    /// <summary>Incremented by each edit that changes what is launched. The command writes it to the ledger.</summary>
    public int Edition { get; init; } = 1;

    public string Description { get; init; } = "";

    public bool ForbidsOverlap => Overlap != "allow";

    /// <summary>Builds the job document for the API.</summary>
    /// <param name="ledger">The ledger directory, which has one file per node.</param>
    public object ToDocument(string ledger) =>
        new
        {
            description = Description,
            labels = BuildLabels(),
            schedule = After is null ? Schedule?.CronExpression ?? "@manually" : null,
            after = After?.Document,
            work = new
            {
                kind = "shell",
                command = BuildScript(),
                environment = new Dictionary<string, string>
                {
                    ["CHAOS_LEDGER"] = ledger,
                    ["CHAOS_EDITION"] = Edition.ToString(CultureInfo.InvariantCulture),
                },
            },
            target = new
            {
                tags = BuildTags(),
                nodes = Nodes is { } count ? (object)count : "all",
                place = Placement,
                independent = HasIndependentNodes ? true : (bool?)null,
                wait = WaitForNode is { } wait ? FormatSeconds(wait) : null,
            },
            overlap = Overlap,
            misfire = new { policy = Misfire, window = "10m" },
            retry = new
            {
                attempts = Attempts,
                delay = "1s",
                backoff = 2,
                otherNode = RetriesElsewhere,
                jitter = RetriesElsewhere ? 0.5 : 0,
            },
            timeout = Timeout is { } limit ? FormatSeconds(limit) : null,
            killGrace = "2s",
            onLost = RerunsWhenLost ? "rerun" : "mark",
            calendars = Exclusion is { Blackout: false } named ? new[] { named.Calendar } : null,
            jitter = Jitter > TimeSpan.Zero ? FormatSeconds(Jitter) : null,
            priority = Priority,
            history = new { keep = 1_000_000, maxAge = "none" },
        };

    /// <summary>The expected exit code of a command that runs to completion.</summary>
    public int GetExpectedExitCode(LedgerLine start) =>
        ExitBehavior switch
        {
            ExitBehavior.Fails => 3,
            ExitBehavior.FailsFirst when start.Attempt == 1 => 3,
            ExitBehavior.FailsOften when start.ProcessId / 8 % 2 == 1 => 3,
            _ => 0,
        };

    /// <summary>The two lines that a command prints, just before it writes its start and its end to the
    /// ledger.</summary>
    public static (string First, string Last) GetExpectedOutput(LedgerLine start) =>
        ($"start {start.Execution} {start.ProcessId}\n", $"end {start.ProcessId}\n");

    private static string FormatSeconds(TimeSpan time) => $"{time.TotalSeconds:0}s";

    private Dictionary<string, string> BuildLabels()
    {
        var labels = new Dictionary<string, string> { [TeamLabel] = Team };
        if (Pool is not null)
            labels[Pool.Label] = Pool.Name;
        if (Exclusion is { Blackout: true } blackout)
            labels[Exclusion.Label] = blackout.Calendar;
        return labels;
    }

    private Dictionary<string, string> BuildTags()
    {
        var tags = new Dictionary<string, string>();
        if (Zone is not null)
            tags["zone"] = Zone;
        if (Host is not null)
            tags["host"] = Host;
        return tags;
    }

    // The script runs dozens of times per second, so it starts no process except sleep. Field 22 of stat is the process
    // creation time in centiseconds since boot, which is unaffected by any delay in writing the line.
    private string BuildScript()
    {
        const string Line =
            "echo \"$DCRON_EXECUTION_ID $DCRON_NODE $DCRON_ATTEMPT $CHAOS_EDITION $$ {0} $born $now\" >>\"$CHAOS_LEDGER/$DCRON_NODE\"";
        string[] lines =
        [
            "read a b c d e f g h i j k l m n o p q r s t u born rest </proc/$$/stat",
            // The ledger must be complete even if the output pipe is closed.
            "trap '' PIPE",
            "echo start $DCRON_EXECUTION_ID $$",
            "read now rest </proc/uptime",
            string.Format(CultureInfo.InvariantCulture, Line, "start"),
            WorkDuration > TimeSpan.Zero
                ? string.Create(CultureInfo.InvariantCulture, $"sleep {WorkDuration.TotalSeconds}")
                : ":",
            "echo end $$",
            "read now rest </proc/uptime",
            string.Format(CultureInfo.InvariantCulture, Line, "end"),
            ExitBehavior switch
            {
                ExitBehavior.Fails => "exit 3",
                ExitBehavior.FailsFirst => "[ \"$DCRON_ATTEMPT\" -gt 1 ] || exit 3",
                ExitBehavior.FailsOften => "[ $(($$ / 8 % 2)) -eq 0 ] || exit 3",
                _ => "exit 0",
            },
        ];
        return string.Join('\n', lines);
    }
}

/// <summary>A concurrency limit shared by the jobs with a label.</summary>
internal sealed record Pool(string Name, int Max)
{
    public const string Label = "pool";

    /// <summary>A limit that is too low for its jobs, so that they queue.</summary>
    public static readonly Pool Narrow = new("narrow", 3);

    /// <summary>The Dcron setting that defines this limit.</summary>
    public string Configuration => $"dcron.limits.labels {{ \"{Label}={Name}\" = {Max} }}\n";
}
