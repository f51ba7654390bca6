namespace Dcron.Api.Http;

/// <summary>Parses names in a request path. Each method returns an error, or null if valid.</summary>
internal static class PathNames
{
    public static ApiProblem? Validate(string name, out JobId job) =>
        JobId.TryParse(name, out job) ? null : ApiProblem.InvalidName(name);

    /// <summary>Also rejects any query parameter.</summary>
    public static ApiProblem? Validate(HttpContext http, string name, out JobId job) =>
        Validate(name, out job) ?? QueryReader.ValidateNoParameters(http.Request);

    public static ApiProblem? Validate(string text, out ExecutionId id) =>
        ExecutionId.TryParse(text, out id)
            ? null
            : new ApiProblem(
                ProblemKind.InvalidName,
                $"'{Excerpt.TruncateForErrorMessage(text)}' is not a valid execution id.",
                [new Problem("id", "must be an 'id' from a list of executions", "backup.20261124T070000Z")]
            );
}
