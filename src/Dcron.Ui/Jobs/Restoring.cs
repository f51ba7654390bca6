using Dcron.Actors.Client;
using Dcron.Application.Jobs;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Ui.Jobs;

/// <summary>Brings deleted jobs back, and says why one stays gone.</summary>
internal static class Restoring
{
    public static ManyCommands Of(IEnumerable<JobId> jobs, IDcronClient client) =>
        new([.. jobs.Select(job => new ManyCommands.One(job, cancel => SendAsync(job, client, cancel)))]);

    public static async Task<JobReply> SendAsync(JobId job, IDcronClient client, CancellationToken cancel) => await JobRestore.SendAsync(job, client, cancel) switch
    {
        JobReply.NotFound => new JobReply.Refused("it is not kept any more"),
        JobReply.Changed => new JobReply.Refused("there is another job of this name by now"),
        var reply => reply,
    };
}
