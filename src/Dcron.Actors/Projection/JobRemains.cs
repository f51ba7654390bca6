using System.Collections.Immutable;
using Dcron.Core.Executions;

namespace Dcron.Actors.Projection;

/// <summary>What there is of a job besides its view.</summary>
/// <param name="Left">What still runs of it though it is deleted.</param>
/// <param name="Unrecorded">Executions that are over, and of which the history may yet have only a part.</param>
public sealed record JobRemains(ImmutableArray<ExecutionView> Left, ImmutableArray<ExecutionId> Unrecorded)
{
    public static readonly JobRemains None = new([], []);
}
