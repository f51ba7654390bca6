namespace Dcron.Core.Jobs;

/// <summary>A firing alert in a job's view.</summary>
/// <param name="Kind">Its name in the API, such as <c>too-long</c>.</param>
public sealed record JobAlert(string Kind, DateTimeOffset At, string Cause)
{
    /// <summary>For an alert about a missed due time, the reason why it did not run.</summary>
    public MissReason Reason { get; init; }
}
