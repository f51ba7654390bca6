using Dcron.Api.Http;

namespace Dcron.Api.Native;

/// <summary>Serves the output of running and finished attempts.</summary>
internal static class OutputApi
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static async Task<IResult> ReadAsync(
        HttpContext http,
        string id,
        IDcronClient client,
        TimeProvider clock,
        IHostApplicationLifetime lifetime
    )
    {
        if (PathNames.Validate(id, out ExecutionId execution) is { } badId)
            return badId;
        var query = new QueryReader(http.Request, "follow", "node", "attempt", "offset");
        // A HEAD response has no body, so there is nothing to follow.
        var follow = query.GetFlag("follow") && !HttpMethods.IsHead(http.Request.Method);
        var node = query.GetText("node");
        var number = query.GetText("attempt") is null ? (int?)null : query.GetNumber("attempt", 1, 1, int.MaxValue);
        var offset = ReadOffset(http.Request, query);
        if (query.ValidationError is { } refusal)
            return refusal;

        var ended = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        http.Response.RegisterForDispose(ended);
        var scope = node is null ? null : new OutputScope(node);
        var found = await client.FindExecutionAsync(execution, http.RequestAborted, scope);
        // A run that was just requested may not have a node yet. Wait until it has one.
        while (follow && found is { Outcome: null } && found.Attempts.All(a => a.Id.Node.Length == 0))
        {
            await Task.Delay(PollInterval, clock, ended.Token);
            found = await client.FindExecutionAsync(execution, http.RequestAborted, scope);
        }

        if (found is not { } view)
            return ApiProblem.NotFound(execution);
        if (FindAttempt(view, node, number) is not { Id: var attempt })
            return CreateAttemptNotFoundProblem(view, node, number);
        var parts = follow
            ? client.FollowOutputAsync(attempt, offset, ended.Token)
            : client.ReadOutputAsync(attempt, offset, ended.Token);
        return new OutputStream(attempt, parts, clock, ended.Token);
    }

    // Returns the matching attempt that started last, so a retry is preferred.
    private static AttemptView? FindAttempt(ExecutionView execution, string? node, int? number)
    {
        var placed = execution.Attempts.Where(a => a.Id.Node.Length > 0);
        var matching = placed.Where(a =>
            (node is null || a.Id.Node == node) && (number is null || a.Id.Number == number)
        );
        return matching
            .OrderBy(a => a.StartedAt ?? a.PlannedStartAt ?? DateTimeOffset.MaxValue)
            .ThenBy(a => a.Id.Number)
            .LastOrDefault();
    }

    private static long ReadOffset(HttpRequest request, QueryReader query)
    {
        // Last-Event-ID overrides 'offset', because a reconnecting browser repeats its query.
        var last = request.Headers["Last-Event-ID"].ToString();
        if (long.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out var seen))
            return seen;
        if (query.GetText("offset") is not { } text)
            return 0;
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset))
            return offset;
        var message = $"must be a whole number of bytes, not '{Excerpt.TruncateForErrorMessage(text)}'";
        query.AddError("offset", message, "4096");
        return 0;
    }

    private static ApiProblem CreateAttemptNotFoundProblem(ExecutionView execution, string? node, int? number)
    {
        var placed = execution.Attempts.Where(a => a.Id.Node.Length > 0);
        var attempts = placed.Select(a => $"{a.Id.Number} on {a.Id.Node}").ToList();
        var wanted =
            (number is null ? "attempt" : $"attempt {number}")
            + (node is null ? "" : $" on node '{Excerpt.TruncateForErrorMessage(node)}'");
        var available =
            execution.Summary is { AttemptCount: > ExecutionSummaries.MaxListedAttempts } summary
                ? $"it has attempts on {summary.NodeCount} nodes"
            : attempts.Count > 0 ? $"its attempts are {string.Join(", ", attempts)}"
            : execution.Outcome is null ? "it has no attempts yet"
            : "it finished without any attempts";
        return new ApiProblem(ProblemKind.AttemptNotFound, $"Execution '{execution.Id}' has no {wanted}: {available}.");
    }
}
