using System.Runtime.InteropServices;
using System.Text.Json;
using Dcron.Actors.Protocol;
using Dcron.Application.Access;
using Dcron.Application.Changes;
using Dcron.Application.Dkron;
using Dcron.Application.Errors;
using Dcron.Contracts.Errors;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Application.Jobs;

/// <summary>One bulk apply request. Documents are saved concurrently as they arrive. Each has its own result, so a rejected one does not block the others. During a failover, it waits a limited time for the next scheduler.</summary>
/// <param name="paused">Whether to pause every job in the request.</param>
/// <param name="owner">An optional label that is added to every job in the request. Existing jobs without it are not modified.</param>
public sealed class JobsApply(Caller caller, GuardedClient guarded, TimeProvider clock, JobLabel? owner, bool dryRun, bool paused = false)
{
    public const string OwnerLabel = "owner";

    /// <summary>The member that marks a document as a calendar.</summary>
    public const string CalendarMember = "calendar";

    private const int AtATime = 64;
    private const int PageSize = 1000;
    private const int MaxLooks = 3;

    /// <summary>The limit across all documents, because errors are kept for the response. A body with more does not contain jobs.</summary>
    private const int MaxProblems = 10_000;

    private static readonly TimeSpan WithoutScheduler = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(1);

    private readonly GuardedClient client = dryRun ? guarded.DryRun() : guarded;

    // In request order. Each is filled in when its reply arrives.
    private readonly List<Slot> slots = [];
    private readonly Dictionary<JobId, int> itemOf = [];
    private IReadOnlyList<AppliedJob> deleted = [];
    private IReadOnlyList<JobView> gone = [];
    private int problemsKept;

    public IEnumerable<AppliedJob> Results => slots.Select(s => s.Result!).Concat(deleted);

    /// <exception cref="RefusalException">The body could not be read completely. Earlier documents remain applied.</exception>
    public async Task TakeAsync(IAsyncEnumerable<JsonElement> documents, CancellationToken cancel)
    {
        var waves = new BulkRunner();
        try
        {
            await using var reader = documents.GetAsyncEnumerator(cancel);
            while (await NextAsync(reader, waves))
            {
                var document = reader.Current;
                if (JsonText.MemberOf(document, CalendarMember) is { } calendar)
                {
                    // Save the calendar before continuing, because later jobs may refer to it.
                    waves.Send();
                    await TakeCalendarAsync(calendar, cancel);
                    continue;
                }

                if (Take(document, cancel) is { } put) await waves.AddAsync(put, JsonMarshal.GetRawUtf8Value(document).Length);
                if (Volatile.Read(ref problemsKept) >= MaxProblems) throw TooManyProblems();
            }
        }
        catch (RefusalException unreadable) when (!unreadable.IsDenial)
        {
            await waves.FinishAsync();
            throw new RefusalException(unreadable.Kind, $"{unreadable.Message} {Fate()}") { Fields = unreadable.Fields };
        }

        await waves.FinishAsync();
        if (slots.Count == 0) throw new RefusalException(ProblemKind.InvalidJson, "The request body contains no job documents. Nothing was changed.");
    }

    /// <summary>Deletes the owner's jobs that were not in the request. Does nothing if a document was rejected, because it may have been one of them.</summary>
    public async Task PruneAsync(CancellationToken cancel)
    {
        if (slots.Exists(s => s.Result!.Problems.Count > 0)) return;
        var old = new List<JobView>();
        for (JobId? after = null; ;)
        {
            var from = after;
            var page = await PatientAsync(() => client.ListJobsAsync(from, PageSize, cancel), cancel);
            old.AddRange(page.Items.Where(j => j.Definition.Crontab is null && owner!.Value.IsOn(j.Definition) && !itemOf.ContainsKey(j.Definition.Name)));
            if (page.Next is null || page.Items.IsEmpty) break;
            after = page.Items[^1].Definition.Name;
        }

        var told = new AppliedJob[old.Count];
        await BulkRunner.RunAsync(old.Count, AtATime, async i => told[i] = await DeleteAsync(old[i], cancel));
        (deleted, gone) = (told, old);
    }

    /// <summary>Adds warnings to the results. Call it after all documents are applied, because a job may precede its upstream jobs.</summary>
    public async Task WarnAsync(JobWarner warner, CancellationToken cancel)
    {
        var left = gone.Select(j => j.Definition.Name).ToHashSet();
        var warn = await warner.ReadAsync(cancel, job => left.Contains(job) ? false : IsPut(job) ? true : null);
        foreach (var slot in slots)
            if (slot is { Result: { Problems.Count: 0 } put, Asks: var (target, schedule, ofWork) })
                slot.Result = put with { Warnings = [.. warn(target, schedule), .. warner.WarnIfPassed(JobId.Of(put.Job), schedule), .. ofWork] };
        deleted = [.. deleted.Zip(gone, (result, job) => LostParents.WarnOfDeletion(job.Definition.Name, [.. job.Followers.Where(f => !left.Contains(f))]) is { } warning
            ? result with { Warnings = [warning] }
            : result)];
    }

    private bool IsPut(JobId job) => itemOf.TryGetValue(job, out var item) && slots[item - 1].Result!.Problems.Count == 0;

    private RefusalException TooManyProblems()
    {
        var first = slots.Select(s => s.Result).First(r => r?.Problems.Count > 0)!;
        var message = $"Stopped reading the documents after finding at least {MaxProblems} problems. "
            + $"The first is in item {first.Item}: {first.Problems[0]}.";
        return new RefusalException(ProblemKind.InvalidDocument, message) { Fields = first.Problems };
    }

    private string Fate()
    {
        if (dryRun) return "";
        var refused = slots.Count(s => s.Result!.Problems.Count > 0);
        return $"Of the preceding documents, {slots.Count - refused} were applied and {refused} were rejected. "
            + "Fix the error and apply all documents again; applying is idempotent.";
    }

    // Flush while waiting for input, so that received documents do not wait for a slow client.
    private static ValueTask<bool> NextAsync(IAsyncEnumerator<JsonElement> reader, BulkRunner waves)
    {
        var next = reader.MoveNextAsync();
        if (!next.IsCompleted) waves.Send();
        return next;
    }

    // Returns the action that saves the job, or null if the document is rejected.
    private Func<Task>? Take(JsonElement document, CancellationToken cancel)
    {
        var (item, slot) = (slots.Count + 1, new Slot());
        slots.Add(slot);
        slot.Result = Read(document, item, out var definition, out var pause);
        if (definition is not null) slot.Asks = (definition.Demand, definition.Schedule, SecretReferences.Warnings(definition.Work));
        return slot.Result is null ? FillAsync : null;

        async Task FillAsync()
        {
            try
            {
                slot.Result = await PutAsync(item, definition!, pause ?? (paused ? new Pause(default, "imported as paused") : null), cancel);
            }
            catch (RefusalException denied) when (!denied.SignedOut)
            {
                slot.Result = Refuse(item, definition!.Name.Value, new Problem("", denied.Message.TrimEnd('.')));
            }
        }
    }

    private async Task TakeCalendarAsync(JsonElement document, CancellationToken cancel)
    {
        var (item, slot) = (slots.Count + 1, new Slot());
        slots.Add(slot);
        slot.Result = CalendarDocument.TryRead(document, null, out var calendar, out var problems)
            ? await PutAsync(item, calendar, cancel)
            : Refuse(item, "", [.. problems]);
    }

    private async Task<AppliedJob> PutAsync(int item, CalendarDefinition calendar, CancellationToken cancel)
    {
        // Any caller's export may include calendars, so it can be applied again as long as they are unchanged.
        if (!caller.May(Right.EditAll))
        {
            return calendar.Equals(await PatientAsync(() => client.FindCalendarAsync(calendar.Name, cancel), cancel))
                ? AppliedJob.Taken(item, calendar.Name, JobChange.None, [])
                : Refuse(item, "", new Problem(CalendarMember, caller.WhyNot(Right.EditAll).TrimEnd('.')));
        }

        return await PatientAsync(() => client.SendAsync(new CalendarCommand.Put(calendar), cancel), cancel) switch
        {
            CalendarReply.Accepted accepted => AppliedJob.Taken(item, calendar.Name, accepted.Change, accepted.Unreached),
            CalendarReply.Refused refused => Refuse(item, "", new Problem(CalendarMember, refused.Reason)),
            var other => throw new InvalidOperationException($"Unexpected reply {other.GetType().Name} to this command."),
        };
    }

    private AppliedJob? Read(JsonElement document, int item, out JobDefinition? definition, out Pause? pause)
    {
        (definition, pause) = (null, null);
        if (document.ValueKind != JsonValueKind.Object)
            return Refuse(item, "", new Problem("", $"is {JsonText.KindOf(document)}, but a job document must be an object"));
        var shown = JsonText.MemberOf(document, "name") is { ValueKind: JsonValueKind.String } name ? Excerpt.Of(SafeText(name)) : "";
        if (!JobDocument.TryReadExported(document, out definition, out pause, out var problems)) return Refuse(item, shown, [.. problems]);
        if (!itemOf.TryAdd(definition.Name, item)) return Refuse(item, shown, new Problem("name", $"duplicates the name of item {itemOf[definition.Name]}"));
        if (owner is not { } label) return null;
        if (definition.Labels.TryGetValue(label.Name, out var other) && other != label.Value)
            return Refuse(item, shown, new Problem($"labels.{label.Name}", $"is '{Excerpt.Of(other)}', but the request specifies owner '{label.Value}'"));
        definition = definition with { Labels = definition.Labels.SetItem(label.Name, label.Value) };
        return null;
    }

    // With an owner, the job is checked first and saved conditionally. It may change in between, even through this request after a lost reply.
    private async Task<AppliedJob> PutAsync(int item, JobDefinition definition, Pause? pause, CancellationToken cancel, int looks = 1)
    {
        JobVersion? expected = null;
        if (owner is { } mine)
        {
            var present = await PatientAsync(() => client.FindJobAsync(definition.Name, cancel), cancel);
            // The scheduler rejects a watched job itself, and names its file and line.
            if (present is { Definition.Crontab: null } && !mine.IsOn(present.Definition))
            {
                var whose = present.Definition.Labels.TryGetValue(mine.Name, out var theirs) ? $"owner '{theirs}'" : "no owner";
                return Refuse(item, definition.Name.Value, new Problem("name",
                    $"is already used by a job with {whose}; add the label {mine.Name}={mine.Value} to that job first, or use another name"));
            }

            expected = present is null ? JobVersion.Absent : JobVersion.Of(present);
        }

        var reply = await PatientAsync(() => client.SendAsync(new JobCommand.Put(definition) { Expected = expected, Paused = pause }, cancel), cancel);
        if (reply is JobReply.Changed && looks < MaxLooks) return await PutAsync(item, definition, pause, cancel, looks + 1);
        return reply is JobReply.Accepted accepted
            ? AppliedJob.Taken(item, definition.Name, accepted.Change, accepted.Unreached)
            : Refuse(item, definition.Name.Value, new Problem("", JobReplies.WhyNot(reply)!.TrimEnd('.')));
    }

    private async Task<AppliedJob> DeleteAsync(JobView job, CancellationToken cancel)
    {
        var name = job.Definition.Name;
        var reply = await PatientAsync(() => client.SendAsync(new JobCommand.Delete(name) { Expected = JobVersion.Of(job) }, cancel), cancel);
        return reply switch
        {
            JobReply.Accepted accepted => AppliedJob.Taken(null, name, JobChange.Deleted, accepted.Unreached),
            JobReply.NotFound => AppliedJob.Taken(null, name, JobChange.Deleted),
            _ => Refuse(null, name.Value, new Problem("", JobReplies.WhyNot(reply)!.TrimEnd('.'))),
        };
    }

    private async Task<T> PatientAsync<T>(Func<Task<T>> ask, CancellationToken cancel)
    {
        for (var since = clock.GetTimestamp(); ;)
        {
            try
            {
                return await ask();
            }
            catch (SchedulerUnavailableException) when (clock.GetElapsedTime(since) < WithoutScheduler)
            {
                await Task.Delay(TryAgainAfter, clock, cancel);
            }
        }
    }

    private AppliedJob Refuse(int? item, string job, params IReadOnlyList<Problem> problems)
    {
        Interlocked.Add(ref problemsKept, problems.Count);
        return AppliedJob.Refused(item, job, problems);
    }

    private sealed class Slot
    {
        public AppliedJob? Result { get; set; }

        /// <summary>The only parts of the document that are kept, to compute warnings later.</summary>
        public (Target Target, Schedule Schedule, IReadOnlyList<string> WarningsOfWork)? Asks { get; set; }
    }

    private static string SafeText(JsonElement text)
    {
        try
        {
            return text.GetString()!;
        }
        catch (InvalidOperationException)
        {
            return "";
        }
    }
}
