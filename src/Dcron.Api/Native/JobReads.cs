using System.Globalization;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Core.Jobs;

namespace Dcron.Api.Native;

/// <summary>How jobs are read: also while a scheduler takes over, and when there is none.</summary>
internal static class JobReads
{
    /// <summary>Since how many seconds nobody has told this node of changes; not there while somebody does.</summary>
    public const string StaleSeconds = "X-Dcron-Stale-Seconds";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <exception cref="SchedulerUnavailableException">This node has not heard of any job since it started.</exception>
    public static async Task<JobReadModel> AllAsync(HttpContext http, IJobProjection projection, TimeProvider clock)
    {
        var picture = await projection.FreshAsync(http.RequestAborted);
        if (picture.StaleSince is { } since) Say(http, clock.GetUtcNow() - since);
        return picture;
    }

    /// <summary>
    /// One job, from the scheduler: whoever is about to change it has to know it as it is, by whichever node it was changed last. Where the
    /// scheduler does not answer at once, as this node knows it; that there is no such job only the scheduler can say.
    /// </summary>
    /// <exception cref="SchedulerUnavailableException">This node does not know the job, and no scheduler answers.</exception>
    public static async Task<(JobView? Job, bool Exact)> OneAsync(HttpContext http, JobId job, IDcronClient client, IJobProjection projection, TimeProvider clock)
    {
        var asked = client.FindJobAsync(job, http.RequestAborted);
        try
        {
            return (await asked.WaitAsync(Patience, clock, http.RequestAborted), true);
        }
        catch (Exception e) when (e is TimeoutException or SchedulerUnavailableException)
        {
            var picture = projection.Current;
            if (picture.Find(job) is not { } known) return (await asked, true);
            Say(http, picture.StaleSince is { } since ? clock.GetUtcNow() - since : Patience);
            return (known, false);
        }
    }

    private static void Say(HttpContext http, TimeSpan stale) =>
        http.Response.Headers[StaleSeconds] = Math.Ceiling(stale.TotalSeconds).ToString(CultureInfo.InvariantCulture);
}
