using System.Runtime.InteropServices;
using Dcron.Application.Access;
using Dcron.Application.Changes;
using Dcron.Application.Errors;

namespace Dcron.Application.Jobs;

/// <summary>
/// One bulk apply request. Documents are saved concurrently as they arrive. Each has its own result, so a rejected one
/// does not block the others. During a failover, it waits a limited time for the next scheduler.
/// </summary>
/// <param name="startPaused">Whether to pause every job in the request.</param>
/// <param name="ownershipLabel">An optional label that is added to every job in the request. Existing jobs without it are not
/// modified.</param>
public sealed class BulkJobApplier(
    Caller caller,
    GuardedClient guardedClient,
    TimeProvider clock,
    JobLabel? ownershipLabel,
    bool dryRun,
    bool startPaused = false
)
{
    public const string OwnerLabel = "owner";

    /// <summary>The JSON property that marks a document as a calendar.</summary>
    public const string CalendarPropertyName = "calendar";

    private const int MaxParallelDeletes = 64;
    private const int PageSize = 1000;
    private const int MaxAttempts = 3;

    /// <summary>The limit across all documents, because errors are buffered for the response. A body with more errors
    /// is unlikely to contain jobs.</summary>
    private const int MaxProblems = 10_000;

    private static readonly TimeSpan SchedulerWaitTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly GuardedClient client = dryRun ? guardedClient.ForDryRun() : guardedClient;

    // In request order. Each is filled in when its reply arrives.
    private readonly List<Slot> resultSlots = [];
    private readonly Dictionary<JobId, int> itemNumberByJob = [];
    private IReadOnlyList<AppliedJob> pruneResults = [];
    private IReadOnlyList<JobView> prunedJobs = [];
    private int problemCount;

    public IEnumerable<AppliedJob> Results => resultSlots.Select(s => s.Result!).Concat(pruneResults);

    /// <exception cref="RefusalException">The body could not be read completely. Earlier documents remain
    /// applied.</exception>
    public async Task ApplyAsync(IAsyncEnumerable<JsonElement> documents, CancellationToken cancel)
    {
        var runner = new BulkRunner();
        try
        {
            await using var reader = documents.GetAsyncEnumerator(cancel);
            while (await MoveNextOrFlushAsync(reader, runner))
            {
                var document = reader.Current;
                if (JsonText.FindMember(document, CalendarPropertyName) is { } calendar)
                {
                    // Save the calendar before continuing, because later jobs may refer to it.
                    runner.Flush();
                    await ApplyCalendarAsync(calendar, cancel);
                    continue;
                }

                if (PrepareJobSave(document, cancel) is { } put)
                    await runner.AddAsync(put, JsonMarshal.GetRawUtf8Value(document).Length);
                if (Volatile.Read(ref problemCount) >= MaxProblems)
                    throw CreateTooManyProblemsError();
            }
        }
        catch (RefusalException unreadable) when (!unreadable.IsAccessDenied)
        {
            await runner.WaitForAllRepliesAsync();
            var message = $"{unreadable.Message} {DescribePartialResult()}";
            throw new RefusalException(unreadable.Kind, message) { FieldErrors = unreadable.FieldErrors };
        }

        await runner.WaitForAllRepliesAsync();
        if (resultSlots.Count == 0)
            throw new RefusalException(
                ProblemKind.InvalidJson,
                "The request body contains no job documents. Nothing was changed."
            );
    }

    /// <summary>Deletes the owner's jobs that were not in the request. Does nothing if a document was rejected, because
    /// it may have been one of them.</summary>
    public async Task PruneAsync(CancellationToken cancel)
    {
        if (resultSlots.Exists(s => s.Result!.Problems.Count > 0))
            return;
        var old = await Paging
            .ReadJobPagesAsync(after =>
                RetryWhileUnavailableAsync(() => client.ListJobsAsync(after, PageSize, cancel), cancel)
            )
            .SelectMany(page => page.Items)
            .Where(j =>
                j.Definition.Crontab is null
                && ownershipLabel!.Value.IsSetOn(j.Definition)
                && !itemNumberByJob.ContainsKey(j.Definition.Name)
            )
            .ToListAsync(cancel);

        var results = new AppliedJob[old.Count];
        await BulkRunner.RunAsync(old.Count, MaxParallelDeletes, async i =>
            results[i] = await DeleteJobAsync(old[i], cancel)
        );
        pruneResults = results;
        prunedJobs = old;
    }

    /// <summary>Adds warnings to the results. Call it after all documents are applied, because a job may precede its
    /// upstream jobs.</summary>
    public async Task AddWarningsAsync(JobWarningProvider warner, CancellationToken cancel)
    {
        var pruned = prunedJobs.Select(j => j.Definition.Name).ToHashSet();
        var warn = await warner.CreateTargetWarningCheckAsync(cancel, job => pruned.Contains(job) ? false
            : WasSaved(job) ? true
            : null);
        foreach (var slot in resultSlots)
        {
            if (slot is not { Result: { Problems.Count: 0 } put, WarningInputs: var (target, schedule, ofWork) })
                continue;
            slot.Result = put with
            {
                Warnings =
                [
                    .. warn(target, schedule),
                    .. warner.GetPastOneOffWarnings(JobId.Parse(put.JobName), schedule),
                    .. ofWork,
                ],
            };
        }

        pruneResults = [.. pruneResults.Zip(prunedJobs, WithDeletionWarning)];

        AppliedJob WithDeletionWarning(AppliedJob result, JobView job)
        {
            var dependents = job.Dependents.Where(dependent => !pruned.Contains(dependent));
            var warning = MissingParentRules.GetDeletionWarning(job.Definition.Name, [.. dependents]);
            return warning is null ? result : result with { Warnings = [warning] };
        }
    }

    private bool WasSaved(JobId job) =>
        itemNumberByJob.TryGetValue(job, out var item) && resultSlots[item - 1].Result!.Problems.Count == 0;

    private RefusalException CreateTooManyProblemsError()
    {
        var first = resultSlots.Select(s => s.Result).First(r => r?.Problems.Count > 0)!;
        var message =
            $"Stopped reading the documents after finding at least {MaxProblems} problems. "
            + $"The first is in item {first.ItemNumber}: {first.Problems[0]}.";
        return new RefusalException(ProblemKind.InvalidDocument, message) { FieldErrors = first.Problems };
    }

    private string DescribePartialResult()
    {
        if (dryRun)
            return "";
        var refused = resultSlots.Count(s => s.Result!.Problems.Count > 0);
        return $"Of the preceding documents, {resultSlots.Count - refused} were applied and {refused} were rejected. "
            + "Fix the error and apply all documents again; applying is idempotent.";
    }

    // Flush while waiting for input, so that received documents do not wait for a slow client.
    private static ValueTask<bool> MoveNextOrFlushAsync(IAsyncEnumerator<JsonElement> reader, BulkRunner runner)
    {
        var next = reader.MoveNextAsync();
        if (!next.IsCompleted)
            runner.Flush();
        return next;
    }

    // Returns the action that saves the job, or null if the document is rejected.
    private Func<Task>? PrepareJobSave(JsonElement document, CancellationToken cancel)
    {
        var item = resultSlots.Count + 1;
        var slot = new Slot();
        resultSlots.Add(slot);
        slot.Result = ReadJobDocument(document, item, out var definition, out var pause);
        if (definition is not null)
            slot.WarningInputs = (
                definition.EffectiveTarget,
                definition.Schedule,
                SecretReferences.GetWarnings(definition.Work)
            );
        return slot.Result is null ? FillAsync : null;

        async Task FillAsync()
        {
            try
            {
                pause ??= startPaused ? new Pause(default, "imported as paused") : null;
                slot.Result = await SaveCalendarAsync(item, definition!, pause, cancel);
            }
            catch (RefusalException denied) when (!denied.IsUnauthenticated)
            {
                slot.Result = Reject(item, definition!.Name.Value, "", denied.Message.TrimEnd('.'));
            }
        }
    }

    private async Task ApplyCalendarAsync(JsonElement document, CancellationToken cancel)
    {
        var item = resultSlots.Count + 1;
        var slot = new Slot();
        resultSlots.Add(slot);
        slot.Result = CalendarDocument.TryRead(document, null, out var calendar, out var problems)
            ? await SaveCalendarAsync(item, calendar, cancel)
            : RecordRejection(item, "", [.. problems]);
    }

    private async Task<AppliedJob> SaveCalendarAsync(int item, CalendarDefinition calendar, CancellationToken cancel)
    {
        // Any caller's export may include calendars, so accept unchanged ones without permission.
        if (!caller.HasRight(Right.EditAll))
        {
            var stored = await RetryWhileUnavailableAsync(
                () => client.FindCalendarAsync(calendar.Name, cancel),
                cancel
            );
            return calendar.Equals(stored)
                ? AppliedJob.CreateApplied(item, calendar.Name, JobChange.None, [])
                : Reject(item, "", CalendarPropertyName, caller.DescribeMissingRight(Right.EditAll).TrimEnd('.'));
        }

        var put = new CalendarCommand.Put(calendar);
        var reply = await RetryWhileUnavailableAsync(() => client.SendAsync(put, cancel), cancel);
        return reply switch
        {
            CalendarReply.Accepted done => AppliedJob.CreateApplied(item, calendar.Name, done.Change, done.Unreached),
            CalendarReply.Refused refused => Reject(item, "", CalendarPropertyName, refused.Reason),
            _ => throw new InvalidOperationException($"Unexpected reply {reply.GetType().Name} to this command."),
        };
    }

    private AppliedJob? ReadJobDocument(JsonElement document, int item, out JobDefinition? definition, out Pause? pause)
    {
        definition = null;
        pause = null;
        if (document.ValueKind != JsonValueKind.Object)
            return Reject(item, "", "", $"is {JsonText.DescribeKind(document)}, but a job document must be an object");
        var shown = JsonText.FindMember(document, "name") is { ValueKind: JsonValueKind.String } name
            ? Excerpt.TruncateForErrorMessage(JsonText.DecodeString(name) ?? "")
            : "";
        if (!JobDocument.TryReadExported(document, out definition, out pause, out var problems))
            return RecordRejection(item, shown, [.. problems]);
        if (!itemNumberByJob.TryAdd(definition.Name, item))
            return Reject(item, shown, "name", $"duplicates the name of item {itemNumberByJob[definition.Name]}");
        if (ownershipLabel is not { } label)
            return null;
        if (definition.Labels.TryGetValue(label.Name, out var other) && other != label.Value)
        {
            var reason =
                $"is '{Excerpt.TruncateForErrorMessage(other)}', but the request specifies owner '{label.Value}'";
            return Reject(item, shown, $"labels.{label.Name}", reason);
        }
        definition = definition with { Labels = definition.Labels.SetItem(label.Name, label.Value) };
        return null;
    }

    // With an owner, checks the job's label and then saves conditionally. Retries if the job changed in between, which
    // this request's own save can cause if its reply was lost.
    private async Task<AppliedJob> SaveCalendarAsync(
        int item,
        JobDefinition definition,
        Pause? pause,
        CancellationToken cancel,
        int attempt = 1
    )
    {
        JobVersion? expected = null;
        if (ownershipLabel is { } mine)
        {
            var present = await RetryWhileUnavailableAsync(() => client.FindJobAsync(definition.Name, cancel), cancel);
            // Skip the owner check for a job from a watched crontab. The scheduler rejects that job itself, with an
            // error that names its file and line.
            if (present is { Definition.Crontab: null } && !mine.IsSetOn(present.Definition))
            {
                var whose = present.Definition.Labels.TryGetValue(mine.Name, out var theirs)
                    ? $"owner '{theirs}'"
                    : "no owner";
                var remedy = $"add the label {mine.Name}={mine.Value} to that job first, or use another name";
                return Reject(item, definition.Name.Value, "name", $"is already used by a job with {whose}; {remedy}");
            }

            expected = present is null ? JobVersion.Absent : JobVersion.FromView(present);
        }

        var reply = await RetryWhileUnavailableAsync(
            () => client.SendAsync(new JobCommand.Put(definition) { Expected = expected, Paused = pause }, cancel),
            cancel
        );
        if (reply is JobReply.Changed && attempt < MaxAttempts)
            return await SaveCalendarAsync(item, definition, pause, cancel, attempt + 1);
        return reply is JobReply.Accepted accepted
            ? AppliedJob.CreateApplied(item, definition.Name, accepted.Change, accepted.Unreached)
            : Reject(item, definition.Name.Value, "", JobReplies.GetError(reply)!.TrimEnd('.'));
    }

    private async Task<AppliedJob> DeleteJobAsync(JobView job, CancellationToken cancel)
    {
        var name = job.Definition.Name;
        var reply = await RetryWhileUnavailableAsync(
            () => client.SendAsync(new JobCommand.Delete(name) { Expected = JobVersion.FromView(job) }, cancel),
            cancel
        );
        return reply switch
        {
            JobReply.Accepted accepted => AppliedJob.CreateApplied(null, name, JobChange.Deleted, accepted.Unreached),
            JobReply.NotFound => AppliedJob.CreateApplied(null, name, JobChange.Deleted),
            _ => Reject(null, name.Value, "", JobReplies.GetError(reply)!.TrimEnd('.')),
        };
    }

    private async Task<T> RetryWhileUnavailableAsync<T>(Func<Task<T>> ask, CancellationToken cancel)
    {
        for (var since = clock.GetTimestamp(); ; )
        {
            try
            {
                return await ask();
            }
            catch (SchedulerUnavailableException) when (clock.GetElapsedTime(since) < SchedulerWaitTimeout)
            {
                await Task.Delay(RetryDelay, clock, cancel);
            }
        }
    }

    private AppliedJob Reject(int? item, string job, string field, string message) =>
        RecordRejection(item, job, new Problem(field, message));

    private AppliedJob RecordRejection(int? item, string job, params IReadOnlyList<Problem> problems)
    {
        Interlocked.Add(ref problemCount, problems.Count);
        return AppliedJob.CreateRejected(item, job, problems);
    }

    private sealed class Slot
    {
        public AppliedJob? Result { get; set; }

        /// <summary>The only parts of the document that are kept, to compute warnings later.</summary>
        public (Target Target, Schedule Schedule, IReadOnlyList<string> WarningsOfWork)? WarningInputs { get; set; }
    }
}
