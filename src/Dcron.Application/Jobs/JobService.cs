using Dcron.Application.Access;
using Dcron.Application.Changes;
using Dcron.Core.Crontabs;

namespace Dcron.Application.Jobs;

/// <summary>Job operations that need more than a single <see cref="GuardedClient"/> command.</summary>
public sealed class JobService(GuardedClient client, CallerContext access)
{
    private const int MaxParallelClockResets = 100;

    /// <summary>A rerun inherits the overrides of the execution it replaces, unless it sets its own.</summary>
    public async Task<JobReply> RunAsync(JobCommand.Run run, CancellationToken cancel)
    {
        if (
            run.InPlaceOf is not { } id
            || id.Job != run.Job
            || await client.FindJobAsync(run.Job, cancel) is not { } job
        )
            return await client.SendAsync(run, cancel);

        var replaced = await client.FindExecutionAsync(id, cancel, OutputScope.ForJob(job.Definition));
        // A scheduled due time without a record had no overrides.
        var given = replaced?.Request.Overrides ?? (id.Suffix.Length == 0 ? RunOverrides.None : null);
        var (values, refusal) = InputInheritance.ResolveRerunValues(job.Definition, given, run.Overrides);
        values = values with { Nodes = run.Overrides.Nodes.IsEmpty ? given?.Nodes ?? [] : run.Overrides.Nodes };
        // The rerun of a rerun replaces the original execution.
        return refusal is null
            ? await client.SendAsync(run with { Overrides = values, InPlaceOf = replaced?.InPlaceOf ?? id }, cancel)
            : new JobReply.Refused(refusal);
    }

    public ChangeRun RunAll(IReadOnlyList<JobId> jobs, string by)
    {
        var suffix = RunSuffix.CreateForManualRun();
        return ChangeRun.Start(
            jobs,
            job => job.Value,
            job => client.SendAsync(new JobCommand.Run(job, suffix) { By = by }, CancellationToken.None)
        );
    }

    /// <summary>Resets and returns the jobs whose schedule position a wrong clock moved far ahead.</summary>
    public async Task<List<JobId>> ResetScheduleCursorsAsync(IReadOnlyList<JobView> jobs, CancellationToken cancel)
    {
        List<JobId> reset = [];
        var affected = jobs.Where(job =>
            job.Problem?.Reason == MissReason.ClockSetBack || ClockResets.IsTooFarAhead(job.ScheduleCursor, access.Now)
        );
        foreach (var some in affected.Select(job => job.Definition.Name).Chunk(MaxParallelClockResets))
        {
            var replies = await Task.WhenAll(
                some.Select(job => client.SendAsync(new JobCommand.ResetClock(job), cancel))
            );
            reset.AddRange(some.Where((_, index) => replies[index] is JobReply.Accepted { Change: JobChange.Updated }));
        }

        return reset;
    }

    public Task<JobReply> KillAsync(ExecutionId execution, OperatorNote note, CancellationToken cancel)
    {
        var signed = access.WithCallerAsAuthor(note);
        return client.SendAsync(JobCommand.Kill.FromRequest(execution, signed.Author, signed.Reason), cancel);
    }

    /// <summary>Restores a deleted job with its pause and its revisions. Idempotent.</summary>
    /// <returns><see cref="JobReply.NotFound"/> if it is not in the trash, or <see cref="JobReply.Changed"/> if another
    /// job has its name.</returns>
    public async Task<JobReply> RestoreAsync(JobId job, CancellationToken cancel)
    {
        if (await client.FindDeletedJobAsync(job, cancel) is not { } deleted)
        {
            var restored = await client.FindJobForChangeAsync(job, "job.restore", cancel);
            return restored is null
                ? new JobReply.NotFound(job)
                : new JobReply.Accepted(JobChange.None, restored.Revision, []);
        }

        using var document = JsonDocument.Parse(deleted.Definitions[0].Document.AsMemory());
        if (!JobDocument.TryReadStored(document.RootElement, job, out var definition, out var problems))
            return new JobReply.Refused(string.Join("; ", problems));
        var put = new JobCommand.Put(definition)
        {
            Expected = JobVersion.Absent,
            Paused = deleted.Pause,
            Restores = deleted,
        };
        return await client.SendAsync(put, cancel);
    }

    /// <summary>False for a job from a watched crontab, which is restored only by restoring its line.</summary>
    public static bool CanRestore(DeletedJob job) =>
        !JsonElement.Parse(job.Definitions[0].Document.AsSpan()).TryGetProperty("crontab", out _);

    public ChangeRun RestoreAll(IReadOnlyList<JobId> jobs)
    {
        var together = WithSingleChangeRecord();
        return ChangeRun.Start(
            jobs,
            job => job.Value,
            async job =>
                await together.RestoreAsync(job, CancellationToken.None) switch
                {
                    JobReply.NotFound => new JobReply.Refused("the deleted job is no longer retained"),
                    JobReply.Changed => new JobReply.Refused("another job with this name now exists"),
                    var reply => reply,
                }
        );
    }

    /// <summary>Creates or updates a crontab's jobs, keeping fields that the crontab does not set.</summary>
    public ChangeRun ImportAll(IReadOnlyList<CrontabJob> lines) =>
        ChangeRun.Start(lines, line => line.Definition.Name.Value, WithSingleChangeRecord().ImportAsync);

    /// <summary>Returns the definition that importing the line would store. It adds the caller's labels, which a
    /// label-restricted caller needs to save a job.</summary>
    public JobDefinition BuildImportedDefinition(CrontabJob line, JobDefinition? existing)
    {
        var callerLabels = access.Caller!.Labels.Select(label => KeyValuePair.Create(label.Name, label.Value));
        var labeled = line.Definition with { Labels = line.Definition.Labels.SetItems(callerLabels) };
        return CrontabMerge.MergeImportedLine(line with { Definition = labeled }, existing);
    }

    private JobService WithSingleChangeRecord() => new(client.AsOneChange(), access);

    private async Task<JobReply> ImportAsync(CrontabJob line)
    {
        var existing = await client.FindJobAsync(line.Definition.Name, CancellationToken.None);
        var job = BuildImportedDefinition(line, existing?.Definition);
        // A retained field may conflict with the line. For example, an input without a default requires the schedule
        // @manually.
        if (
            existing is not null
            && !job.Equals(existing.Definition)
            && !JobDocument.TryRead(JsonElement.Parse(JobDocument.ToJson(job)), null, out _, out var problems)
        )
            return new JobReply.Refused(string.Join("; ", problems));
        var expected = existing is null ? JobVersion.Absent : JobVersion.FromView(existing);
        return await client.SendAsync(new JobCommand.Put(job) { Expected = expected }, CancellationToken.None);
    }
}
