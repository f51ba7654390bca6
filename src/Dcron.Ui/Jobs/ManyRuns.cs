using System.Security.Cryptography;
using Dcron.Actors.Client;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Ui.Jobs;

/// <summary>A run by hand of each of many jobs. It is no change: nothing takes it back.</summary>
internal static class ManyRuns
{
    public static ManyCommands Of(IEnumerable<JobId> jobs, string by, IDcronClient client)
    {
        // One suffix for the whole order: a command that is sent again is the same run.
        var suffix = "m" + RandomNumberGenerator.GetHexString(8, lowercase: true);
        return new([.. jobs.Select(job => new ManyCommands.One(job, cancel => client.SendAsync(new JobCommand.Run(job, suffix) { By = by }, cancel)))]);
    }
}
