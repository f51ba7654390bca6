namespace Dcron.Core.Executions;

/// <summary>The result of deleting output.</summary>
/// <param name="ExecutionCount">The number of executions that had output.</param>
/// <param name="StillRunningExecutions">Executions that will still record output. Repeat the request when they have ended.</param>
public sealed record OutputDeletionResult(int ExecutionCount, ImmutableArray<ExecutionId> StillRunningExecutions);
