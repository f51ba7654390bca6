using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Views;

internal static class ViewJsonPauses
{
    public static void Write(Utf8JsonWriter json, PauseRule rule) => Write(json, rule, change: null, []);

    public static void Write(Utf8JsonWriter json, PauseRule rule, JobChange? change, ImmutableArray<string> unreached)
    {
        json.WriteStartObject();
        json.WriteString("id"u8, rule.Id);
        json.WriteString("label"u8, rule.Label?.ToString());
        json.WriteTime("at"u8, rule.At);
        json.WriteString("reason"u8, rule.Reason);
        json.WriteString("by"u8, rule.By);
        json.WriteTime("until"u8, rule.Until);
        if (change is { } what) json.WriteString("change"u8, Word(what));
        if (!unreached.IsEmpty) ViewJsonJobs.WriteNames(json, "unreached"u8, unreached);
        json.WriteEndObject();
    }

    internal static string Word(JobChange change) => change.ToString().ToLowerInvariant();
}
