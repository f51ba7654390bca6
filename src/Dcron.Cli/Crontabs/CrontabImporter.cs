using System.Collections.Concurrent;
using System.Net;
using Dcron.Cli.Jobs;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Crontabs;

/// <summary>
/// Sends the requests of one import. Each job is read, merged and written with optimistic concurrency. The bulk API is
/// unsuitable: it replaces whole definitions, and its pruning takes over the label <c>owner</c>.
/// </summary>
/// <param name="adopt">Overwrite the source of existing jobs with that of their file.</param>
internal sealed class CrontabImporter(DcronApiClient api, CrontabSet crontabs, bool adopt)
{
    private const int MaxAttempts = 3;

    // From this many lines, listing all jobs once is cheaper than looking up each new job.
    private const int ListAllThreshold = 1000;

    private readonly ConcurrentDictionary<JobId, string?> notOwned = new();
    private IReadOnlyDictionary<string, string> callerLabels = new Dictionary<string, string>();
    private HashSet<string>? existingNames;

    /// <summary>Imported jobs that this import cannot prune, with their own source if they have one.</summary>
    public IReadOnlyDictionary<JobId, string?> NotOwned => notOwned;

    /// <summary>
    /// Keeps the job names that release 0.2.0 generated, so that those jobs are updated rather than duplicated.
    /// </summary>
    public async Task KeepFormerNamesAsync(CancellationToken cancel)
    {
        var existing = new HashSet<JobId>();
        foreach (
            var some in crontabs
                .Lines.Select(line => line.Parsed.FormerName)
                .OfType<JobId>()
                .Chunk(ApiConnection.Parallelism)
        )
        foreach (var (name, job) in some.Zip(await Task.WhenAll(some.Select(name => FindAsync(name, cancel)))))
            if (job is not null)
                existing.Add(name);
        if (existing.Count > 0)
            crontabs.KeepNames(existing);
    }

    /// <summary>Finds the jobs that these crontabs created and no longer have a line for.</summary>
    /// <exception cref="Failure">The caller sees masked values.</exception>
    public async Task<List<JobId>> FindOrphansAsync(CancellationToken cancel)
    {
        var orphans = new SortedSet<JobId>();
        // An invalid line or an unreadable file could belong to any job.
        if (crontabs.HasErrors)
            return [];
        foreach (var location in crontabs.Sources.Select(source => source.Location).Distinct())
        {
            await foreach (
                var job in api.ListJobsAsync(
                    new JobFilter(Search: $"{ImportRecord.SourceLabel}={location}"),
                    cancel: cancel
                )
            )
                if (TryReadDefinition(job, out _) is { } definition && IsOrphan(definition))
                    orphans.Add(definition.Name);
        }

        return [.. orphans];
    }

    public async Task<IReadOnlyList<JobPuts.Result>> PutAllAsync(Action? onEach, CancellationToken cancel)
    {
        callerLabels = await GetCallerLabelsAsync(cancel);
        if (crontabs.ByName.Count >= ListAllThreshold)
        {
            existingNames = [];
            await foreach (var job in api.ListJobsAsync(cancel: cancel))
                existingNames.Add(job.Value.Name);
        }

        return await JobPuts.SendAsync(
            [.. crontabs.Lines.Select(line => line.Put)],
            (put, stop) => PutAsync(crontabs.ByName[put.Name], stop),
            cancel,
            onEach
        );
    }

    /// <returns>Null if the job is already deleted or no longer belongs to these crontabs.</returns>
    public async Task<JobDeletedResponse?> PruneAsync(JobId name, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            if (
                await FindAsync(name, cancel) is not { } job
                || TryReadDefinition(job, out _) is not { } definition
                || !IsOrphan(definition)
            )
                return null;
            try
            {
                return (await api.DeleteJobIfMatchAsync(name.Value, job.ETag ?? "", cancel)).Value;
            }
            catch (Failure failure) when ((IsConflict(failure) || IsNotFound(failure)) && attempt < MaxAttempts)
            {
                // The job changed concurrently. Read it and check again.
            }
        }
    }

    private async Task<Response<JobResponse>> PutAsync(ImportLine line, CancellationToken cancel)
    {
        var name = line.Put.Name;
        var source = line.File.Source;
        var parsed = line.Parsed with
        {
            Definition = line.Parsed.Definition with { Labels = line.Parsed.Definition.Labels.SetItems(callerLabels) },
        };
        for (var attempt = 1; ; attempt++)
        {
            var present =
                attempt == 1 && existingNames?.Contains(name.Value) == false ? null : await FindAsync(name, cancel);
            try
            {
                if (present is not null)
                    return await UpdateAsync(parsed, source, present, cancel);
                var document =
                    callerLabels.Count == 0
                        ? line.Put.Json
                        : JobDocument.ToJson(CrontabMerge.Apply(parsed, existing: null, source));
                return await api.CreateJobAsync(name.Value, document, cancel);
            }
            catch (Failure failure) when (IsConflict(failure) && attempt < MaxAttempts)
            {
                // The job changed concurrently. Read it and merge again.
            }
        }
    }

    private async Task<Response<JobResponse>> UpdateAsync(
        CrontabJob line,
        string? source,
        Response<JobResponse> present,
        CancellationToken cancel
    )
    {
        var existing = TryReadDefinition(present, out var problems)
            ?? throw Failure.Refused(
                $"the existing job has fields that this dcron cannot read and would lose: {string.Join("; ", problems)}",
                []
            );
        var owner = ImportRecord.FindSource(existing);
        var isOwn = adopt || crontabs.Covers(owner);
        var merged = CrontabMerge.Apply(line, existing, isOwn ? source : null);
        // The same line on two machines is one job. A different --tag would move it off the first machine.
        if (!isOwn && (owner is not null || !existing.Target.Tags.IsEmpty) && !merged.Target.Equals(existing.Target))
        {
            throw Failure.Refused(
                $"--tag would change the target of a job from {owner ?? "an unknown source"}. Use --prefix for a separate job, or --adopt to take it over",
                []
            );
        }

        var answer = await api.PutJobAsync(existing.Name.Value, JobDocument.ToJson(merged), present.ETag ?? "", cancel);
        if (!isOwn && source is not null)
            notOwned[existing.Name] = owner;
        return answer;
    }

    private bool IsOrphan(JobDefinition job) =>
        job.Crontab is null && crontabs.Covers(ImportRecord.FindSource(job)) && !crontabs.ByName.ContainsKey(job.Name);

    /// <summary>Null if this client cannot parse the document, for example because the server is newer.</summary>
    private static JobDefinition? TryReadDefinition(Response<JobResponse> job, out IReadOnlyList<Problem> problems)
    {
        if (!JobDocument.TryRead(JobShow.ExtractDocument(job.Json), null, out var definition, out problems))
            return null;
        return ImportRecord.IsMasked(definition)
            ? throw Failure.Refused(
                $"Job '{definition.Name}' has values that are masked for this token. An import requires the editor role.",
                []
            )
            : definition;
    }

    private async Task<Response<JobResponse>?> FindAsync(JobId name, CancellationToken cancel)
    {
        try
        {
            return await api.GetJobAsync(name.Value, cancel);
        }
        catch (Failure failure) when (IsNotFound(failure))
        {
            return null;
        }
    }

    // A label-scoped token can only create jobs that have its labels.
    private async Task<IReadOnlyDictionary<string, string>> GetCallerLabelsAsync(CancellationToken cancel)
    {
        try
        {
            return (await api.WhoAmIAsync(cancel)).Value.Labels;
        }
        catch (Failure failure) when (IsNotFound(failure))
        {
            // The server predates tokens.
            return callerLabels;
        }
    }

    private static bool IsConflict(Failure failure) => failure.Status == (int)HttpStatusCode.PreconditionFailed;

    private static bool IsNotFound(Failure failure) => failure.Status == (int)HttpStatusCode.NotFound;
}
