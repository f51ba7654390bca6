namespace Dcron.Actors.Projection;

/// <summary>A job's executions that its view does not include.</summary>
/// <param name="NotYetInHistory">Finished executions whose history record may still be incomplete.</param>
public sealed record LeftoverExecutions(
    ImmutableArray<ExecutionView> RunningAfterDeletion,
    ImmutableArray<ExecutionId> NotYetInHistory
)
{
    public static readonly LeftoverExecutions None = new([], []);
}
