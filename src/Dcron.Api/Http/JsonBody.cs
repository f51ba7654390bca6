using System.Buffers;
using System.Text.Unicode;
using Microsoft.Net.Http.Headers;

namespace Dcron.Api.Http;

/// <summary>A request body parsed as one JSON object of at most 1 MiB, or the error to return. The caller checks for
/// duplicate members and invalid Unicode, because it can name the field.</summary>
public sealed class JsonBody : IDisposable
{
    public const int MaxBytes = 1024 * 1024;
    public const int MaxDepth = 32;

    private static readonly JsonDocumentOptions ParseOptions = new() { MaxDepth = MaxDepth };

    private static ReadOnlySpan<byte> ByteOrderMark => [0xEF, 0xBB, 0xBF];

    private readonly JsonDocument? document;

    private JsonBody(JsonDocument? document) => this.document = document;

    private JsonBody(ApiProblem refusal) => Error = refusal;

    public ApiProblem? Error { get; }

    /// <summary>The parsed object. Valid only if <see cref="Error"/> is null.</summary>
    public JsonElement Root => document?.RootElement ?? default;

    public void Dispose() => document?.Dispose();

    public static async Task<JsonBody> ReadAsync(HttpRequest request)
    {
        if (ValidateHeaders(request) is { } refusal)
            return new JsonBody(refusal);
        return await ReadBytesAsync(request) is { } bytes ? Parse(bytes) : new JsonBody(CreateTooLargeProblem());
    }

    private static ApiProblem? ValidateHeaders(HttpRequest request) =>
        request.ContentLength > MaxBytes ? CreateTooLargeProblem() : ValidateContentType(request, or: null);

    /// <param name="or">Another accepted media type, which the error message mentions.</param>
    internal static ApiProblem? ValidateContentType(HttpRequest request, string? or)
    {
        if (request.Headers.ContentEncoding.Count > 0)
            return new ApiProblem(
                ProblemKind.UnsupportedMediaType,
                $"Content-Encoding '{Excerpt.TruncateForErrorMessage(request.Headers.ContentEncoding.ToString())}' is not supported; send the body uncompressed."
            );
        if (IsJson(request.ContentType))
            return null;
        var declared = string.IsNullOrEmpty(request.ContentType)
            ? "no Content-Type"
            : $"Content-Type '{Excerpt.TruncateForErrorMessage(request.ContentType)}'";
        return new ApiProblem(
            ProblemKind.UnsupportedMediaType,
            $"The request has {declared}; send UTF-8 JSON with 'Content-Type: application/json'{(or is null ? "" : $", or JSON lines as {or}")}."
        );
    }

    private static bool IsJson(string? contentType)
    {
        const StringComparison ignoreCase = StringComparison.OrdinalIgnoreCase;
        if (!MediaTypeHeaderValue.TryParse(contentType, out var type))
            return false;
        var isJson =
            type.MediaType.Equals("application/json", ignoreCase)
            || (type.Type.Equals("application", ignoreCase) && type.Suffix.Equals("json", ignoreCase));
        return isJson && (!type.Charset.HasValue || type.Charset.Equals("utf-8", ignoreCase));
    }

    /// <summary>Returns null, and stops reading, if the body exceeds the size limit.</summary>
    internal static async Task<byte[]?> ReadBytesAsync(HttpRequest request)
    {
        var reader = request.BodyReader;
        while (true)
        {
            var read = await reader.ReadAsync(request.HttpContext.RequestAborted);
            var tooLarge = read.Buffer.Length > MaxBytes;
            if (tooLarge || read.IsCompleted)
            {
                var bytes = tooLarge ? null : read.Buffer.ToArray();
                reader.AdvanceTo(read.Buffer.End);
                return bytes;
            }

            reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }

    private static JsonBody Parse(ReadOnlyMemory<byte> bytes)
    {
        // Windows editors add a byte order mark, and JSON parsers are allowed to skip it.
        if (bytes.Span.StartsWith(ByteOrderMark))
            bytes = bytes[ByteOrderMark.Length..];
        if (bytes.IsEmpty)
            return CreateInvalidJsonResult("The body is empty; send a JSON object.");
        if (!Utf8.IsValid(bytes.Span))
            return CreateInvalidJsonResult("The body is not valid UTF-8.");

        try
        {
            var document = JsonDocument.Parse(bytes, ParseOptions);
            if (document.RootElement.ValueKind == JsonValueKind.Object)
                return new JsonBody(document);
            var kind = JsonText.DescribeKind(document.RootElement);
            document.Dispose();
            return CreateInvalidJsonResult($"The body is {kind}; send a JSON object.");
        }
        catch (JsonException e)
        {
            return CreateInvalidJsonResult(JsonText.DescribeParseError(e));
        }
    }

    internal static ApiProblem CreateTooLargeProblem() =>
        new(ProblemKind.BodyTooLarge, $"The body exceeds the limit of {MaxBytes} bytes (1 MiB).");

    private static JsonBody CreateInvalidJsonResult(string detail) =>
        new(new ApiProblem(ProblemKind.InvalidJson, detail));
}
