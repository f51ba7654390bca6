using Dcron.Core.Definitions;
using Dcron.Core.Primitives;

namespace Dcron.Api.Http;

/// <summary>What a request to operate says of itself: which node, why, and who asks. All of it may be left out.</summary>
internal sealed record ReasonBody(string? Node, string Reason, string By, ApiProblem? Refusal)
{
    /// <summary>Who and why, for a log.</summary>
    public string Sentence => (By, Reason) switch
    {
        ("", "") => "somebody asked for it",
        ("", _) => Reason,
        (_, "") => $"{By} asked for it",
        _ => $"{Reason} ({By})",
    };

    /// <param name="others">Fields that this request takes besides reason and by: <c>node</c> or none.</param>
    public static async Task<ReasonBody> ReadAsync(HttpRequest request, params string[] others)
    {
        var body = await TextMembers.ReadAsync(request, [.. others, "reason", "by"]);
        if (body.Refusal is { } refusal) return new ReasonBody(null, "", "", refusal);
        var problems = new List<Problem>();
        var read = new ReasonBody(
            body["node"],
            PauseBody.Line(body["reason"], "reason", OperatorNote.LongestReason, "its disk is replaced", problems),
            PauseBody.Line(body["by"], "by", OperatorNote.LongestBy, "ada@example.org", problems),
            Refusal: null);
        return problems.Count == 0 ? read : read with { Refusal = ApiProblem.InvalidDocument(problems) };
    }
}
