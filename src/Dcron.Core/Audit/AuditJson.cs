using Dcron.Core.Documents;

namespace Dcron.Core.Audit;

/// <summary>The storage and wire format of an audit entry. Members may only be added.</summary>
public static class AuditJson
{
    public static string Serialize(AuditEntry entry)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, JobDocument.WriterOptions))
            Write(json, entry);
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    public static void Write(Utf8JsonWriter json, AuditEntry entry)
    {
        json.WriteStartObject();
        json.WriteString("id", entry.Id);
        json.WriteString("at", entry.At.UtcDateTime);
        json.WriteString("who", entry.Who.Name);
        json.WriteString("kind", entry.Who.Kind);
        json.WriteString("token", entry.Who.TokenId);
        json.WriteString("address", entry.Who.From);
        json.WriteString("door", entry.Who.Door);
        json.WriteString("node", entry.Node);
        json.WriteString("action", entry.Action);
        json.WriteString("thing", entry.Thing);
        json.WriteString("outcome", entry.Outcome.ToString());
        json.WriteString("detail", entry.Detail);
        json.WriteNumber("count", entry.Count);
        if (entry.IsRedacted)
            json.WriteBoolean("redacted", true);
        json.WriteStartObject("labels");
        foreach (var (name, value) in entry.Labels)
            json.WriteString(name, value);
        json.WriteEndObject();
        if (entry.RevisionBefore is { } before)
            json.WriteNumber("revisionBefore", before);
        if (entry.RevisionAfter is { } after)
            json.WriteNumber("revisionAfter", after);
        WriteDocument(json, "before", entry.Before);
        WriteDocument(json, "after", entry.After);
        json.WriteEndObject();
    }

    public static AuditEntry Read(string text)
    {
        var json = JsonElement.Parse(text);
        var who = new AuditCaller(Text("kind"), Text("who"), Text("token"), Text("address"), Text("door"));
        return new AuditEntry(who, Text("action"), Text("thing"))
        {
            Id = Text("id"),
            At = json.GetProperty("at").GetDateTimeOffset(),
            Node = Text("node"),
            Outcome = Enum.Parse<AuditOutcome>(Text("outcome")),
            Detail = Text("detail"),
            Count = json.GetProperty("count").GetInt32(),
            Labels = json.GetProperty("labels")
                .EnumerateObject()
                .ToImmutableSortedDictionary(label => label.Name, label => label.Value.GetString()!),
            IsRedacted = Optional("redacted") is not null,
            RevisionBefore = Optional("revisionBefore")?.GetInt64(),
            RevisionAfter = Optional("revisionAfter")?.GetInt64(),
            Before = Optional("before")?.GetRawText(),
            After = Optional("after")?.GetRawText(),
        };

        string Text(string name) => json.GetProperty(name).GetString()!;

        JsonElement? Optional(string name) => json.TryGetProperty(name, out var member) ? member : null;
    }

    private static void WriteDocument(Utf8JsonWriter json, string name, string? document)
    {
        if (document is null)
            return;
        json.WritePropertyName(name);
        JsonElement.Parse(document).WriteTo(json);
    }
}
