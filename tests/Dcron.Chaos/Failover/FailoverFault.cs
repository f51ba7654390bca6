namespace Dcron.Chaos.Failover;

/// <summary>The type of fault that a failover round injects.</summary>
internal enum FailoverFaultKind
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
internal sealed record FailoverFault(string Name, FailoverFaultKind Kind, TimeSpan Hold)
{
    // The hold times are chosen so that an ended process restarts well within dcron.scheduler.doubt-grace (15 s), even
    // on a slow machine.
    public static readonly IReadOnlyList<FailoverFault> All =
    [
        Create("kill", FailoverFaultKind.Kill, 5),
        Create("kill-other", FailoverFaultKind.KillOther, 5),
        Create("kill-two", FailoverFaultKind.KillTwo, 5),
        Create("kill-all", FailoverFaultKind.KillAll, 1),
        Create("term", FailoverFaultKind.Terminate, 5),
        Create("cut", FailoverFaultKind.Cut, 20),
        Create("stop 1 s", FailoverFaultKind.Stop, 1),
        Create("stop 5 s", FailoverFaultKind.Stop, 5),
        Create("stop 25 s", FailoverFaultKind.Stop, 25),
    ];

    /// <summary>The valid values of the <c>--fault</c> option.</summary>
    public static IReadOnlyList<string> OptionValues => [.. All.Select(s => s.OptionValue).Distinct()];

    public string OptionValue => Name.Split(' ')[0];

    /// <summary>Whether the process is certainly dead after the fault, so that every due time can run.</summary>
    public bool EndsProcess =>
        Kind is FailoverFaultKind.Terminate or FailoverFaultKind.KillTwo or FailoverFaultKind.KillAll || IsSingleKill;

    /// <summary>Whether the fault kills exactly one node. Time limits apply only to these faults.</summary>
    public bool IsSingleKill => Kind is FailoverFaultKind.Kill or FailoverFaultKind.KillOther;

    public override string ToString() => Name;

    private static FailoverFault Create(string name, FailoverFaultKind kind, int seconds) =>
        new(name, kind, TimeSpan.FromSeconds(seconds));
}
