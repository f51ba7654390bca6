using System.Text.Json.Serialization.Metadata;

namespace Dcron.Api.Http;

/// <summary>Sends a record of <see cref="Dcron.Contracts.Responses"/> as the response.</summary>
internal sealed class JsonReply(byte[] body, int status, string contentType) : IResult
{
    public const string ContentType = "application/json";

    private static readonly JsonSerializerOptions Options = new(ApiJson.WriteOptions)
    {
        Converters =
        {
            new DocumentResponseConverter<JobResponse>(),
            new DocumentResponseConverter<CalendarResponse>(),
        },
    };

    /// <summary>Serializes everything before sending, so that an error can still become problem details.</summary>
    public static JsonReply Create<T>(
        T response,
        int status = StatusCodes.Status200OK,
        string contentType = ContentType
    ) => new(JsonSerializer.SerializeToUtf8Bytes(response, GetTypeInfo<T>()), status, contentType);

    /// <summary>Sends a potentially large response while serializing it.</summary>
    public static IResult CreateStreamed<T>(T response) => TypedResults.Json(response, GetTypeInfo<T>(), ContentType);

    public static IResult CreateList<T>(IEnumerable<T> items, string? next = null) =>
        CreateStreamed(new ListResponse<T>([.. items], next));

    public Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.StatusCode = status;
        response.ContentType = contentType;
        response.ContentLength = body.Length;
        return response.Body.WriteAsync(body, httpContext.RequestAborted).AsTask();
    }

    private static JsonTypeInfo<T> GetTypeInfo<T>() => (JsonTypeInfo<T>)Options.GetTypeInfo(typeof(T));
}
