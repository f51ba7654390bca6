using Dcron.Core.Nodes;

namespace Dcron.Application.Dkron;

/// <summary>
/// A Dkron job translated to a definition. Parts that the client sent back unchanged keep their stored values, so that
/// a Dkron client does not reset Dcron-only fields.
/// </summary>
/// <param name="Notes">Describes settings that are stored but have no effect.</param>
public sealed record DkronTranslation(JobDefinition Definition, ImmutableArray<string> Notes)
{
    public const string ParentNotFoundMessage = "specified parent job not found";

    private const int MaxRetries = 99;

    /// <param name="stored">The existing job, or null for a new one.</param>
    /// <param name="knownTag">Whether any node has a tag with that name.</param>
    /// <exception cref="DkronRefusal">The job is invalid. The text matches Dkron's if Dkron would also reject
    /// it.</exception>
    public static DkronTranslation Translate(
        DkronJob sent,
        JobView? stored,
        Func<string, bool> knownTag,
        DateTimeOffset now
    )
    {
        var name = ParseName(sent);
        var shown = stored is null ? null : DkronView.FromJob(stored, now);
        var schedule = HasSameSchedule(sent, shown)
            ? stored!.Definition.Schedule
            : DkronSchedule.ToSchedule(sent.Schedule, sent.TimeZone, name, sent.ParentJob);
        if (sent.Concurrency is not (DkronJob.ConcurrencyAllow or DkronJob.ConcurrencyForbid or ""))
            throw CreateValidationError("invalid concurrency policy value, use \"allow\" or \"forbid\"");

        // Translate unsupported work again, because it may be supported by now.
        var sameWork =
            shown is not null
            && stored!.Definition.Work is not ForeignWork
            && shown.Executor == sent.Executor
            && DkronJob.MapsEqual(shown.ExecutorConfig, sent.ExecutorConfig);
        var work = sameWork
            ? new DkronWork(stored!.Definition.Work, stored.Definition.Timeout, [])
            : DkronWork.FromDkronJob(sent);
        var initial = stored?.Definition
            ?? new JobDefinition
            {
                Name = name,
                Schedule = schedule,
                Work = work.Work,
            };
        var definition = initial with
        {
            Schedule = schedule,
            Work = PreserveDcronOnlyFields(work.Work, stored?.Definition.Work),
            Timeout = work.Timeout,
            Target =
                shown is not null && DkronJob.MapsEqual(shown.Tags, sent.Tags)
                    ? stored!.Definition.Target
                    : KeepIndependentNodes(DkronTags.ToTarget(sent.Tags, knownTag), initial.Target),
            Retry = shown?.Retries == sent.Retries ? stored!.Definition.Retry : GetRetryPolicy(sent.Retries),
            Overlap = GetOverlapPolicy(sent, stored),
            Misfire = GetMisfirePolicy(sent, shown, stored?.Definition.Misfire ?? MisfirePolicy.Default),
            Labels = sent.Metadata ?? ImmutableSortedDictionary<string, string>.Empty,
            Owner = new Owner(sent.Owner, sent.OwnerEmail),
            Ephemeral = sent.Ephemeral,
            CopyOutput =
                shown is not null && DkronProcessors.AreEqual(shown.Processors, sent.Processors)
                    ? stored!.Definition.CopyOutput
                    : DkronProcessors.ToOutputCopies(sent.Processors),
            StartsAt = sent.StartsAt,
            ExpiresAt = sent.ExpiresAt,
        };
        definition = GetExtraFields(sent, stored, shown, definition).StoreIn(definition);
        ValidateRoundTrip(definition);
        return new DkronTranslation(definition, [.. work.Notes, .. DescribeIgnoredFields(sent, stored)]);
    }

    private static JobId ParseName(DkronJob sent)
    {
        if (sent.Name.Length == 0)
            throw CreateValidationError("name cannot be empty");
        foreach (var rune in sent.Name.EnumerateRunes())
            if (!JobId.TryParse(rune.ToString(), out _))
                throw CreateValidationError($"name contains illegal character '{rune}'");
        if (!JobId.TryParse(sent.Name, out var name))
            throw CreateValidationError($"name is longer than {JobId.MaxLength} characters");
        if (sent.ParentJob.Length > 0 && !JobId.TryParse(sent.ParentJob, out _))
            throw new DkronRefusal(ParentNotFoundMessage, 404);
        return sent.ParentJob == sent.Name
            ? throw CreateValidationError("the job can not have itself as parent")
            : name;
    }

    // Dkron's executor_config lacks these fields, so an edit must not reset them.
    private static WorkSpec PreserveDcronOnlyFields(WorkSpec sent, WorkSpec? stored) =>
        (sent, stored) switch
        {
            (ShellWork shell, ShellWork kept) => shell with
            {
                OutputEncoding = kept.OutputEncoding,
                MarkStderr = kept.MarkStderr,
                Pam = kept.Pam,
                SuccessExitCodes = kept.SuccessExitCodes,
                NoRetryExitCodes = kept.NoRetryExitCodes,
            },
            (HttpWork http, HttpWork kept) => http with { NewConnection = kept.NewConnection },
            _ => sent,
        };

    private static bool HasSameSchedule(DkronJob sent, DkronJob? shown) =>
        shown is not null
        && shown.Schedule == sent.Schedule
        && shown.TimeZone == sent.TimeZone
        && shown.ParentJob == sent.ParentJob;

    // Dkron has no queue or replace policy, so a job that has one keeps it while its concurrency is "forbid".
    private static OverlapPolicy GetOverlapPolicy(DkronJob sent, JobView? stored)
    {
        if (sent.Concurrency != DkronJob.ConcurrencyForbid)
            return OverlapPolicy.Allow;
        return stored is { Definition.Overlap: not OverlapPolicy.Allow }
            ? stored.Definition.Overlap
            : OverlapPolicy.Skip;
    }

    // An @after schedule sets the misfire policy from its grace period, and removing that schedule resets the policy. A
    // policy that was set through another interface is kept when the schedule is removed.
    private static MisfirePolicy GetMisfirePolicy(DkronJob sent, DkronJob? shown, MisfirePolicy stored)
    {
        if (HasSameSchedule(sent, shown))
            return stored;
        if (DkronAfterSchedule.FromJob(sent) is { } after)
            return after.Misfire;
        var cameFromGracePeriod = DkronAfterSchedule.FromJob(shown)?.Misfire == stored;
        return cameFromGracePeriod ? MisfirePolicy.Default : stored;
    }

    private static RetryPolicy GetRetryPolicy(long retries) =>
        retries switch
        {
            0 => RetryPolicy.None,
            // Dkron retries almost immediately.
            <= MaxRetries => new((int)retries + 1, TimeSpan.FromMilliseconds(500), 2, TimeSpan.FromMinutes(1)),
            _ => throw CreateValidationError($"retries is more than {MaxRetries}"),
        };

    private static DkronExtraFields GetExtraFields(
        DkronJob sent,
        JobView? stored,
        DkronJob? shown,
        JobDefinition definition
    )
    {
        var tally = stored?.Counters ?? Counters.None;
        var before = stored is null ? DkronExtraFields.Empty : DkronExtraFields.FromDefinition(stored.Definition);
        var merged = sent with
        {
            // As in Dkron, stored values take precedence and counters never decrease.
            Status = stored is null ? sent.Status : before.FieldValues.Status,
            DependentJobs = shown?.DependentJobs is { IsEmpty: false }
                ? before.FieldValues.DependentJobs
                : sent.DependentJobs,
            SuccessCount = Math.Max(sent.SuccessCount, shown?.SuccessCount ?? 0) - tally.Succeeded,
            ErrorCount = Math.Max(sent.ErrorCount, shown?.ErrorCount ?? 0) - tally.Failed,
            LastSuccessAt = GetLatestExternalRunTime(sent.LastSuccessAt, shown?.LastSuccessAt, tally.LastSuccess),
            LastErrorAt = GetLatestExternalRunTime(sent.LastErrorAt, shown?.LastErrorAt, tally.LastFailure),
        };
        return DkronExtraFields.FromDifference(merged, DkronView.FromDefinition(definition));
    }

    private static DateTimeOffset? GetLatestExternalRunTime(
        DateTimeOffset? sent,
        DateTimeOffset? shown,
        DateTimeOffset? counted
    )
    {
        var latest = shown is null || sent > shown ? sent : shown;
        return counted is null || latest > counted ? latest : null;
    }

    // A job saved through the Dkron API must survive an export and import through the native API.
    private static void ValidateRoundTrip(JobDefinition definition)
    {
        using var json = JsonDocument.Parse(JobDocument.ToJson(definition));
        if (!JobDocument.TryRead(json.RootElement, null, out _, out var problems))
            throw CreateValidationError(string.Join("; ", problems.Take(5).Select(p => $"{p.Field} {p.Message}")));
    }

    // Each note is a response header, and clients and proxies limit their number.
    private const int MaxDependentJobNotes = 5;

    private static IEnumerable<string> DescribeIgnoredFields(DkronJob sent, JobView? stored)
    {
        var children = (sent.DependentJobs ?? [])
            .Where(child => stored?.Dependents.Any(f => f.Value == child) != true)
            .ToList();
        foreach (var child in children.Take(MaxDependentJobNotes))
            yield return $"dependent_jobs: {child} runs after this job once it names it as its parent_job; until then it is only kept in the list";
        if (children.Count > MaxDependentJobNotes)
            yield return $"dependent_jobs: and so do {children.Count - MaxDependentJobNotes} more";
        foreach (var idle in DkronProcessors.DescribeUnsupported(sent.Processors))
            yield return idle;
        foreach (var field in sent.UnknownFields.Take(10))
            yield return $"the field {field} is none of Dkron v4's and was not taken";
    }

    private static DkronRefusal CreateValidationError(string message) => new($"Job validation failed: {message}.");

    private static Target KeepIndependentNodes(Target sent, Target stored) =>
        sent with
        {
            Independent = stored.Independent && sent.Nodes is null,
        };
}
