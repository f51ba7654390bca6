namespace Dcron.Core.Changes;

/// <summary>One change in the <see cref="ChangeHistory"/>. It is mutable, because a bulk change grows to thousands of
/// steps in small updates.</summary>
internal sealed class StoredChange
{
    private const int MaxExampleSubjects = 3;

    private readonly List<RecordedStep> steps = [];
    private readonly Dictionary<long, int> stepIndexById = [];
    private ChangeSummary summary;
    private bool areItemCountsCurrent;
    private int stepBytes;
    private int nonWithdrawnStepCount;
    private DateTimeOffset progressReportedAt;

    public StoredChange(SavedChange saved)
    {
        summary = saved.Summary;
        LastStepAt = saved.LastStepAt;
        progressReportedAt = saved.ReportedAt;
        foreach (var step in saved.Steps)
            AddStep(step);
    }

    public ChangeHeader Header => summary.Header;

    /// <summary>The time of the last step, by the clock of the node that recorded it.</summary>
    public DateTimeOffset LastStepAt { get; private set; }

    /// <summary>Withdrawn steps stay in the list, so that indexes remain valid between pages.</summary>
    public IReadOnlyList<RecordedStep> Steps => steps;

    public int EstimatedSizeBytes =>
        256 + stepBytes + (summary.Doing?.EstimatedBytes ?? 0) + (summary.Undoing?.EstimatedBytes ?? 0);

    /// <summary>Whether the change had no effect and has no result to show.</summary>
    public bool IsEmpty => nonWithdrawnStepCount == 0 && summary is { Doing: null, IsTooLarge: false };

    public SavedChange ToSavedChange() => new(summary, [.. steps], LastStepAt, progressReportedAt);

    public void MarkAsPrecedingHistoryGap() =>
        summary = summary.PrecedesGap ? summary : summary with { PrecedesGap = true };

    /// <summary>Drops the job's documents, so that its edits and deletions can no longer be undone.</summary>
    public void Redact(JobId job)
    {
        for (var i = 0; i < steps.Count; i++)
        {
            if (
                steps[i] is not { Target: StepTarget.Job, Action: StepAction.Edited or StepAction.Deleted } step
                || step.Name != job.Value
            )
                continue;
            steps[i] = step with { Action = StepAction.Unknown, Data = "" };
            stepBytes += steps[i].EstimatedSizeBytes - step.EstimatedSizeBytes;
        }
    }

    public ChangeSummary Summarize(DateTimeOffset now)
    {
        if (!areItemCountsCurrent && !summary.IsTooLarge)
            RecountItems();
        var isUnfinished = (summary.Undoing ?? summary.Doing) is { IsOver: false };
        var isReported = now - progressReportedAt < ChangeHistory.ProgressReportTimeout;
        return summary with { IsRunning = isUnfinished && isReported };
    }

    public void Apply(ChangeUpdate update, DateTimeOffset now)
    {
        if (!update.Steps.IsEmpty)
        {
            LastStepAt = update.Header.At;
            summary = summary with { PrecedesGap = false };
        }
        foreach (var step in update.Steps)
            AddStep(step);
        foreach (var id in update.Withdrawn)
            MarkStepWithdrawnOrReverted(id, StepState.Withdrawn);
        foreach (var id in update.Reverted)
            MarkStepWithdrawnOrReverted(id, StepState.Reverted);
        if (stepBytes > ChangeHistory.MaxChangeBytes)
            DiscardSteps();
        if (update.Doing is { } doing)
        {
            summary = summary with { Doing = doing };
            progressReportedAt = now;
        }
        if (update.Undoing is not { } undoing || (undoing.RunId != summary.Undoing?.RunId && !Summarize(now).CanUndo))
            return;
        var isPartly = summary.IsPartlyReverted || undoing.Refused.Any(remark => remark.IsPartial);
        summary = summary with { Undoing = undoing, IsPartlyReverted = isPartly };
        progressReportedAt = now;
    }

    private void AddStep(RecordedStep step)
    {
        if (summary.IsTooLarge || !stepIndexById.TryAdd(step.Id, steps.Count))
            return;
        steps.Add(step);
        stepBytes = stepBytes + step.EstimatedSizeBytes;
        areItemCountsCurrent = false;
        if (step.State != StepState.Withdrawn)
            nonWithdrawnStepCount++;
    }

    // Drop the data as soon as no undo needs it, because it may contain secrets.
    private void MarkStepWithdrawnOrReverted(long id, StepState state)
    {
        if (!stepIndexById.TryGetValue(id, out var index) || steps[index] is not { State: StepState.Applied } step)
            return;
        steps[index] = step with { State = state, Data = "" };
        stepBytes = stepBytes - step.EstimatedSizeBytes + steps[index].EstimatedSizeBytes;
        areItemCountsCurrent = false;
        if (state == StepState.Withdrawn)
            nonWithdrawnStepCount--;
        else
            summary = summary.IsPartlyReverted ? summary : summary with { IsPartlyReverted = true };
    }

    // Discard all steps, or a partial undo would look like a complete one.
    private void DiscardSteps()
    {
        RecountItems();
        var title = Header.Title.Length > 0 ? Header.Title : $"{summary.Title} or more";
        summary = summary with { IsTooLarge = true, PendingItems = 0, Title = title };
        steps.Clear();
        stepIndexById.Clear();
        stepBytes = 0;
    }

    private void RecountItems()
    {
        var items = ChangedItem.FromSteps(steps.Where(step => step.State != StepState.Withdrawn));
        summary = summary with
        {
            Title = Header.Title.Length > 0 ? Header.Title : ChangedItem.BuildTitle(items),
            Items = items.Length,
            PendingItems = items.Count(item => item.Steps.Any(step => step.State == StepState.Applied)),
            Examples = [.. items.Select(item => item.Subject).Distinct().Take(MaxExampleSubjects)],
            IsAboutJobs = items.All(item => item.IsJob),
        };
        areItemCountsCurrent = true;
    }
}
