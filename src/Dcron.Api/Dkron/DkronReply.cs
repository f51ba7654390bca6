using System.Buffers;

namespace Dcron.Api.Dkron;

/// <summary>A Dkron-style response: JSON with <c>&lt; &gt; &amp;</c> escaped, plain text, or only a status code.
/// <c>?pretty</c> with any value indents the JSON.</summary>
internal sealed class DkronReply : IResult
{
    public const string JsonContentType = "application/json; charset=utf-8";

    private const int MaxNotes = 20;
    private const int MaxNoteLength = 300;

    private readonly int status;
    private readonly Action<Utf8JsonWriter>? writeJson;
    private readonly string? plainTextBody;

    private DkronReply(int status, Action<Utf8JsonWriter>? json, string? text)
    {
        this.status = status;
        writeJson = json;
        this.plainTextBody = text;
    }

    /// <summary>The item count before paging, for <c>X-Total-Count</c>. Null omits the header.</summary>
    public int? TotalCount { get; init; }

    public string? Location { get; init; }

    /// <summary>Additional information for the client, sent as <c>X-Dcron-Note</c> headers.</summary>
    public IReadOnlyCollection<string> Notes { get; init; } = [];

    private bool IsSafeToRetry { get; init; } = true;

    public static DkronReply Json(
        int status,
        Action<Utf8JsonWriter> write,
        int? total = null,
        string? location = null,
        IReadOnlyCollection<string>? notes = null
    ) =>
        new(status, write, null)
        {
            TotalCount = total,
            Location = location,
            Notes = notes ?? [],
        };

    public static DkronReply List<T>(
        IReadOnlyCollection<T> items,
        Action<Utf8JsonWriter, T> write,
        int? total = null
    ) =>
        Json(
            StatusCodes.Status200OK,
            json =>
            {
                json.WriteStartArray();
                foreach (var item in items)
                    write(json, item);
                json.WriteEndArray();
            },
            total ?? items.Count
        );

    public static DkronReply Text(int status, string text) => new(status, null, DkronWording.ToReleasedWording(text));

    public static DkronReply Unavailable(string text, bool isSafeToRetry) =>
        new(StatusCodes.Status503ServiceUnavailable, null, DkronWording.ToReleasedWording(text))
        {
            IsSafeToRetry = isSafeToRetry,
        };

    public static DkronReply Empty(int status, params IReadOnlyCollection<string> notes) =>
        new(status, null, null) { Notes = notes };

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.StatusCode = status;
        if (TotalCount is { } total)
            response.Headers["X-Total-Count"] = total.ToString(CultureInfo.InvariantCulture);
        if (Location is not null)
            response.Headers.Location = Location;
        foreach (var note in Notes.Take(MaxNotes))
            response.Headers.Append("X-Dcron-Note", ToHeaderValue(DkronWording.ToReleasedWording(note)));
        if (status == StatusCodes.Status503ServiceUnavailable && IsSafeToRetry)
            response.Headers.RetryAfter = "1";
        var body = SerializeBody(httpContext.Request.Query.ContainsKey("pretty"));
        response.ContentLength = body.Length;
        if (body.IsEmpty)
            return;
        response.ContentType = writeJson is null ? "text/plain; charset=utf-8" : JsonContentType;
        await response.Body.WriteAsync(body, httpContext.RequestAborted);
    }

    private ReadOnlyMemory<byte> SerializeBody(bool pretty)
    {
        if (writeJson is null)
            return plainTextBody is null ? default : Encoding.UTF8.GetBytes(plainTextBody);
        var buffer = new ArrayBufferWriter<byte>(1024);
        var options = JobDocument.WriterOptions with { Indented = pretty, IndentSize = 4, NewLine = "\n" };
        using (var writer = new Utf8JsonWriter(buffer, options))
            writeJson(writer);
        return EscapeHtml(buffer.WrittenMemory);
    }

    // In JSON these characters occur only inside strings, where escaping is always valid.
    private static ReadOnlyMemory<byte> EscapeHtml(ReadOnlyMemory<byte> written)
    {
        if (written.Span.IndexOfAny("<>&"u8) < 0)
            return written;
        var escaped = new ArrayBufferWriter<byte>(written.Length + 64);
        foreach (var b in written.Span)
        {
            if (b is (byte)'<' or (byte)'>' or (byte)'&')
                escaped.Write(Encoding.ASCII.GetBytes($"\\u00{b:x2}"));
            else
                escaped.Write([b]);
        }

        return escaped.WrittenMemory;
    }

    // Header values must be printable ASCII.
    private static string ToHeaderValue(string note) =>
        new([.. note.Take(MaxNoteLength).Select(c => c is >= ' ' and <= '~' ? c : '?')]);
}
