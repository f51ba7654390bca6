using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;

namespace Dcron.Api.Http;

/// <summary>Writes a document's members followed by its record's members, as one object. JSON extension data would come
/// last and would have to be parsed first.</summary>
internal sealed class DocumentResponseConverter<T> : JsonConverter<T>
    where T : DocumentResponse
{
    // Reused, because a buffer per listed job would dominate the request's allocations.
    [ThreadStatic]
    private static ArrayBufferWriter<byte>? reusedBuffer;

    public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        ResponseReader.Read<T>(JsonElement.ParseValue(ref reader));

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        var buffer = reusedBuffer ??= new ArrayBufferWriter<byte>();
        buffer.ResetWrittenCount();
        using var json = new Utf8JsonWriter(buffer, JobDocument.WriterOptions with { SkipValidation = true });
        json.WriteStartObject();
        value.WriteDocument!(json);
        json.Flush();
        json.Reset();
        var recordStart = buffer.WrittenCount;
        JsonSerializer.Serialize(json, value, ApiJson.Writer<T>());

        // The record's opening brace becomes a comma, or the closing brace if the record has no members.
        var both = MemoryMarshal.AsMemory(buffer.WrittenMemory).Span;
        if (both[recordStart..].SequenceEqual("{}"u8))
            both = both[..^1];
        both[recordStart] = (byte)(both.Length == recordStart + 1 ? '}' : ',');
        writer.WriteRawValue(both, skipInputValidation: true);
    }
}
