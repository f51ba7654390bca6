using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Client;

// Executions, backfills and run reports.
public sealed partial class DcronApiClient
{
    /// <summary>
    /// Lists the executions of all jobs, without output: unfinished ones first, then finished ones, each by newest due
    /// time.
    /// </summary>
    public IAsyncEnumerable<Response<ExecutionResponse>> ListExecutionsAsync(
        ExecutionFilter? filter = null,
        int? limit = null,
        CancellationToken cancel = default
    )
    {
        var (job, node, state, trigger, from, to, outcomes) = filter ?? new();
        var query = Query.Build([
            ("job", job),
            ("node", node),
            ("state", state),
            ("trigger", trigger),
            ("from", from),
            ("to", to),
            .. RepeatedParameter("outcome", outcomes),
        ]);
        return connection.ListAsync<ExecutionResponse>("api/executions" + query, limit, cancel);
    }

    /// <summary>
    /// Lists a job's executions by newest due time. Only those that match <paramref name="wanted"/> count towards the
    /// limit.
    /// </summary>
    public IAsyncEnumerable<Response<ExecutionResponse>> ListJobExecutionsAsync(
        string name,
        int? limit = null,
        Func<ExecutionResponse, bool>? wanted = null,
        CancellationToken cancel = default
    ) => connection.ListAsync(BuildResourcePath("jobs", name) + "/executions", limit, cancel, wanted);

    /// <summary>One execution with the output of its attempts. Its outcome is null until it has ended.</summary>
    public Task<Response<ExecutionResponse>> GetExecutionAsync(string id, CancellationToken cancel = default) =>
        GetAsync<ExecutionResponse>(BuildResourcePath("executions", id), cancel);

    public Task<Response<KilledResponse>> KillExecutionAsync(
        string id,
        OperationReason? reason = null,
        CancellationToken cancel = default
    ) => PostAsync<KilledResponse>(BuildResourcePath("executions", id) + "/kill", CreateReasonBody(reason), cancel);

    /// <summary>
    /// Marks a failed or skipped due time as succeeded without running it, and lets its dependent jobs continue. Safe
    /// to repeat.
    /// </summary>
    public Task<Response<MarkedResponse>> MarkSucceededAsync(
        string id,
        OperationReason reason,
        CancellationToken cancel = default
    ) =>
        PostAsync<MarkedResponse>(
            BuildResourcePath("executions", id) + "/mark-succeeded",
            CreateReasonBody(reason),
            cancel
        );

    /// <summary>Deletes an execution's recorded output, and its excerpts in alerts.</summary>
    public Task<Response<OutputDeletedResponse>> DeleteExecutionOutputAsync(
        string id,
        CancellationToken cancel = default
    ) => DeleteAsync<OutputDeletedResponse>(BuildResourcePath("executions", id) + "/output", cancel);

    /// <summary>Deletes the recorded output of all of a job's executions, and its excerpts in alerts.</summary>
    public Task<Response<OutputDeletedResponse>> DeleteJobOutputAsync(
        string name,
        CancellationToken cancel = default
    ) => DeleteAsync<OutputDeletedResponse>(BuildResourcePath("jobs", name) + "/output", cancel);

    /// <summary>Server-sent events with an <see cref="OutputEvent"/> each. The caller disposes the response.</summary>
    public Task<HttpResponseMessage> OpenOutputAsync(
        string id,
        string node,
        int attempt,
        string? lastEventId = null,
        CancellationToken cancel = default
    ) =>
        OpenStreamAsync(
            BuildResourcePath("executions", id)
                + "/output"
                + Query.Build(("follow", "true"), ("node", node), ("attempt", $"{attempt}")),
            lastEventId,
            cancel
        );

    /// <summary>The output of an attempt so far. The attempt may still be running.</summary>
    public async Task<string> GetOutputAsync(string id, string node, int attempt, CancellationToken cancel = default)
    {
        var path =
            BuildResourcePath("executions", id) + "/output" + Query.Build(("node", node), ("attempt", $"{attempt}"));
        using var response = await connection.OpenAsync(
            ApiConnection.CreateRequest(HttpMethod.Get, path, null),
            cancel
        );
        return await response.Content.ReadAsStringAsync(cancel);
    }

    public Task<Response<QueueResponse>> GetQueueAsync(int limit, CancellationToken cancel = default) =>
        GetAsync<QueueResponse>($"api/queue?limit={limit}", cancel);

    /// <summary>Explains why a job did or did not run, at one instant or at the due times of a range.</summary>
    public Task<Response<WhyResponse>> ExplainJobAsync(
        string name,
        string? at = null,
        string? from = null,
        string? to = null,
        CancellationToken cancel = default
    ) =>
        GetAsync<WhyResponse>(
            BuildResourcePath("jobs", name) + "/why" + Query.Build(("at", at), ("from", from), ("to", to)),
            cancel
        );

    public Task<Response<BackfillResponse>> StartBackfillAsync(
        string name,
        string from,
        string to,
        int maxParallel = 1,
        CancellationToken cancel = default
    ) => PostBackfillAsync<BackfillResponse>(name, from, to, maxParallel, dryRun: false, cancel);

    public Task<Response<BackfillPlanResponse>> PlanBackfillAsync(
        string name,
        string from,
        string to,
        int maxParallel = 1,
        CancellationToken cancel = default
    ) => PostBackfillAsync<BackfillPlanResponse>(name, from, to, maxParallel, dryRun: true, cancel);

    public Task<Response<BackfillResponse>> GetBackfillAsync(string name, CancellationToken cancel = default) =>
        GetAsync<BackfillResponse>(BuildResourcePath("jobs", name) + "/backfill", cancel);

    public Task<Response<BackfillResponse>> CancelBackfillAsync(string name, CancellationToken cancel = default) =>
        DeleteAsync<BackfillResponse>(BuildResourcePath("jobs", name) + "/backfill", cancel);

    public Task<Response<NightResponse>> GetNightAsync(NightFilter filter, CancellationToken cancel = default) =>
        GetAsync<NightResponse>(BuildRunReportPath(filter, format: null), cancel);

    /// <summary>The run report as human-readable text.</summary>
    public async Task<string> GetNightTextAsync(NightFilter filter, CancellationToken cancel = default)
    {
        using var response = await connection.OpenAsync(
            ApiConnection.CreateRequest(HttpMethod.Get, BuildRunReportPath(filter, "text"), null),
            cancel
        );
        return await response.Content.ReadAsStringAsync(cancel);
    }

    /// <summary>
    /// Reruns the due times of a <see cref="NightGroupResponse.Rerun"/>, then their skipped dependent jobs.
    /// </summary>
    public Task<Response<ListResponse<RerunResponse>>> RerunAsync(
        IEnumerable<string> dueTimes,
        string? by = null,
        CancellationToken cancel = default
    ) =>
        PostAsync<ListResponse<RerunResponse>>(
            "api/night:rerun",
            RequestBody.FromMembers(("dueTimes", dueTimes), ("by", by)),
            cancel
        );

    private static string BuildRunReportPath(NightFilter filter, string? format) =>
        "api/night"
        + Query.Build(
            ("when", filter.When),
            ("timezone", filter.Timezone),
            ("label", filter.Label),
            ("owner", filter.Owner),
            ("format", format)
        );

    private static IEnumerable<(string, string?)> RepeatedParameter(string name, IReadOnlyList<string>? values) =>
        (values ?? []).Select(value => (name, (string?)value));

    private Task<Response<T>> PostBackfillAsync<T>(
        string name,
        string from,
        string to,
        int maxParallel,
        bool dryRun,
        CancellationToken cancel
    )
        where T : class =>
        PostAsync<T>(
            BuildResourcePath("jobs", name) + "/backfill",
            RequestBody.FromMembers(("from", from), ("to", to), ("maxParallel", maxParallel), ("dryRun", dryRun)),
            cancel
        );

    private Task<HttpResponseMessage> OpenStreamAsync(string path, string? lastEventId, CancellationToken cancel)
    {
        var request = ApiConnection.CreateRequest(HttpMethod.Get, path, null, ("Last-Event-ID", lastEventId));
        request.Headers.Accept.ParseAdd("text/event-stream");
        return connection.OpenAsync(request, cancel);
    }
}
