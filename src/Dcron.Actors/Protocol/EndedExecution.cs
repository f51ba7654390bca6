namespace Dcron.Actors.Protocol;

/// <summary>Part of a partition's snapshot: an execution that ended shortly before.</summary>
public sealed record EndedExecution(OpenExecution Execution, DateTimeOffset At);
