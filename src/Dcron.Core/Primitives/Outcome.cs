namespace Dcron.Core.Primitives;

/// <summary>How an attempt or an execution ended. The numbers are a wire and storage contract: append only.</summary>
public enum Outcome
{
    Succeeded = 1,
    Failed = 2,
    TimedOut = 3,

    /// <summary>Stopped or never started because of a user's action or an edit.</summary>
    Cancelled = 4,

    /// <summary>Its node left before a result was acknowledged: it may or may not have run.</summary>
    Lost = 5,

    /// <summary>Never started, for the reason recorded.</summary>
    Skipped = 6,
}

/// <summary>Why an execution exists. The numbers are a wire and storage contract: append only.</summary>
public enum Trigger
{
    Schedule = 1,

    /// <summary>Scheduled, but started after the misfire threshold, as the job's misfire policy allows.</summary>
    CatchUp = 2,

    /// <summary>An immediate run requested by a user or a program.</summary>
    Manual = 3,

    /// <summary>An upstream job has ended.</summary>
    After = 4,

    /// <summary>A run of a past due time, requested by a user or a program.</summary>
    Backfill = 5,
}
