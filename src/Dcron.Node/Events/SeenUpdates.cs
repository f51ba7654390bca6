using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Core.Jobs;
using Dcron.Core.Updates;

namespace Dcron.Node.Events;

/// <summary>Picks the updates for one watcher who is limited to labels: those about their jobs, and those about none.</summary>
internal sealed class SeenUpdates(IDcronClient client, IJobProjection jobs, TimeProvider clock)
{
    // An update comes sooner than the picture that has its change.
    private static readonly TimeSpan PictureWithin = TimeSpan.FromSeconds(5);

    private readonly Dictionary<JobId, (bool Seen, long At)> changed = [];

    public async Task<IReadOnlyList<NumberedUpdate>> PickAsync(IReadOnlyList<NumberedUpdate> updates, CancellationToken cancel)
    {
        foreach (var (job, (_, at)) in changed)
            if (clock.GetElapsedTime(at) > PictureWithin) changed.Remove(job);
        var names = updates.Select(one => one.Update).OfType<Update.JobChanged>().Select(change => change.Job).Distinct().ToList();
        foreach (var (job, seen) in names.Zip(await Task.WhenAll(names.Select(job => AskAsync(job, cancel))))) changed[job] = (seen, clock.GetTimestamp());

        var picture = jobs.Current;
        return [.. updates.Where(one => UpdateJson.JobOf(one.Update) is not { } job || Sees(job))];

        bool Sees(JobId job) => changed.TryGetValue(job, out var lately) ? lately.Seen : picture.Find(job) is not null;
    }

    private async Task<bool> AskAsync(JobId job, CancellationToken cancel)
    {
        try
        {
            return await client.FindJobAsync(job, cancel) is not null
                || clock.GetUtcNow() - (await client.FindDeletedAsync(job, cancel))?.At < PictureWithin;
        }
        catch (SchedulerUnavailableException)
        {
            return jobs.Current.Find(job) is not null;
        }
    }
}
