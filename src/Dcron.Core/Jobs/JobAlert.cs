namespace Dcron.Core.Jobs;

/// <summary>A firing alert as a job's view carries it.</summary>
/// <param name="Kind">Its name in the API, such as <c>too-long</c>.</param>
public sealed record JobAlert(string Kind, DateTimeOffset At, string Cause);
