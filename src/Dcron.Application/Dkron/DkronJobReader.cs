using System.Globalization;

namespace Dcron.Application.Dkron;

/// <summary>Reads a job as Go's JSON decoder does: names are case-insensitive, <c>null</c> keeps the default, the last
/// duplicate wins, and a value of the wrong type rejects the whole job.</summary>
public static class DkronJobReader
{
    /// <exception cref="GoJsonException">A value has the wrong type. The message matches Dkron's.</exception>
    public static DkronJob Read(JsonElement root)
    {
        var job = new DkronJob();
        if (root.ValueKind == JsonValueKind.Null)
            return job;
        if (root.ValueKind != JsonValueKind.Object)
            throw GoJson.CreateTypeMismatchError(root, "", "dkron.Job");
        foreach (var member in root.EnumerateObject())
            if (member.Value.ValueKind != JsonValueKind.Null)
                job = ApplyJsonProperty(job, GoJson.GetPropertyName(member), member.Value);

        return job;
    }

    private static DkronJob ApplyJsonProperty(DkronJob job, string name, JsonElement value) =>
        name.ToLowerInvariant() switch
        {
            // The server assigns the id, so the request's value is ignored.
            "id" when value.ValueKind == JsonValueKind.String => job,
            "name" => job with { Name = ReadString(value, "name") },
            "displayname" => job with { DisplayName = ReadString(value, "displayname") },
            "timezone" => job with { TimeZone = ReadString(value, "timezone") },
            "schedule" => job with { Schedule = ReadString(value, "schedule") },
            "owner" => job with { Owner = ReadString(value, "owner") },
            "owner_email" => job with { OwnerEmail = ReadString(value, "owner_email") },
            "success_count" => job with { SuccessCount = ReadInteger(value, "success_count", "int", int.MinValue) },
            "error_count" => job with { ErrorCount = ReadInteger(value, "error_count", "int", int.MinValue) },
            "last_success" => job with { LastSuccessAt = ReadTime(value, "last_success") },
            "last_error" => job with { LastErrorAt = ReadTime(value, "last_error") },
            "disabled" => job with { Disabled = ReadBoolean(value, "disabled") },
            "tags" => job with { Tags = ReadMap(value, "tags") },
            "metadata" => job with { Metadata = ReadMap(value, "metadata") },
            "retries" => job with { Retries = ReadInteger(value, "retries", "uint", 0) },
            "dependent_jobs" => job with { DependentJobs = ReadStringArray(value, "dependent_jobs") },
            "parent_job" => job with { ParentJob = ReadString(value, "parent_job") },
            "processors" => job with { Processors = ReadProcessors(value) },
            "concurrency" => job with { Concurrency = ReadString(value, "concurrency") },
            "executor" => job with { Executor = ReadString(value, "executor") },
            "executor_config" => job with { ExecutorConfig = ReadMap(value, "executor_config") },
            "status" => job with { Status = ReadString(value, "status") },
            "next" => job with { NextRunAt = ReadTime(value, "next") },
            "ephemeral" => job with { Ephemeral = ReadBoolean(value, "ephemeral") },
            "starts_at" => job with { StartsAt = ReadTime(value, "starts_at") },
            "expires_at" => job with { ExpiresAt = ReadTime(value, "expires_at") },
            "id" => throw GoJson.CreateTypeMismatchError(value, "id", "string"),
            _ => job with { UnknownFields = job.UnknownFields.Add(name) },
        };

    private static string ReadString(JsonElement value, string field) =>
        value.ValueKind == JsonValueKind.String
            ? GoJson.GetString(value, field)
            : throw GoJson.CreateTypeMismatchError(value, field, "string");

    private static bool ReadBoolean(JsonElement value, string field) =>
        value.ValueKind switch
        {
            JsonValueKind.True => true,
            JsonValueKind.False => false,
            _ => throw GoJson.CreateTypeMismatchError(value, field, "bool"),
        };

    private static long ReadInteger(JsonElement value, string field, string goType, long min)
    {
        var text = value.ValueKind == JsonValueKind.Number ? value.GetRawText() : null;
        var isLong = long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number);
        if (!isLong || number < min || number > int.MaxValue)
            throw GoJson.CreateTypeMismatchError(value, field, goType);
        return number;
    }

    private static string ReadStringOrEmpty(JsonElement value, string field) =>
        value.ValueKind == JsonValueKind.Null ? "" : ReadString(value, field);

    private static DateTimeOffset? ReadTime(JsonElement value, string field)
    {
        var text = ReadString(value, field);
        return GoTime.TryParseLoosely(text, out var time)
            ? time
            : throw new GoJsonException(
                $"parsing time \"{text}\" as \"2006-01-02T15:04:05Z07:00\": cannot parse it as the time of {field}"
            );
    }

    private static ImmutableArray<string> ReadStringArray(JsonElement value, string field)
    {
        if (value.ValueKind != JsonValueKind.Array)
            throw GoJson.CreateTypeMismatchError(value, field, "[]string");
        return [.. value.EnumerateArray().Select(item => ReadStringOrEmpty(item, field))];
    }

    private static ImmutableSortedDictionary<string, string> ReadMap(JsonElement value, string field)
    {
        if (value.ValueKind != JsonValueKind.Object)
            throw GoJson.CreateTypeMismatchError(value, field, "map[string]string");
        var map = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var member in value.EnumerateObject())
            map[GoJson.GetPropertyName(member)] = ReadStringOrEmpty(member.Value, field);
        return map.ToImmutable();
    }

    private static ImmutableSortedDictionary<string, ImmutableSortedDictionary<string, string>> ReadProcessors(
        JsonElement value
    )
    {
        if (value.ValueKind != JsonValueKind.Object)
            throw GoJson.CreateTypeMismatchError(value, "processors", "map[string]plugin.Config");
        var processors = ImmutableSortedDictionary.CreateBuilder<string, ImmutableSortedDictionary<string, string>>(
            StringComparer.Ordinal
        );
        foreach (var member in value.EnumerateObject())
            processors[GoJson.GetPropertyName(member)] =
                member.Value.ValueKind == JsonValueKind.Null
                    ? ImmutableSortedDictionary<string, string>.Empty
                    : ReadMap(member.Value, "processors");

        return processors.ToImmutable();
    }
}
