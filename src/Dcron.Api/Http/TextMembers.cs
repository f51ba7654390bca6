using System.Text.Json;
using Microsoft.AspNetCore.Http.Features;

namespace Dcron.Api.Http;

/// <summary>
/// An optional request body: a JSON object of optional strings. A request that has no fields still accepts <c>{}</c>.
/// </summary>
internal sealed class TextMembers
{
    private const int MaxProblems = 20;

    private readonly Dictionary<string, string> texts = [];

    private TextMembers(ApiProblem? refusal) => Refusal = refusal;

    public ApiProblem? Refusal { get; private set; }

    public string? this[string name] => texts.GetValueOrDefault(name);

    public static async Task<TextMembers> ReadAsync(HttpRequest request, params string[] known)
    {
        if (request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false })
            return new TextMembers(refusal: null);
        using var body = await JsonBody.ReadAsync(request);
        var members = new TextMembers(body.Refusal);
        if (body.Refusal is null)
            members.ReadMembers(body.Root, known);
        return members;
    }

    private void ReadMembers(JsonElement root, string[] known)
    {
        var problems = new List<Problem>();
        foreach (var member in root.EnumerateObject())
        {
            if (ReadMember(member, known) is not { } problem)
                continue;
            problems.Add(problem);
            if (problems.Count == MaxProblems)
                break;
        }

        if (problems.Count > 0)
            Refusal = ApiProblem.InvalidDocument(problems);
    }

    private Problem? ReadMember(JsonProperty member, string[] known)
    {
        try
        {
            var name = member.Name;
            if (!known.Contains(name))
            {
                var remedy =
                    known.Length == 0 ? "this request takes no fields" : "valid fields: " + string.Join(", ", known);
                return new Problem(Excerpt.Shorten(name), $"is not a known field; {remedy}");
            }

            if (member.Value.ValueKind is not (JsonValueKind.String or JsonValueKind.Null))
                return new Problem(name, "must be a string");
            return texts.TryAdd(name, member.Value.GetString() ?? "")
                ? null
                : new Problem(name, "is specified twice; remove one");
        }
        catch (InvalidOperationException)
        {
            // An unpaired surrogate is detected only when the string is decoded.
            return new Problem("", "contains invalid Unicode");
        }
    }
}
