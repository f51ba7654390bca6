using System.Collections.Immutable;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Operation;

internal enum CallKind
{
    Put,
    Pause,
    Resume,
    Delete,
    Run,
    Backfill,

    /// <summary>Kills an execution.</summary>
    Kill,

    /// <summary>Pauses all jobs, or the jobs of one team.</summary>
    PauseMany,
    ResumeMany,
}

/// <summary>One client request and its result.</summary>
/// <param name="Job">Empty if the request applies to a group of jobs.</param>
/// <param name="Acknowledged">False if the request was rejected or got no response. It may or may not have taken
/// effect.</param>
internal sealed record ClientCall(
    CallKind Kind,
    string Job,
    DateTimeOffset Sent,
    DateTimeOffset Done,
    bool Acknowledged
)
{
    /// <summary>The definition sent by a Put. Null for other requests.</summary>
    public ChaosJob? Definition { get; init; }

    /// <summary>The team of a group pause, or null for all jobs.</summary>
    public string? Team { get; init; }

    /// <summary>Nodes that the response listed as unreached or, for a kill, as having an attempt to stop.</summary>
    public ImmutableArray<string> Unreached { get; init; } = [];

    /// <summary>The execution that a run request created, or that a kill targets.</summary>
    public string? Execution { get; init; }

    /// <summary>The idempotency key of a run request.</summary>
    public string? Key { get; init; }

    /// <summary>Whether a run request overrides the job's overlap policy.</summary>
    public bool Forced { get; init; }

    /// <summary>The request was rejected with 409 Conflict, so it had no effect.</summary>
    public bool Refused { get; init; }

    public string Response { get; init; } = "";

    /// <summary>Whether the request may change a job's definition or pause state.</summary>
    public bool ChangesJobState =>
        Kind
            is CallKind.Put
                or CallKind.Pause
                or CallKind.Resume
                or CallKind.Delete
                or CallKind.PauseMany
                or CallKind.ResumeMany
        && !Refused;

    public bool AppliesTo(ChaosJob job) => Job.Length > 0 ? Job == job.Name : Team is null || Team == job.Team;

    public override string ToString()
    {
        var definition = Definition is null
            ? ""
            : $" edition {Definition.Edition} '{Definition.Schedule?.CronExpression ?? "@manually"}'";
        var force = Forced ? " by force" : "";
        var key = Key is null ? "" : $" with key {Key}";
        var failure = Refused ? "refused" : "NOT acknowledged";
        var status = Acknowledged ? "acknowledged" : failure;
        var nodesLabel = Kind == CallKind.Kill ? "to stop it" : "unreached";
        var nodes = Unreached.IsEmpty ? "" : $", {nodesLabel} {string.Join(' ', Unreached)}";
        var detail = Acknowledged ? Execution : Response;
        return $"{Sent:HH:mm:ss.fff}-{Done:HH:mm:ss.fff} {Kind.ToString().ToLowerInvariant()} {TargetDescription}{definition}{force}{key} {status}{nodes} {detail}";
    }

    private string TargetDescription =>
        Job.Length > 0 ? Job
        : Team is null ? "all jobs"
        : $"all of {Team}";
}
