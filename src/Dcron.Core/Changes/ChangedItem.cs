using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;

namespace Dcron.Core.Changes;

/// <summary>How to revert one item.</summary>
/// <param name="Step">Null if no step is needed or possible.</param>
/// <param name="ConflictMessage">Explains which part cannot be reverted, with field names but never values. Null if there is
/// no conflict.</param>
public sealed record Reversal(ChangeStep? Step, string? ConflictMessage = null);

/// <summary>One job, calendar, pause or drain with its steps in one change, oldest first. It is the unit of an
/// undo.</summary>
public sealed record ChangedItem(StepTarget TargetKind, string Name, ImmutableArray<RecordedStep> Steps)
{
    private const string UnknownStateMessage =
        "its earlier state was not recorded, because it was too large or was changed by two requests at once, or it has since been redacted";

    private delegate bool Reader<T>(JsonElement root, out T? document, out IReadOnlyList<Problem> problems);

    /// <summary>The same text as <see cref="ChangeStep.Subject"/>.</summary>
    public string Subject =>
        TargetKind switch
        {
            StepTarget.Calendar => $"calendar {Name}",
            StepTarget.NodeDrain => $"node {Name}",
            StepTarget.LabelPause => Name.Length == 0 ? "all jobs" : $"all jobs with label {Name}",
            _ => Name,
        };

    public bool IsJob => TargetKind is StepTarget.Job or StepTarget.JobPause;

    /// <summary>The undo order. A calendar must exist while jobs refer to it, and a job must exist before it is
    /// paused.</summary>
    public int UndoOrder =>
        TargetKind switch
        {
            StepTarget.Calendar => WasCreatedOrRestored ? 3 : 0,
            StepTarget.Job => 1,
            _ => 2,
        };

    public string TitleVerb =>
        (TargetKind, Steps[^1].Action) switch
        {
            (StepTarget.Job or StepTarget.Calendar, StepAction.Deleted) => "Delete",
            (StepTarget.Calendar, _) => "Save",
            (StepTarget.Job, _) => Steps[0].Action switch
            {
                StepAction.Created => "Create",
                StepAction.Restored => "Restore",
                _ => "Edit",
            },
            (_, StepAction.Unknown) => "Change",
            (StepTarget.NodeDrain, var action) => action == StepAction.Deleted ? "Undrain" : "Drain",
            (_, var action) => action == StepAction.Deleted ? "Resume" : "Pause",
        };

    private bool WasCreatedOrRestored => Steps[0].Action is StepAction.Created or StepAction.Restored;

    private IEnumerable<RecordedStep> StepsWithSameTarget => Steps.Where(step => step.Target == TargetKind);

    /// <summary>Groups steps into items, sorted in undo order.</summary>
    public static ImmutableArray<ChangedItem> FromSteps(IEnumerable<RecordedStep> steps)
    {
        var created = new HashSet<string>();
        // Group a new job's pause with the job. Otherwise an undo that cannot delete the job would still resume it.
        var groups = steps.GroupBy(step =>
        {
            if (step is { Target: StepTarget.Job, Action: StepAction.Created or StepAction.Restored })
                created.Add(step.Name);
            var isOfNewJob = step.Target == StepTarget.JobPause && created.Contains(step.Name);
            return (Target: isOfNewJob ? StepTarget.Job : step.Target, step.Name);
        });
        var items = groups.Select(group => new ChangedItem(group.Key.Target, group.Key.Name, [.. group]));
        return [.. items.OrderBy(item => item.UndoOrder)];
    }

    /// <summary>A title such as <c>Delete 3 jobs</c>.</summary>
    public static string BuildTitle(IReadOnlyList<ChangedItem> items)
    {
        var verb = items.Select(item => item.TitleVerb).Distinct().ToList() is [var only] ? only : "Change";
        var things = items.Select(item => item.Subject).Distinct().ToList();
        return things is [var one]
            ? $"{verb} {one}"
            : $"{verb} {things.Count:N0} {(items.All(item => item.IsJob) ? "jobs" : "items")}";
    }

    /// <param name="present">The current definition, or null if the job does not exist.</param>
    public Reversal Revert(JobDefinition? present)
    {
        var name = JobId.Parse(Name);
        var (wanted, conflict) = Revert(
            present,
            JobDocument.ToJson,
            (JsonElement root, out JobDefinition? job, out IReadOnlyList<Problem> problems) =>
                JobDocument.TryReadStored(root, name, out job, out problems)
        );
        if (Equals(wanted, present))
            return new Reversal(null, conflict);
        var deletion = present is null
            ? StepsWithSameTarget.LastOrDefault(step => step.Action == StepAction.Deleted)
            : null;
        var pause = deletion is null ? null : RecordedStep.ReadPause(JsonNode.Parse(deletion.Data)!["pause"]);
        return new Reversal(new ChangeStep.Job(name, present, wanted) { PauseAtDeletion = pause }, conflict);
    }

    /// <param name="present">The current definition, or null if the calendar does not exist.</param>
    public Reversal Revert(CalendarDefinition? present)
    {
        var name = CalendarId.Parse(Name);
        var (wanted, conflict) = Revert(
            present,
            CalendarDocument.ToJson,
            (JsonElement root, out CalendarDefinition? calendar, out IReadOnlyList<Problem> problems) =>
                CalendarDocument.TryRead(root, name, out calendar, out problems)
        );
        return new Reversal(Equals(wanted, present) ? null : new ChangeStep.Calendar(name, present, wanted), conflict);
    }

    /// <summary>Builds the step that restores the earlier pause or drain. Conflicts with the current state are detected
    /// only when that step is executed.</summary>
    public Reversal RevertPauseOrDrain()
    {
        if (Steps.Any(step => step.Action == StepAction.Unknown))
            return new Reversal(null, UnknownStateMessage);
        var first = JsonNode.Parse(Steps[0].Data)!;
        var earlier = RecordedStep.ReadPause(first["before"]);
        var made = RecordedStep.ReadPause(JsonNode.Parse(Steps[^1].Data)!["after"]);
        ChangeStep.Hold hold = TargetKind switch
        {
            StepTarget.JobPause => new ChangeStep.JobPause(JobId.Parse(Name), earlier),
            StepTarget.NodeDrain => new ChangeStep.NodeDrain(Name, earlier),
            _ => new ChangeStep.LabelPause(
                first["label"] is { } label ? new JobLabel((string)label[0]!, (string)label[1]!) : null,
                earlier
            ),
        };
        return new Reversal(earlier == made ? null : hold with { Before = made });
    }

    private (T? Wanted, string? Conflict) Revert<T>(T? present, Func<T, string> write, Reader<T> read)
        where T : class
    {
        var state = present;
        var kept = new List<string>();
        var noun = TargetKind == StepTarget.Job ? "job" : "calendar";
        foreach (var step in StepsWithSameTarget.Reverse())
        {
            switch (step.Action)
            {
                case StepAction.Created or StepAction.Restored:
                    if (state is not null && RecordedStep.HashDocument(write(state)) != step.Data)
                        return (present, "it was edited later, so it is not deleted; undo that edit first");
                    state = null;
                    break;
                case StepAction.Deleted:
                    if (!read(JsonElement.Parse(step.Data).GetProperty("document"), out var deleted, out var problems))
                        return Invalid("its recorded definition is no longer valid", problems);
                    if (state is not null && !state.Equals(deleted))
                        return (present, $"another {noun} with this name now exists");
                    state = deleted;
                    break;
                case StepAction.Edited when state is null:
                    return (present, "it has been deleted");
                case StepAction.Edited:
                    var patch = FieldPatch.Parse(step.Data);
                    var (document, conflicts) = patch.Revert(JsonNode.Parse(write(state))!.AsObject());
                    kept.AddRange(conflicts);
                    if (!read(JsonElement.Parse(document.ToJsonString()), out state, out problems))
                        return Invalid("the old values are not valid together with a later edit", problems);
                    break;
                default:
                    return (present, UnknownStateMessage);
            }
        }

        if (kept.Count == 0)
            return (state, null);
        var rest = Equals(state, present) ? "" : "; other fields are reverted";
        return (state, $"a later edit of {NameList.Summarize([.. kept.Distinct()])} is kept{rest}");

        (T?, string?) Invalid(string why, IReadOnlyList<Problem> found) =>
            (present, $"{why}: see {NameList.Summarize([.. found.Select(problem => problem.Field).Distinct()])}");
    }
}
