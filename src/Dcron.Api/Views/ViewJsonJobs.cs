using System.Text.Json;
using Dcron.Api.Http;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Views;

/// <summary>Jobs as JSON: the members of the job document, and beside them what the system knows.</summary>
internal static class ViewJsonJobs
{
    public static void Write(Utf8JsonWriter json, JobView job) => Write(json, job, change: null, unreached: [], warnings: []);

    /// <summary>The job after a change.</summary>
    /// <param name="change">Null: is not said.</param>
    /// <param name="unreached">Nodes that may still start the old work; left out when there are none.</param>
    /// <param name="warnings">What keeps the job from doing as it says; left out when there are none.</param>
    public static void Write(Utf8JsonWriter json, JobView job, JobChange? change, IReadOnlyList<string> unreached, IReadOnlyList<string> warnings)
    {
        json.WriteStartObject();
        JobDocument.Write(json, job.Definition);
        json.WriteNumber("revision"u8, job.Revision);
        json.WriteTime("createdAt"u8, job.CreatedAt);
        json.WriteTime("updatedAt"u8, job.UpdatedAt);
        json.WriteString("state"u8, job.State);
        if (job.Fault is { } fault) json.WriteString("fault"u8, fault);
        WritePause(json, job.Pause);
        WriteTimes(json, job);
        json.WriteStartArray("open"u8);
        foreach (var execution in job.Open) ViewJsonExecutions.WriteOpen(json, execution);
        json.WriteEndArray();
        json.WriteStartArray("last"u8);
        foreach (var last in job.Last) Write(json, last);
        json.WriteEndArray();
        json.WriteStartArray("recent"u8);
        foreach (var outcome in job.Recent) json.WriteStringValue(outcome.ToString());
        json.WriteEndArray();
        ViewJsonFollows.Write(json, job);
        WriteWarnings(json, warnings);
        if (change is { } what) json.WriteString("change"u8, Word(what));
        if (unreached.Count > 0) WriteNames(json, "unreached"u8, unreached);
        json.WriteEndObject();
    }

    /// <summary>Nothing where there are none.</summary>
    public static void WriteWarnings(Utf8JsonWriter json, IReadOnlyList<string> warnings)
    {
        if (warnings.Count > 0) WriteNames(json, "warnings"u8, warnings);
    }

    public static void WriteNames(Utf8JsonWriter json, ReadOnlySpan<byte> member, IEnumerable<string> names)
    {
        json.WriteStartArray(member);
        foreach (var name in names) json.WriteStringValue(name);
        json.WriteEndArray();
    }

    /// <exception cref="ArgumentOutOfRangeException">The change has no word here.</exception>
    internal static string Word(JobChange change) => change switch
    {
        JobChange.None => "none",
        JobChange.Created => "created",
        JobChange.Updated => "updated",
        _ => throw new ArgumentOutOfRangeException(nameof(change), change, "This change leaves no job to show."),
    };

    internal static void WritePause(Utf8JsonWriter json, Pause? pause)
    {
        if (pause is null)
        {
            json.WriteNull("paused"u8);
            return;
        }

        json.WriteStartObject("paused"u8);
        json.WriteTime("at"u8, pause.At);
        json.WriteString("reason"u8, pause.Reason);
        json.WriteString("by"u8, pause.By);
        json.WriteTime("until"u8, pause.Until);
        json.WriteString("rule"u8, pause.Rule);
        json.WriteEndObject();
    }

    private static void WriteTimes(Utf8JsonWriter json, JobView job)
    {
        json.WriteStartArray("next"u8);
        foreach (var due in job.Next) json.WriteTimeValue(due);
        json.WriteEndArray();
        if (job.NextExcluded.IsEmpty) return;
        json.WriteStartArray("nextExcluded"u8);
        foreach (var excluded in job.NextExcluded)
        {
            json.WriteStartObject();
            json.WriteTime("due"u8, excluded.Due);
            json.WriteString("reason"u8, excluded.Reason);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter json, LastOutcome last)
    {
        json.WriteStartObject();
        json.WriteString("executionId"u8, last.Execution.ToString());
        json.WriteString("outcome"u8, last.Outcome.ToString());
        json.WriteString("reason"u8, last.Reason);
        json.WriteTime("at"u8, last.At);
        json.WriteEndObject();
    }
}
