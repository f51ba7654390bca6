namespace Dcron.Actors.Protocol;

/// <summary>A recently ended execution, as stored in a partition's snapshot.</summary>
public sealed record EndedExecution(OpenExecution Execution, DateTimeOffset EndedAt);
