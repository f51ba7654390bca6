using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Core.Definitions;

namespace Dcron.Core.Crontabs;

/// <summary>
/// What an import remembers in a job. The source is a label, so that jobs can be listed by it. <c>foreign.crontab</c> lists the fields that
/// the crontab set, and repeats the job's name: a copy of the job under another name has the label too, but no import created it.
/// </summary>
public static class ImportRecord
{
    public const string SourceLabel = "crontab-source";

    private const string Key = "crontab";

    /// <summary>The source that may prune the job; null: none may.</summary>
    public static string? SourceOf(JobDefinition job) =>
        job.Labels.TryGetValue(SourceLabel, out var source) && Member(job, "job") is { ValueKind: JsonValueKind.String } name
        && name.ValueEquals(job.Name.Value)
            ? source
            : null;

    /// <summary>Whether the job was read by a viewer or an operator, for whom the record is masked.</summary>
    public static bool IsMasked(JobDefinition job) => job.Foreign.GetValueOrDefault(Key) == SecretNames.Mask;

    /// <summary>The job without what the import has added.</summary>
    internal static JobDefinition Remove(JobDefinition job) => job with { Labels = job.Labels.Remove(SourceLabel), Foreign = job.Foreign.Remove(Key) };

    /// <summary>The fields that the previous import set; null: the job has no readable record.</summary>
    internal static IEnumerable<string>? FieldsOf(JobDefinition job) =>
        Member(job, "fields") is { ValueKind: JsonValueKind.Array } fields ? fields.EnumerateArray().Select(field => field.ToString()) : null;

    internal static JobDefinition Write(JobDefinition job, IEnumerable<string> fields, string? source)
    {
        var record = new JsonObject { ["job"] = job.Name.Value, ["fields"] = new JsonArray([.. fields.Select(field => (JsonNode)field)]) };
        return job with
        {
            Labels = source is null ? job.Labels.Remove(SourceLabel) : job.Labels.SetItem(SourceLabel, source),
            Foreign = job.Foreign.SetItem(Key, record.ToJsonString()),
        };
    }

    // Anyone who can edit the job can put any text there.
    private static JsonElement? Member(JobDefinition job, string name)
    {
        if (!job.Foreign.TryGetValue(Key, out var text)) return null;
        try
        {
            return JsonElement.Parse(text) is { ValueKind: JsonValueKind.Object } record && record.TryGetProperty(name, out var member) ? member : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
