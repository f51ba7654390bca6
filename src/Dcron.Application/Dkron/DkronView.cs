namespace Dcron.Application.Dkron;

/// <summary>Presents a job in Dkron's format: derived from its definition, with the original spelling of a Dkron client
/// where that still applies.</summary>
internal static class DkronView
{
    /// <summary>Marks a job from a watched crontab, so that a copy or backup of it is never saved as an ordinary
    /// job.</summary>
    public const string CrontabMetadataKey = "watched-crontab";

    public static DkronJob FromJob(JobView view, DateTimeOffset now)
    {
        var definition = view.Definition;
        var tally = view.Counters;
        var extra = DkronExtraFields.FromDefinition(definition);
        return ApplyExtraFields(FromDefinition(definition), extra, definition) with
        {
            Disabled = view.Pause is { Rule: null },
            // Keep the dependent jobs in the order in which the client listed them.
            DependentJobs = [.. (extra.FieldValues.DependentJobs ?? []).Union(view.Dependents.Select(f => f.Value))],
            Status = GetStatus(view) ?? extra.FieldValues.Status,
            SuccessCount = tally.Succeeded + extra.FieldValues.SuccessCount,
            ErrorCount = tally.Failed + extra.FieldValues.ErrorCount,
            LastSuccessAt = Instants.Latest(tally.LastSuccess, extra.FieldValues.LastSuccessAt),
            LastErrorAt = Instants.Latest(tally.LastFailure, extra.FieldValues.LastErrorAt),
            NextRunAt = GetNextRunTime(view, now),
        };
    }

    /// <summary>Converts the definition alone, ignoring its stored Dkron fields.</summary>
    public static DkronJob FromDefinition(JobDefinition job)
    {
        var (executor, config) = DkronWork.ToDkronExecutor(job);
        return new DkronJob
        {
            Name = job.Name.Value,
            TimeZone = job.Schedule.TimeZone ?? "",
            Schedule = DkronSchedule.Format(job.Schedule),
            ParentJob = DkronSchedule.GetParentJobName(job.Schedule),
            Owner = job.Owner.Name,
            OwnerEmail = job.Owner.Email,
            Tags = DkronTags.ToTags(job.Target),
            Metadata = job.Crontab is { } source
                ? job.Labels.SetItem(CrontabMetadataKey, source.ToString())
                : job.Labels,
            Retries = job.Retry.Attempts - 1,
            Processors = DkronProcessors.ToProcessors(job.CopyOutput),
            Concurrency = job.Overlap == OverlapPolicy.Allow ? DkronJob.ConcurrencyAllow : DkronJob.ConcurrencyForbid,
            Executor = executor,
            ExecutorConfig = config,
            Ephemeral = job.Ephemeral,
            StartsAt = job.StartsAt,
            ExpiresAt = job.ExpiresAt,
        };
    }

    private static DkronJob ApplyExtraFields(DkronJob plain, DkronExtraFields extra, JobDefinition definition)
    {
        var written = extra.FieldValues with { Name = plain.Name };
        var job = plain with
        {
            DisplayName = written.DisplayName,
            Processors = DkronProcessors.MergeWithOutputCopies(written.Processors, definition.CopyOutput),
        };
        if (
            extra.HasField("schedule")
            && MatchesParsedValue(definition.Schedule, () =>
                DkronSchedule.ToSchedule(written.Schedule, written.TimeZone, definition.Name, plain.ParentJob)
            )
        )
            job = job with { Schedule = written.Schedule, TimeZone = written.TimeZone };
        if (
            extra.HasField("executor")
            && MatchesParsedValue((definition.Work, definition.Timeout), () =>
                DkronWork.FromDkronJob(written) is var work ? (work.Work, work.Timeout) : default
            )
        )
            job = job with { Executor = written.Executor, ExecutorConfig = written.ExecutorConfig };
        if (
            extra.HasField("tags")
            && MatchesParsedValue(definition.Target, () =>
                DkronTags.ToTarget(written.Tags, definition.Target.Tags.ContainsKey)
            )
        )
            job = job with { Tags = written.Tags };
        if (extra.HasField("concurrency") && definition.Overlap == OverlapPolicy.Allow)
            job = job with { Concurrency = written.Concurrency };
        return job;
    }

    private static bool MatchesParsedValue<T>(T present, Func<T> written)
    {
        try
        {
            return EqualityComparer<T>.Default.Equals(present, written());
        }
        catch (DkronRefusal)
        {
            return false;
        }
    }

    // Dkron's status for the latest execution. Skipped and cancelled ones are ignored, because Dkron would not record
    // them.
    private static string? GetStatus(JobView view)
    {
        foreach (var last in view.LastOutcomes)
        {
            if (last.Outcome == Outcome.Succeeded)
                return "success";
            if (last.Outcome is Outcome.Failed or Outcome.TimedOut or Outcome.Lost)
                return "failed";
        }

        return null;
    }

    // As in Dkron, the next run time is starts_at while that is in the future, and a disabled job has one too. A
    // quarantined job's schedule is not evaluated, because it may throw.
    private static DateTimeOffset? GetNextRunTime(JobView view, DateTimeOffset now)
    {
        if (view.Definition.StartsAt > now)
            return view.Definition.StartsAt;
        if (view.Pause is null && !view.NextDueTimes.IsEmpty)
            return view.NextDueTimes[0];
        return view.QuarantineReason is null ? view.Definition.NextDue(now) : null;
    }
}
