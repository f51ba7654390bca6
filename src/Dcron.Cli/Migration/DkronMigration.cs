using System.Collections.Concurrent;
using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Migration;

/// <summary>Copies jobs from Dkron to Dcron. The server validates all of them before the first is copied.</summary>
internal sealed class DkronMigration(Session session, IReadOnlyList<DkronJobRecord> jobs)
{
    private readonly ConcurrentDictionary<string, PlainAnswer> responsesByJobName = new();

    public IReadOnlyList<DkronJobRecord> Jobs => jobs;

    public int CopiedCount { get; private set; }

    /// <summary>The server's latest response for a job. Null if the job has not been sent.</summary>
    public PlainAnswer? FindResponse(DkronJobRecord job) => responsesByJobName.GetValueOrDefault(job.Name);

    public Task ValidateOnServerAsync(CancellationToken cancel) => PostJobsAsync(jobs, "v1/jobs?dryrun", cancel);

    /// <summary>Copies the jobs that passed validation, parents before their children.</summary>
    public async Task CopyJobsAsync(CancellationToken cancel)
    {
        var left = jobs.Where(IsAcceptedByServer).ToList();
        while (left.Count > 0)
        {
            var names = left.Select(job => job.Name).ToHashSet();
            var ready = left.Where(job => !names.Contains(job.ParentJobName)).ToList();
            // In a dependency cycle no job is ready. Send them all, and let the server report the missing parents.
            if (ready.Count == 0)
                ready = left;
            await PostJobsAsync(ready, "v1/jobs", cancel);
            CopiedCount += ready.Count(IsAcceptedByServer);
            left = left.Except(ready).ToList();
        }
    }

    /// <exception cref="Failure">Some jobs were rejected. The failure lists each with its reason.</exception>
    public void ThrowIfRefused(string consequence)
    {
        var refused = jobs.Where(job => !IsAcceptedByServer(job)).ToList();
        if (refused.Count == 0)
            return;
        throw Failure.CreateRefused(
            $"{refused.Count} of {jobs.Count} jobs cannot be copied. {consequence}",
            [.. refused.Select(job => $"{job.Name}: {FormatRejection(FindResponse(job))}")]
        );
    }

    public bool IsAcceptedByServer(DkronJobRecord job) => FindResponse(job) is { IsSuccess: true };

    private static string FormatRejection(PlainAnswer? answer) =>
        answer is { Text.Length: > 0 }
            ? answer.Text.ReplaceLineEndings(" ")
            : $"refused without a reason (status {answer?.Status})";

    private async Task PostJobsAsync(IReadOnlyList<DkronJobRecord> batch, string path, CancellationToken cancel)
    {
        var many = new ParallelOptions
        {
            MaxDegreeOfParallelism = ApiConnection.Parallelism,
            CancellationToken = cancel,
        };
        await Parallel.ForEachAsync(batch, many, async (job, stop) =>
        {
            var answer = await session.Api.Connection.PostPlainAsync(path, job.Json, stop);
            responsesByJobName.AddOrUpdate(job.Name, answer, (_, before) =>
                answer with
                {
                    Notes = [.. before.Notes.Union(answer.Notes)],
                }
            );
        });
    }
}
