namespace Dcron.Core.Jobs;

/// <summary>A firing alert as a job's view carries it.</summary>
/// <param name="Kind">Its name in the API, such as <c>too-long</c>.</param>
public sealed record JobAlert(string Kind, DateTimeOffset At, string Cause)
{
    /// <summary>Why a due time did not run, for an alert about that.</summary>
    public MissReason Reason { get; init; }
}
