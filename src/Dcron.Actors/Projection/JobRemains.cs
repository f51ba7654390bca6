namespace Dcron.Actors.Projection;

/// <summary>A job's executions that its view does not include.</summary>
/// <param name="Unrecorded">Finished executions whose history record may still be incomplete.</param>
public sealed record JobRemains(ImmutableArray<ExecutionView> Left, ImmutableArray<ExecutionId> Unrecorded)
{
    public static readonly JobRemains None = new([], []);
}
