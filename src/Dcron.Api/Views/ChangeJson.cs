using System.Text.Json;
using Dcron.Api.Http;
using Dcron.Application.Changes;
using Dcron.Core.Changes;
using Dcron.Core.Primitives;

namespace Dcron.Api.Views;

/// <summary>Forecasts and changes as the API tells them.</summary>
internal static class ChangeJson
{
    public static JsonAnswer Forecast(Proposal proposal, IEnumerable<Impact> impacts, Spread? spread, MadeChange? undoes) => new(200, json =>
    {
        json.WriteStartObject();
        json.WriteString("title"u8, proposal.Title);
        json.WriteNumber("steps"u8, proposal.Steps.Length);
        if (undoes is null) json.WriteString("fingerprint"u8, proposal.Fingerprint());
        else json.WriteString("undoes"u8, undoes.Id);
        WriteAll(json, "impacts"u8, impacts, impact => Write(json, impact));
        WriteAll(json, "leftOut"u8, proposal.LeftOut, remark => Write(json, remark));
        if (spread is not null)
        {
            WriteAll(json, "curveBefore"u8, spread.Before, jobs => json.WriteNumberValue(jobs));
            WriteAll(json, "curveAfter"u8, spread.After, jobs => json.WriteNumberValue(jobs));
        }

        json.WriteEndObject();
    });

    public static void Write(Utf8JsonWriter json, MadeChange change)
    {
        var run = change.Latest;
        json.WriteStartObject();
        json.WriteString("id"u8, change.Id);
        json.WriteString("title"u8, change.Proposal.Title);
        json.WriteTime("at"u8, change.At);
        json.WriteString("by"u8, change.By);
        json.WriteString("state"u8, change.State);
        json.WriteNumber("steps"u8, run.Count);
        json.WriteNumber("done"u8, run.Done);
        json.WriteBoolean("canUndo"u8, change.CanUndo);
        WriteAll(json, "refused"u8, run.Refused, remark => Write(json, remark));
        WriteAll(json, "leftOut"u8, change.Proposal.LeftOut, remark => Write(json, remark));
        WriteAll(json, "unreached"u8, run.Unreached, node => json.WriteStringValue(node));
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, Impact impact)
    {
        json.WriteStartObject();
        json.WriteString("kind"u8, JsonNamingPolicy.KebabCaseLower.ConvertName(impact.Kind.ToString()));
        json.WriteString("text"u8, impact.Text);
        json.WriteBoolean("harm"u8, impact.IsHarm);
        json.WriteNumber("jobs"u8, impact.Jobs);
        json.WriteNumber("runs"u8, impact.Runs);
        WriteAll(json, "named"u8, impact.Named, job =>
        {
            json.WriteStartObject();
            json.WriteString("name"u8, job.Name.Value);
            json.WriteTime("before"u8, job.Before);
            json.WriteTime("after"u8, job.After);
            json.WriteEndObject();
        });
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, Remark remark)
    {
        json.WriteStartObject();
        json.WriteString("name"u8, remark.Thing);
        json.WriteString("reason"u8, remark.Text);
        json.WriteEndObject();
    }

    private static void WriteAll<T>(Utf8JsonWriter json, ReadOnlySpan<byte> name, IEnumerable<T> items, Action<T> write)
    {
        json.WriteStartArray(name);
        foreach (var item in items) write(item);
        json.WriteEndArray();
    }
}
