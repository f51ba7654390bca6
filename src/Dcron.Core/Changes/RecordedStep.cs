using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;

namespace Dcron.Core.Changes;

/// <summary>The values of this enum and the next two are persisted, so only append new ones.</summary>
public enum StepTarget
{
    Job = 1,
    Calendar = 2,
    JobPause = 3,
    LabelPause = 4,
    NodeDrain = 5,
}

public enum StepAction
{
    /// <summary>Also used when a pause or drain is set or replaced.</summary>
    Created = 1,
    Edited = 2,
    Deleted = 3,
    Restored = 4,

    /// <summary>The item was changed, but its earlier state is unknown.</summary>
    Unknown = 5,
}

public enum StepState
{
    Applied = 1,
    Reverted = 2,

    /// <summary>The step was recorded before its command ran, and the command changed nothing.</summary>
    Withdrawn = 3,
}

/// <summary>One command's effect as the change log stores it: only as much as an undo needs.</summary>
/// <param name="Name">The job, calendar or node name, or the label of a pause. Empty for the pause of all jobs.</param>
/// <param name="Data">A creation has a hash of the document, an edit its <see cref="FieldPatch"/>, and a deletion the
/// document. It may hold secrets.</param>
public sealed record RecordedStep(StepTarget Target, string Name, StepAction Action, string Data)
{
    /// <summary>A larger step is recorded as <see cref="StepAction.Unknown"/>, so that every step fits into a
    /// message.</summary>
    public const int MaxBytes = 3 * 1024 * 1024;

    private static readonly JsonSerializerOptions CompactJsonOptions = new()
    {
        Encoder = JobDocument.WriterOptions.Encoder,
    };

    /// <summary>Unique within its change, so that a repeated message adds nothing.</summary>
    public long Id { get; init; }

    public StepState State { get; init; } = StepState.Applied;

    /// <summary>An upper bound on the step's encoded size.</summary>
    public int EstimatedSizeBytes => 48 + Encoding.UTF8.GetByteCount(Name) + Encoding.UTF8.GetByteCount(Data);

    /// <summary>Predicts the steps that a command will cause, given the job's current state.</summary>
    public static IReadOnlyList<RecordedStep> PredictSteps(JobCommand command, JobView? present)
    {
        var name = command.Job.Value;
        var own = PauseConversions.FromJob(present);
        return (command, present) switch
        {
            (JobCommand.Put put, null) => [ForCreation(put)],
            (_, null) => [],
            (JobCommand.Put { Expected: { } seen }, _) when seen == JobVersion.Absent => [],
            (JobCommand.Put put, _) =>
            [
                .. ForDocumentChange(StepTarget.Job, name, present.Definition, put.Definition, JobDocument.ToJson),
                .. ForPauseOrDrain(StepTarget.JobPause, name, null, present.Pause is null ? put.Paused : null),
            ],
            (JobCommand.Delete, _) => [ForDeletion(StepTarget.Job, name, JobDocument.ToJson(present.Definition), own)],
            (JobCommand.Pause asked, _) => ForPauseOrDrain(
                StepTarget.JobPause,
                name,
                own,
                new Pause(default, asked.Reason) { By = asked.By, Until = asked.Until }
            ),
            (JobCommand.Resume, _) => ForPauseOrDrain(StepTarget.JobPause, name, own, null),
            _ => [],
        };
    }

    /// <summary>
    /// The steps that the command caused. The reply's revision reveals any concurrent edit since
    /// <paramref name="present"/> was read.
    /// </summary>
    public static IReadOnlyList<RecordedStep> GetActualSteps(
        JobCommand command,
        JobView? present,
        IReadOnlyList<RecordedStep> expected,
        JobReply reply
    )
    {
        if (reply is not JobReply.Accepted { Change: not JobChange.None } accepted)
            return [];
        if (command is JobCommand.Put put && accepted.Change == JobChange.Created)
            return expected is [{ Target: StepTarget.Job, Action: StepAction.Created or StepAction.Restored }]
                ? expected
                : [ForCreation(put)];
        var isDefinition = command is JobCommand.Put or JobCommand.Delete;
        var edits = command is JobCommand.Put ? expected.Count(step => step.Target == StepTarget.Job) : 0;
        if (expected.Count > 0 && (!isDefinition || accepted.Revision == present?.Revision + edits))
            return expected;
        var target = isDefinition ? StepTarget.Job : StepTarget.JobPause;
        return [new RecordedStep(target, command.Job.Value, StepAction.Unknown, "")];
    }

    public static IReadOnlyList<RecordedStep> ForCalendar(
        CalendarId name,
        CalendarDefinition? before,
        CalendarDefinition? after
    ) => ForDocumentChange(StepTarget.Calendar, name.Value, before, after, CalendarDocument.ToJson);

    /// <param name="label">Null for the pause of all jobs.</param>
    public static IReadOnlyList<RecordedStep> ForLabelPause(JobLabel? label, Pause? before, Pause? after) =>
        ForPauseOrDrain(StepTarget.LabelPause, label?.ToString() ?? "", before, after, label);

    public static IReadOnlyList<RecordedStep> ForDrain(string node, Pause? before, Pause? after) =>
        ForPauseOrDrain(StepTarget.NodeDrain, node, before, after);

    internal static string HashDocument(string document) => $"{StableHash.Compute(document):x16}";

    internal static Pause? ReadPause(JsonNode? pause)
    {
        if (pause is null)
            return null;

        return new Pause(default, (string)pause["reason"]!)
        {
            By = (string)pause["by"]!,
            Until = (long?)pause["until"] is { } until ? DateTimeOffset.FromUnixTimeMilliseconds(until) : null,
            ByAdministrator = (bool)pause["byAdministrator"]!,
        };
    }

    private static JsonObject? WritePause(Pause? pause) =>
        pause is null
            ? null
            : new JsonObject
            {
                ["reason"] = pause.Reason,
                ["by"] = pause.By,
                ["until"] = pause.Until?.ToUnixTimeMilliseconds(),
                ["byAdministrator"] = pause.ByAdministrator,
            };

    private static RecordedStep ForCreation(JobCommand.Put put)
    {
        var action = put.Restores is null ? StepAction.Created : StepAction.Restored;
        return new(StepTarget.Job, put.Job.Value, action, HashDocument(JobDocument.ToJson(put.Definition)));
    }

    // Store the document, because the trash keeps no ephemeral jobs and only one job per name.
    private static RecordedStep ForDeletion(StepTarget target, string name, string document, Pause? pause)
    {
        var data = new JsonObject { ["document"] = JsonNode.Parse(document), ["pause"] = WritePause(pause) };
        return CreateWithinLimit(target, name, StepAction.Deleted, data);
    }

    private static IReadOnlyList<RecordedStep> ForDocumentChange<T>(
        StepTarget target,
        string name,
        T? before,
        T? after,
        Func<T, string> write
    )
        where T : class
    {
        if (Equals(before, after))
            return [];
        if (before is null)
            return [new RecordedStep(target, name, StepAction.Created, HashDocument(write(after!)))];
        if (after is null)
            return [ForDeletion(target, name, write(before), pause: null)];
        var old = JsonNode.Parse(write(before))!.AsObject();
        var patch = FieldPatch.FromDifference(old, JsonNode.Parse(write(after))!.AsObject());
        return [CreateWithinLimit(target, name, StepAction.Edited, patch.ToJson())];
    }

    private static IReadOnlyList<RecordedStep> ForPauseOrDrain(
        StepTarget target,
        string name,
        Pause? before,
        Pause? after,
        JobLabel? label = null
    )
    {
        if ((before?.Reason, before?.By, before?.Until) == (after?.Reason, after?.By, after?.Until))
            return [];
        var data = new JsonObject { ["before"] = WritePause(before), ["after"] = WritePause(after) };
        if (label is { } known)
            data["label"] = new JsonArray(known.Name, known.Value);
        return [CreateWithinLimit(target, name, after is null ? StepAction.Deleted : StepAction.Created, data)];
    }

    private static RecordedStep CreateWithinLimit(StepTarget target, string name, StepAction action, JsonNode data)
    {
        var step = new RecordedStep(target, name, action, data.ToJsonString(CompactJsonOptions));
        return step.EstimatedSizeBytes <= MaxBytes ? step : new(target, name, StepAction.Unknown, "");
    }
}
