namespace Dcron.Api.Http;

/// <summary>An optional JSON request body of optional string fields. <c>{}</c> is always accepted.</summary>
internal sealed class StringFieldsBody
{
    private readonly Dictionary<string, string> valuesByName = [];

    public ApiProblem? Error { get; private init; }

    /// <summary>Null if the member is absent or JSON null.</summary>
    public string? this[string name] => valuesByName.GetValueOrDefault(name);

    public static Task<StringFieldsBody> ReadAsync(HttpRequest request, params string[] fields) =>
        ReadAsync(request, fields, numberField: null);

    /// <param name="numberField">A field that is read as its JSON text, for the caller to parse.</param>
    public static async Task<StringFieldsBody> ReadAsync(HttpRequest request, string[] fields, string? numberField)
    {
        if (request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false })
            return new StringFieldsBody();
        using var body = await JsonBody.ReadAsync(request);
        if (body.Error is not null)
            return new StringFieldsBody { Error = body.Error };

        var members = new StringFieldsBody();
        var advice = fields.Length == 0 ? "this request takes no fields" : "valid fields: " + string.Join(", ", fields);
        var problems = JsonObjectReader
            .OpenFlatRequest(
                body.Root,
                fields,
                _ => advice,
                (name, value) => members.AddField(name, value, name == numberField)
            )
            .Problems;
        return problems.Count == 0 ? members : new StringFieldsBody { Error = ApiProblem.InvalidDocument(problems) };
    }

    private Problem? AddField(string name, JsonElement value, bool isNumber)
    {
        if (value.ValueKind == JsonValueKind.Null)
            return null;
        if (!isNumber && value.ValueKind != JsonValueKind.String)
            return new Problem(name, "must be a string");
        var text = isNumber
            ? (value.ValueKind == JsonValueKind.Number ? value.GetRawText() : "")
            : JsonText.DecodeString(value);
        if (text is null)
            return JsonObjectReader.InvalidUnicodeProblem;
        valuesByName[name] = text;
        return null;
    }
}
