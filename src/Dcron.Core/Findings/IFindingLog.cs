namespace Dcron.Core.Findings;

/// <summary>Remembers one subject's findings, because a failure stays a problem after its result is gone.</summary>
internal interface IFindingLog
{
    /// <summary>Records the finding, unless one of its alert kind is open.</summary>
    void Open(Finding finding);

    /// <summary>Replaces the cause of the open finding of that alert kind, if there is one.</summary>
    void Update(Finding latest);

    void End(Func<IOpenFinding, bool> isOver, DateTimeOffset at, ExecutionId? execution = null);

    /// <summary>Ends findings whose condition is no longer checked.</summary>
    void Withdraw(Func<IOpenFinding, bool> isObsolete, string why);

    /// <summary>Makes an ongoing problem end with the next success instead.</summary>
    void AwaitSuccess(Func<IOpenFinding, bool> isOver);

    /// <summary>Records that the results up to this time need no finding.</summary>
    void MarkSeen(DateTimeOffset at);

    bool IsOpen(AlertKind kind);

    /// <summary>Applies a result. If that changes the log, later evaluations skip results up to this time.</summary>
    void ApplyResult(DateTimeOffset at, Action apply);
}

internal interface IOpenFinding
{
    AlertKind Kind { get; }
    MissReason Reason { get; }
    DateTimeOffset At { get; }
    DateTimeOffset? ClearedAt { get; }
    string Cause { get; }
    string Execution { get; }
    bool IsOngoing { get; }
    bool IsFromEarlierRelease { get; }
}
