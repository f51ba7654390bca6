namespace Dcron.Chaos.Takeover;

/// <summary>The type of fault that a failover round injects.</summary>
internal enum StrikeKind
{
    /// <summary>kill -9 of the active scheduler.</summary>
    Kill,

    /// <summary>kill -9 of an executor node that is not the active scheduler.</summary>
    KillOther,

    /// <summary>kill -9 of the active scheduler and a standby at the same time.</summary>
    KillTwo,

    /// <summary>kill -9 of all scheduler nodes. The first to restart forms the cluster again.</summary>
    KillAll,

    /// <summary>SIGSTOP of the active scheduler.</summary>
    Stop,

    /// <summary>Network isolation of the active scheduler, in both directions.</summary>
    Cut,

    /// <summary>SIGTERM of the active scheduler.</summary>
    Terminate,
}

/// <summary>A fault whose effect on failover is measured.</summary>
/// <param name="Hold">How long the fault lasts or, if it ends the process, how long the process stays down.</param>
internal sealed record Strike(string Name, StrikeKind Kind, TimeSpan Hold)
{
    // An ended process restarts well within dcron.scheduler.doubt-grace (15 s), even on a slow machine.
    public static readonly IReadOnlyList<Strike> All =
    [
        Of("kill", StrikeKind.Kill, 5),
        Of("kill-other", StrikeKind.KillOther, 5),
        Of("kill-two", StrikeKind.KillTwo, 5),
        Of("kill-all", StrikeKind.KillAll, 1),
        Of("term", StrikeKind.Terminate, 5),
        Of("cut", StrikeKind.Cut, 20),
        Of("stop 1 s", StrikeKind.Stop, 1),
        Of("stop 5 s", StrikeKind.Stop, 5),
        Of("stop 25 s", StrikeKind.Stop, 25),
    ];

    /// <summary>The valid values of the <c>--fault</c> option.</summary>
    public static IReadOnlyList<string> Words => [.. All.Select(s => s.Word).Distinct()];

    public string Word => Name.Split(' ')[0];

    /// <summary>Whether the process is certainly dead after the fault, so that every due time can run.</summary>
    public bool IsEnd => Kind is StrikeKind.Terminate or StrikeKind.KillTwo or StrikeKind.KillAll || IsKill;

    /// <summary>Whether the fault kills exactly one node. Time limits apply only to these faults.</summary>
    public bool IsKill => Kind is StrikeKind.Kill or StrikeKind.KillOther;

    public override string ToString() => Name;

    private static Strike Of(string name, StrikeKind kind, int seconds) => new(name, kind, TimeSpan.FromSeconds(seconds));
}
