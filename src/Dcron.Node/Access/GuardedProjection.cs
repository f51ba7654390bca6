using Dcron.Actors.Projection;
using Dcron.Core.Access;

namespace Dcron.Node.Access;

/// <summary>The picture of those jobs that the caller of a visit may see.</summary>
internal sealed class GuardedProjection(Visit visit, Sights sights) : IJobProjection
{
    public JobPicture Current => Seen.Current;

    private IJobProjection Seen => sights.Of(visit.Demand(Right.See)).Jobs;

    public async Task<JobPicture> NextAsync(JobPicture seen, CancellationToken cancel) => await Seen.NextAsync(seen, cancel);

    public async Task<JobPicture> FreshAsync(CancellationToken cancel) => await Seen.FreshAsync(cancel);
}
