using System.Text.Json;
using Dcron.Actors.Client;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Application.Jobs;

/// <summary>How a deleted job is brought back, with its pause and its revisions: the same for API and pages.</summary>
public static class JobRestore
{
    /// <returns><see cref="JobReply.NotFound"/>: it is not kept any more. <see cref="JobReply.Changed"/>: there is another job of its name by now.</returns>
    public static async Task<JobReply> SendAsync(JobId job, IDcronClient client, CancellationToken cancel)
    {
        if (await client.FindDeletedAsync(job, cancel) is not { } deleted) return new JobReply.NotFound(job);
        using var document = JsonDocument.Parse(deleted.Definitions[0].Document.AsMemory());
        return JobDocument.TryRead(document.RootElement, job, out var definition, out var problems)
            ? await client.SendAsync(new JobCommand.Put(definition) { Expected = JobVersion.Absent, Paused = deleted.Pause, Restores = deleted }, cancel)
            : new JobReply.Refused(string.Join("; ", problems));
    }
}
