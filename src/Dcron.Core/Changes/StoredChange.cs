namespace Dcron.Core.Changes;

/// <summary>
/// One change in the <see cref="ChangeHistory"/>. It is mutable, because a bulk change grows to thousands of steps in
/// small updates.
/// </summary>
internal sealed class StoredChange
{
    private const int MaxExamples = 3;

    private readonly List<RecordedStep> steps = [];
    private readonly Dictionary<long, int> positions = [];
    private ChangeSummary summary;
    private bool isCounted;
    private int stepBytes;
    private int liveSteps;
    private DateTimeOffset reportedAt;

    public StoredChange(SavedChange saved)
    {
        summary = saved.Summary;
        LastStepAt = saved.LastStepAt;
        reportedAt = saved.ReportedAt;
        foreach (var step in saved.Steps)
            Add(step);
    }

    public ChangeHeader Header => summary.Header;

    /// <summary>The time of the last step, by the clock of the node that recorded it.</summary>
    public DateTimeOffset LastStepAt { get; private set; }

    /// <summary>Withdrawn steps stay in the list, so that indexes remain valid between pages.</summary>
    public IReadOnlyList<RecordedStep> Steps => steps;

    public int Bytes => 256 + stepBytes + (summary.Doing?.Bytes ?? 0) + (summary.Undoing?.Bytes ?? 0);

    /// <summary>Whether the change had no effect and has no result to show.</summary>
    public bool IsEmpty => liveSteps == 0 && summary is { Doing: null, IsTooLarge: false };

    public SavedChange Save() => new(summary, [.. steps], LastStepAt, reportedAt);

    public void MarkGap() => summary = summary.PrecedesGap ? summary : summary with { PrecedesGap = true };

    public ChangeSummary Summarize(DateTimeOffset now)
    {
        if (!isCounted && !summary.IsTooLarge)
            RecountItems();
        return summary with
        {
            IsRunning =
                (summary.Undoing ?? summary.Doing) is { IsOver: false } && now - reportedAt < ChangeHistory.Lease,
        };
    }

    public void Apply(ChangeUpdate update, DateTimeOffset now)
    {
        if (!update.Steps.IsEmpty)
        {
            LastStepAt = update.Header.At;
            summary = summary with { PrecedesGap = false };
        }
        foreach (var step in update.Steps)
            Add(step);
        foreach (var id in update.Withdrawn)
            CloseStep(id, StepState.Withdrawn);
        foreach (var id in update.Reverted)
            CloseStep(id, StepState.Reverted);
        if (stepBytes > ChangeHistory.MaxChangeBytes)
            DiscardSteps();
        if (update.Doing is { } doing)
        {
            summary = summary with { Doing = doing };
            reportedAt = now;
        }
        if (update.Undoing is not { } undoing || (undoing.RunId != summary.Undoing?.RunId && !Summarize(now).CanUndo))
            return;
        var isPartly = summary.IsPartlyReverted || undoing.Refused.Any(remark => remark.IsPartial);
        summary = summary with { Undoing = undoing, IsPartlyReverted = isPartly };
        reportedAt = now;
    }

    private void Add(RecordedStep step)
    {
        if (summary.IsTooLarge || !positions.TryAdd(step.Id, steps.Count))
            return;
        steps.Add(step);
        stepBytes = stepBytes + step.Bytes;
        isCounted = false;
        if (step.State != StepState.Withdrawn)
            liveSteps++;
    }

    // Drop the data as soon as no undo needs it, because it may contain secrets.
    private void CloseStep(long id, StepState state)
    {
        if (!positions.TryGetValue(id, out var position) || steps[position] is not { State: StepState.Applied } step)
            return;
        steps[position] = step with { State = state, Data = "" };
        stepBytes = stepBytes - step.Bytes + steps[position].Bytes;
        isCounted = false;
        if (state == StepState.Withdrawn)
            liveSteps--;
        else
            summary = summary.IsPartlyReverted ? summary : summary with { IsPartlyReverted = true };
    }

    // Discard all steps, or a partial undo would look like a complete one.
    private void DiscardSteps()
    {
        RecountItems();
        summary = summary with
        {
            IsTooLarge = true,
            PendingItems = 0,
            Title = Header.Title.Length > 0 ? Header.Title : $"{summary.Title} or more",
        };
        steps.Clear();
        positions.Clear();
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
            Examples = [.. items.Select(item => item.Subject).Distinct().Take(MaxExamples)],
            IsAboutJobs = items.All(item => item.IsJob),
        };
        isCounted = true;
    }
}
