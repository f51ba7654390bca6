namespace Dcron.Core.Executions;

/// <summary>The result of deleting output.</summary>
/// <param name="Executions">The number of executions that had output.</param>
/// <param name="Running">Executions that will still record output. Repeat the request when they have ended.</param>
public sealed record DeletedOutput(int Executions, ImmutableArray<ExecutionId> Running);
