using Dcron.Core.Definitions;

namespace Dcron.Core.Crontabs;

/// <summary>The import metadata of a job. The source is a label, so that jobs can be filtered by it.
/// <c>foreign.crontab</c> lists the fields that the crontab set. It also holds the job's name, so that a copy under
/// another name does not count as imported.</summary>
public static class ImportRecord
{
    public const string SourceLabel = "crontab-source";

    private const string ForeignFieldKey = "crontab";

    /// <summary>The import source that may prune the job, or null if there is none.</summary>
    public static string? FindSource(JobDefinition job) =>
        job.Labels.TryGetValue(SourceLabel, out var source)
        && ReadProperty(job, "job") is { ValueKind: JsonValueKind.String } name
        && name.ValueEquals(job.Name.Value)
            ? source
            : null;

    /// <summary>Whether the import record is masked, as it is for viewers and operators.</summary>
    public static bool IsMasked(JobDefinition job) =>
        job.Foreign.GetValueOrDefault(ForeignFieldKey) == SecretNames.Mask;

    internal static JobDefinition RemoveFromJob(JobDefinition job) =>
        job with
        {
            Labels = job.Labels.Remove(SourceLabel),
            Foreign = job.Foreign.Remove(ForeignFieldKey),
        };

    /// <summary>The fields that the previous import set, or null if the job has no readable record.</summary>
    internal static IEnumerable<string>? FindImportedFields(JobDefinition job) =>
        ReadProperty(job, "fields") is { ValueKind: JsonValueKind.Array } fields
            ? fields.EnumerateArray().Select(field => field.ToString())
            : null;

    internal static JobDefinition AddToJob(JobDefinition job, IEnumerable<string> fields, string? source)
    {
        var record = new JsonObject
        {
            ["job"] = job.Name.Value,
            ["fields"] = new JsonArray([.. fields.Select(field => (JsonNode)field)]),
        };
        return job with
        {
            Labels = source is null ? job.Labels.Remove(SourceLabel) : job.Labels.SetItem(SourceLabel, source),
            Foreign = job.Foreign.SetItem(ForeignFieldKey, record.ToJsonString()),
        };
    }

    // The record is untrusted: any editor of the job can change it.
    private static JsonElement? ReadProperty(JobDefinition job, string name)
    {
        if (!job.Foreign.TryGetValue(ForeignFieldKey, out var text))
            return null;
        try
        {
            var record = JsonElement.Parse(text);
            var isObject = record.ValueKind == JsonValueKind.Object;
            return isObject && record.TryGetProperty(name, out var member) ? member : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
