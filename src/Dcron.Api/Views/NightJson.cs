using System.Text.Json;
using Dcron.Api.Http;
using Dcron.Application.Night;
using Dcron.Core.Night;
using Dcron.Core.Primitives;

namespace Dcron.Api.Views;

/// <summary>The report as the API tells it.</summary>
internal static class NightJson
{
    public static void Write(Utf8JsonWriter json, NightReport report)
    {
        json.WriteStartObject();
        json.WriteTime("from"u8, report.Question.Window.From);
        json.WriteTime("to"u8, report.Question.Window.To);
        json.WriteString("summary"u8, NightText.Subject(report));
        json.WriteBoolean("quiet"u8, report.IsQuiet);
        json.WriteBoolean("complete"u8, report.IsComplete);
        json.WriteStartObject("counts"u8);
        json.WriteNumber("due"u8, report.Counts.Due);
        foreach (var fate in Enum.GetValues<Fate>()) json.WriteNumber(Name(fate), report.Counts[fate]);
        json.WriteEndObject();
        ViewJsonJobs.WriteNames(json, "notes"u8, report.Notes);
        WriteAll(json, "groups"u8, report.Groups, group => Write(json, group));
        json.WriteEndObject();
    }

    public static void Write(Utf8JsonWriter json, Rerun rerun)
    {
        json.WriteStartObject();
        json.WriteString("dueTime"u8, rerun.DueTime.ToString());
        json.WriteString("executionId"u8, rerun.Execution?.ToString());
        json.WriteString("refusal"u8, rerun.Refusal);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, NightGroup group)
    {
        json.WriteString("fate"u8, Name(group.Root.Fate));
        json.WriteBoolean("needsLook"u8, group.NeedsLook);
        json.WriteString("summary"u8, group.Sentence());
        json.WriteString("cause"u8, group.Cause);
        json.WriteString("since"u8, group.Since);
        ViewJsonJobs.WriteNames(json, "jobs"u8, [.. group.Jobs.Select(job => job.Value)]);
        json.WriteNumber("count"u8, group.Roots.Length);
        ViewJsonJobs.WriteNames(json, "downstream"u8, [.. group.Downstream.Select(due => due.Job.Value).Distinct()]);
        json.WriteNumber("downstreamCount"u8, group.Downstream.Length);
        json.WriteTime("due"u8, group.Root.Due);
        json.WriteString("executionId"u8, group.Root.Entry.Execution?.ToString());
        ViewJsonJobs.WriteNames(json, "rerun"u8, [.. group.Reruns.Select(due => due.ToString())]);
        WriteAll(json, "chain"u8, group.Chain, step =>
        {
            json.WriteString("job"u8, step.Job.Value);
            json.WriteNumber("depth"u8, step.Depth);
            json.WriteString("state"u8, step.State);
            json.WriteString("executionId"u8, step.Due?.Entry.Execution?.ToString());
        });
        if (group.Comparison is not { } comparison) return;

        json.WriteStartObject("comparison"u8);
        json.WriteString("lastGood"u8, comparison.LastGood?.ToString());
        WriteAll(json, "differences"u8, comparison.Differences, difference => Write(json, difference));
        WriteAll(json, "edits"u8, comparison.Edits, edit => Write(json, edit));
        ViewJsonJobs.WriteNames(json, "authors"u8, comparison.Authors);
        json.WriteTime("editedAt"u8, comparison.EditedAt);
        ViewJsonJobs.WriteNames(json, "lines"u8, comparison.Lines);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, Difference difference)
    {
        json.WriteString("what"u8, difference.What);
        json.WriteString("before"u8, difference.Before);
        json.WriteString("after"u8, difference.After);
    }

    private static void WriteAll<T>(Utf8JsonWriter json, ReadOnlySpan<byte> name, IEnumerable<T> items, Action<T> members)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStartObject();
            members(item);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static string Name(Fate fate) => JsonNamingPolicy.CamelCase.ConvertName(fate.ToString());
}
