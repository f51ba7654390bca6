using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using Dcron.Actors.Wire;
using Dcron.Contracts.Responses;
using Dcron.Core.Documents;

namespace Dcron.Api.Http;

/// <summary>Writes the members of a document, then those of its record, as one object. Extension data would come last, and need parsing first.</summary>
internal sealed class DocumentResponseConverter<T> : JsonConverter<T> where T : DocumentResponse
{
    // A new one for each job of a list would be most of what the request allocates.
    [ThreadStatic]
    private static ArrayBufferWriter<byte>? scratch;

    public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        ResponseReader.Read<T>(JsonElement.ParseValue(ref reader));

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        var buffer = scratch ??= new ArrayBufferWriter<byte>();
        buffer.ResetWrittenCount();
        using (var json = new Utf8JsonWriter(buffer, JobDocument.WriterOptions))
        {
            json.WriteStartObject();
            value.WriteDocument!(json);
        }

        // The record's object is appended without its opening brace.
        var members = JsonSerializer.SerializeToUtf8Bytes(value, ApiJson.Writer<T>()).AsSpan(1);
        if (members.Length > 1) buffer.Write(","u8);
        buffer.Write(members);
        writer.WriteRawValue(buffer.WrittenSpan, skipInputValidation: true);
    }
}
