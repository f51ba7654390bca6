using Dcron.Application.Access;
using Dcron.Application.Changes;
using Dcron.Application.Dkron;
using Dcron.Application.Errors;
using Dcron.Contracts.Dkron;

namespace Dcron.Application.Migration;

/// <summary>Imports Dkron jobs from a running server or from a backup.</summary>
public sealed class DkronImporter(DkronJobService jobs, CallerContext access)
{
    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(30);

    /// <param name="Notes">How the job would behave differently in Dcron.</param>
    public sealed record JobPreview(DkronJob Job, string? RejectionReason, ImmutableArray<string> Notes);

    /// <summary>Dry-runs the import of all of a server's jobs, parents first.</summary>
    /// <exception cref="RefusalException">The caller may not make this node fetch a URL, or there is no Dkron server at
    /// it.</exception>
    public async Task<IReadOnlyList<JobPreview>> PreviewAsync(string address, CancellationToken cancel)
    {
        var server = DkronServer.At(address)
            ?? throw new DkronRefusal("Enter a valid server URL, such as http://old:8080");
        var change = new Change("dkron.read", $"dkron/{server.JobsUrl.Authority}", server.JobsUrl.AbsoluteUri);
        // Label-restricted callers may not do this, because the node itself sends the request and no executor's
        // allow-list applies to it.
        if (access.RequirePermission(Right.Edit, change) is { IsLimitedToLabels: true } caller)
            throw access.RecordDenial(
                change,
                $"'{caller.Name}' has the role {caller.RoleDescription} and cannot make this node fetch a URL. Use 'dcron migrate dkron'."
            );
        var found = await access.RunAuthorizedChangeAsync(
            Right.EditAll,
            change,
            () => FetchJobsAsync(server, cancel),
            cancel
        );
        var previews = new List<JobPreview>();
        foreach (var job in DkronOrder.SortParentsFirst(found))
            previews.Add(await PreviewJobAsync(job, cancel));
        return previews;
    }

    /// <summary>Imports sequentially, because a job is rejected until its parent exists.</summary>
    /// <param name="disabled">Imports the jobs paused, so that Dkron and Dcron do not both run them.</param>
    public ChangeRun ImportAll(IReadOnlyList<DkronJob> found, bool disabled)
    {
        var together = jobs.WithSingleChangeRecord();
        return ChangeRun.Start(found, job => job.Name, ImportAsync, maxInFlight: 1);

        async Task<JobReply> ImportAsync(DkronJob job)
        {
            var imported = job with { Disabled = job.Disabled || disabled };
            await together.SaveAsync(imported, dryRun: false, CancellationToken.None);
            return new JobReply.Accepted(JobChange.Created, 0, []);
        }
    }

    /// <summary>Nothing is saved unless every job is valid and every parent exists in the backup or in the
    /// cluster.</summary>
    /// <returns>The jobs in the order in which they were tried.</returns>
    /// <exception cref="DkronRefusal">A job is invalid.</exception>
    public async Task<List<(string Name, bool Saved)>> RestoreAsync(List<DkronJob> backup, CancellationToken cancel)
    {
        var names = backup.Select(job => job.Name).ToHashSet();
        // Do not validate jobs from watched crontabs here. They are rejected individually when saved, and must not
        // block the rest.
        foreach (var job in backup.Where(job => job.Metadata?.ContainsKey(DkronView.CrontabMetadataKey) != true))
        {
            await jobs.TranslateAsync(job, cancel);
            var hasOutsideParent = job.ParentJob.Length > 0 && !names.Contains(job.ParentJob);
            if (hasOutsideParent && await jobs.FindViewAsync(job.ParentJob, cancel) is null)
                throw new DkronRefusal($"the parent '{job.ParentJob}' of job '{job.Name}' does not exist");
        }

        var ordered = DkronOrder.SortParentsFirst(backup).ToList();
        var run = ImportAll(ordered, disabled: false);
        await run.WaitForCompletionAsync(cancel);
        return [.. ordered.Select((job, i) => (job.Name, run.HasStepSucceeded(i)))];
    }

    private async Task<JobPreview> PreviewJobAsync(DkronJob job, CancellationToken cancel)
    {
        try
        {
            return new JobPreview(job, null, (await jobs.SaveAsync(job, dryRun: true, cancel)).Notes);
        }
        catch (RefusalException refusal) when (!refusal.IsUnauthenticated)
        {
            return new JobPreview(job, refusal.Message, []);
        }
    }

    private static async Task<List<DkronJob>> FetchJobsAsync(DkronServer server, CancellationToken cancel)
    {
        try
        {
            return [.. (await server.ReadJobsAsync(FetchTimeout, cancel)).Select(DkronJobReader.Read)];
        }
        catch (Exception e) when (e is HttpRequestException or GoJsonException)
        {
            throw new DkronRefusal(
                e is GoJsonException ? $"Cannot read the jobs from {server.JobsUrl}: {e.Message}" : e.Message
            );
        }
    }
}
