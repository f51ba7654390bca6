using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Client;

/// <summary>
/// A client for the native HTTP API of any Dcron release. It is thread-safe, so use one instance for all requests. A
/// failed request throws <see cref="DcronApiException"/> and is never retried.
/// </summary>
/// <param name="connection">Disposed with the client.</param>
public sealed class DcronApiClient(ApiConnection connection) : IDisposable
{
    /// <summary>Connects to one node, with a timeout of 30 seconds.</summary>
    /// <param name="address">For example, <c>http://127.0.0.1:8080</c>.</param>
    /// <param name="token">An API token, or null if authentication is disabled.</param>
    public DcronApiClient(Uri address, string? token = null)
        : this(new ApiConnection([new ApiEndpoint(address, token)], TimeSpan.FromSeconds(30))) { }

    /// <summary>The underlying connection, for requests that have no dedicated method.</summary>
    public ApiConnection Connection => connection;

    public void Dispose() => connection.Dispose();

    // Health, tokens, the audit log and backups

    /// <summary>Returns the readiness checks, even if some fail.</summary>
    public Task<Response<HealthResponse>> GetHealthAsync(CancellationToken cancel = default) =>
        connection.GetHealthAsync(cancel);

    public Task<Response<CallerResponse>> WhoAmIAsync(CancellationToken cancel = default) =>
        GetAsync<CallerResponse>("api/whoami", cancel);

    public Task<IReadOnlyList<Response<TokenResponse>>> ListTokensAsync(CancellationToken cancel = default) =>
        GetItemsAsync<TokenResponse>("api/tokens", cancel);

    /// <summary>
    /// Creates an API token. Its <paramref name="lifetime"/> is a duration such as <c>30d</c>, or <c>ever</c>.
    /// </summary>
    public Task<Response<TokenResponse>> CreateTokenAsync(
        string name,
        string role,
        IReadOnlyDictionary<string, string>? labels = null,
        string? lifetime = null,
        CancellationToken cancel = default
    )
    {
        var body = RequestBody.FromMembers(("name", name), ("role", role), ("labels", labels), ("for", lifetime));
        return PostAsync<TokenResponse>("api/tokens", body, cancel);
    }

    public Task<Response<TokensRevokedResponse>> RevokeTokenAsync(
        string nameOrId,
        CancellationToken cancel = default
    ) => DeleteAsync<TokensRevokedResponse>(BuildResourcePath("tokens", nameOrId), cancel);

    public IAsyncEnumerable<Response<AuditEntryResponse>> ListAuditAsync(
        AuditFilter filter,
        int? limit = null,
        CancellationToken cancel = default
    ) => GetPagesAsync<AuditEntryResponse>("api/audit" + BuildAuditQuery(filter, format: null), limit, cancel);

    /// <summary>Lists one job's audit entries. Requires only read access to the job.</summary>
    public IAsyncEnumerable<Response<AuditEntryResponse>> ListJobAuditAsync(
        string name,
        int? limit = null,
        CancellationToken cancel = default
    ) => GetPagesAsync<AuditEntryResponse>(BuildResourcePath("jobs", name) + "/audit", limit, cancel);

    /// <summary>The lines of the audit log in the <paramref name="format"/> <c>jsonl</c> or <c>csv</c>.</summary>
    public IAsyncEnumerable<string> ExportAuditAsync(
        AuditFilter filter,
        string format,
        CancellationToken cancel = default
    ) =>
        connection.ReadLinesAsync(
            "api/audit:export" + BuildAuditQuery(filter, format),
            "The connection was lost before the last entry was received. The export is incomplete.",
            cancel
        );

    /// <summary>Creates a backup, and returns the file with a summary of its contents.</summary>
    public async Task<(JsonElement File, Response<BackupContentsResponse> Contents)> CreateBackupAsync(
        CancellationToken cancel = default
    )
    {
        var file = (await PostWithoutTimeoutAsync<object>("api/backup:create", null, cancel)).Json;
        var contents = file.FindMember("contents")
            ?? throw connection.CreateUnavailableError("returned a response that is not a backup.");
        return (file, new(connection, contents));
    }

    public Task<Response<BackupRestoredResponse>> RestoreBackupAsync(
        Stream file,
        bool catchUp,
        bool paused,
        bool dryRun,
        CancellationToken cancel = default
    )
    {
        var query = Query.Build(Flag("catchUp", catchUp), Flag("paused", paused), Flag("dryRun", dryRun));
        var body = new StreamContent(file) { Headers = { ContentType = new("application/json") } };
        return PostWithoutTimeoutAsync<BackupRestoredResponse>("api/backup:restore" + query, body, cancel);
    }

    private static string BuildAuditQuery(AuditFilter filter, string? format) =>
        Query.Build(
            ("who", filter.Who),
            ("action", filter.Action),
            ("outcome", filter.Outcome),
            ("format", format),
            ("from", filter.From),
            ("to", filter.To),
            ("thing", filter.Thing)
        );

    // Jobs, calendars and bulk changes

    /// <summary>Lists the matching jobs, fetching pages as needed.</summary>
    public IAsyncEnumerable<Response<JobResponse>> ListJobsAsync(
        JobFilter? filter = null,
        int? limit = null,
        CancellationToken cancel = default
    ) => GetPagesAsync<JobResponse>(BuildJobListPath(filter, limit: null), limit, cancel);

    /// <summary>The number of jobs that match.</summary>
    public async Task<int> CountJobsAsync(JobFilter? filter = null, CancellationToken cancel = default) =>
        (await GetAsync<JobListResponse>(BuildJobListPath(filter, limit: "1"), cancel))
            .Json.FindMember("total")
            ?.GetInt32()
        ?? throw connection.CreateUnavailableError("returned a job list without a total.");

    /// <summary>Creates the job from a JSON document. The request is rejected with status 412 if the job already
    /// exists.</summary>
    public Task<Response<JobResponse>> CreateJobAsync(
        string name,
        string document,
        CancellationToken cancel = default
    ) => PutAsync<JobResponse>(BuildResourcePath("jobs", name), document, cancel, ("If-None-Match", "*"));

    public Task<Response<JobResponse>> GetJobAsync(string name, CancellationToken cancel = default) =>
        GetAsync<JobResponse>(BuildResourcePath("jobs", name), cancel);

    /// <summary>Creates the job, or replaces its entire definition.</summary>
    /// <param name="document">The job document, as JSON.</param>
    /// <param name="ifMatch">The <see cref="Response{T}.ETag"/> of an earlier response: the request is refused if the
    /// job has changed since.</param>
    public Task<Response<JobResponse>> PutJobAsync(
        string name,
        string document,
        string? ifMatch = null,
        CancellationToken cancel = default
    ) => PutAsync<JobResponse>(BuildResourcePath("jobs", name), document, cancel, ("If-Match", ifMatch));

    /// <summary>Moves the job to the trash. Running executions continue.</summary>
    public Task<Response<JobDeletedResponse>> DeleteJobAsync(string name, CancellationToken cancel = default) =>
        DeleteAsync<JobDeletedResponse>(BuildResourcePath("jobs", name), cancel);

    /// <summary>Moves the job to the trash, unless it has changed since the response with this
    /// <see cref="Response{T}.ETag"/> (status 412).</summary>
    public Task<Response<JobDeletedResponse>> DeleteJobIfMatchAsync(
        string name,
        string ifMatch,
        CancellationToken cancel = default
    )
    {
        var path = BuildResourcePath("jobs", name);
        return connection.SendAsync<JobDeletedResponse>(HttpMethod.Delete, path, null, cancel, ("If-Match", ifMatch));
    }

    /// <summary>Starts a manual run without waiting for it to finish.</summary>
    public Task<Response<RunStartedResponse>> RunJobAsync(
        string name,
        RunRequest? run = null,
        CancellationToken cancel = default
    )
    {
        run ??= new();
        var body = RequestBody.FromMembers(
            ("environment", run.Environment),
            ("inputs", run.Inputs),
            ("arguments", run.Arguments),
            ("nodes", run.Nodes),
            ("force", run.Force ? true : null),
            ("inPlaceOf", run.InPlaceOf),
            ("by", run.By)
        );
        // HttpClient would report an invalid header as a connection failure, which callers retry.
        if (run.IdempotencyKey is { } key && key.Any(c => c is < ' ' or > '~'))
            throw connection.TranslateException(
                new(ApiError.Refused, "The idempotency key must consist of printable ASCII characters.")
            );
        var path = BuildResourcePath("jobs", name) + "/run";
        var header = ("Idempotency-Key", run.IdempotencyKey);
        return connection.SendAsync<RunStartedResponse>(HttpMethod.Post, path, body, cancel, header);
    }

    public Task<Response<JobResponse>> PauseJobAsync(
        string name,
        PauseRequest? pause = null,
        CancellationToken cancel = default
    ) => PostAsync<JobResponse>(BuildResourcePath("jobs", name) + "/pause", CreatePauseBody(pause), cancel);

    public Task<Response<JobResponse>> ResumeJobAsync(string name, CancellationToken cancel = default) =>
        PostAsync<JobResponse>(BuildResourcePath("jobs", name) + "/resume", null, cancel);

    /// <summary>
    /// Pauses every job with the <paramref name="label"/> (<c>name=value</c>), including jobs that get it later.
    /// </summary>
    public Task<Response<PauseResponse>> PauseLabelAsync(
        string label,
        PauseRequest? pause = null,
        CancellationToken cancel = default
    ) => PostAsync<PauseResponse>("api/pauses", CreatePauseBody(pause, label), cancel);

    public Task<Response<PauseResponse>> DeletePauseAsync(string id, CancellationToken cancel = default) =>
        DeleteAsync<PauseResponse>(BuildResourcePath("pauses", id), cancel);

    public IAsyncEnumerable<Response<DeletedJobResponse>> ListDeletedJobsAsync(CancellationToken cancel = default) =>
        GetPagesAsync<DeletedJobResponse>("api/jobs:deleted", null, cancel);

    public Task<Response<JobResponse>> RestoreJobAsync(string name, CancellationToken cancel = default) =>
        PostAsync<JobResponse>(BuildResourcePath("jobs", name) + "/restore", null, cancel);

    public Task<IReadOnlyList<Response<EarlierDefinitionResponse>>> ListRevisionsAsync(
        string name,
        CancellationToken cancel = default
    ) => GetItemsAsync<EarlierDefinitionResponse>(BuildResourcePath("jobs", name) + "/revisions", cancel);

    public Task<IReadOnlyList<Response<DueTimeResponse>>> ListDueTimesAsync(
        string name,
        int count,
        CancellationToken cancel = default
    ) => GetItemsAsync<DueTimeResponse>($"{BuildResourcePath("jobs", name)}/next?count={count}", cancel);

    public Task<Response<SchedulePreviewResponse>> PreviewScheduleAsync(
        string schedule,
        string? timezone = null,
        int? count = null,
        string? from = null,
        string? name = null,
        CancellationToken cancel = default
    )
    {
        var query = Query.Build(
            ("schedule", schedule),
            ("timezone", timezone),
            ("count", count?.ToString()),
            ("from", from),
            ("name", name)
        );
        return GetAsync<SchedulePreviewResponse>("api/schedule/preview" + query, cancel);
    }

    /// <summary>
    /// Creates or replaces jobs in bulk. The <paramref name="documents"/> are a JSON array or
    /// <c>application/x-ndjson</c>.
    /// </summary>
    public Task<Response<AppliedResponse>> ApplyJobsAsync(
        HttpContent documents,
        string? owner = null,
        bool prune = false,
        bool dryRun = false,
        bool paused = false,
        CancellationToken cancel = default
    )
    {
        var query = Query.Build(("owner", owner), Flag("prune", prune), Flag("dryRun", dryRun), Flag("paused", paused));
        return PostWithoutTimeoutAsync<AppliedResponse>("api/jobs:apply" + query, documents, cancel);
    }

    /// <summary>Streams one JSON document per line. <paramref name="onNote"/> receives the server's warnings.</summary>
    public IAsyncEnumerable<string> ExportJobsAsync(
        string? owner = null,
        bool full = false,
        Action<string>? onNote = null,
        CancellationToken cancel = default
    ) =>
        connection.ReadLinesAsync(
            "api/jobs:export" + Query.Build(("owner", owner), Flag("full", full)),
            "The connection was lost before the last job was received. The export is incomplete.",
            cancel,
            onNote: onNote
        );

    /// <summary>Previews the effect of the change <paramref name="request"/> (JSON) over the next 24 hours.</summary>
    public Task<Response<ForecastResponse>> ForecastChangeAsync(string request, CancellationToken cancel = default) =>
        PostWithoutTimeoutAsync<ForecastResponse>("api/changes?dryRun=true", RequestBody.FromJson(request), cancel);

    public Task<Response<MadeChangeResponse>> MakeChangeAsync(string request, CancellationToken cancel = default) =>
        PostWithoutTimeoutAsync<MadeChangeResponse>("api/changes", RequestBody.FromJson(request), cancel);

    public Task<Response<ForecastResponse>> ForecastUndoAsync(string id, CancellationToken cancel = default) =>
        PostWithoutTimeoutAsync<ForecastResponse>(BuildResourcePath("changes", id) + "/undo?dryRun=true", null, cancel);

    public Task<Response<MadeChangeResponse>> UndoChangeAsync(string id, CancellationToken cancel = default) =>
        PostWithoutTimeoutAsync<MadeChangeResponse>(BuildResourcePath("changes", id) + "/undo", null, cancel);

    public Task<IReadOnlyList<Response<MadeChangeResponse>>> ListChangesAsync(CancellationToken cancel = default) =>
        GetItemsAsync<MadeChangeResponse>("api/changes", cancel);

    public Task<IReadOnlyList<Response<CalendarSummaryResponse>>> ListCalendarsAsync(
        CancellationToken cancel = default
    ) => GetItemsAsync<CalendarSummaryResponse>("api/calendars", cancel);

    public Task<Response<CalendarResponse>> GetCalendarAsync(string name, CancellationToken cancel = default) =>
        GetAsync<CalendarResponse>(BuildResourcePath("calendars", name), cancel);

    public Task<Response<CalendarResponse>> PutCalendarAsync(
        string name,
        string document,
        CancellationToken cancel = default
    ) => PutAsync<CalendarResponse>(BuildResourcePath("calendars", name), document, cancel);

    /// <summary>
    /// Replaces the calendar's dates with those of an iCalendar text. Recurring events are expanded for
    /// <paramref name="years"/> years.
    /// </summary>
    public Task<Response<CalendarResponse>> ImportCalendarAsync(
        string name,
        string icalendar,
        int years,
        CancellationToken cancel = default
    )
    {
        var path = $"{BuildResourcePath("calendars", name)}:import?years={years}";
        return PostAsync<CalendarResponse>(path, new StringContent(icalendar, null, "text/calendar"), cancel);
    }

    public Task<Response<JobDeletedResponse>> DeleteCalendarAsync(string name, CancellationToken cancel = default) =>
        DeleteAsync<JobDeletedResponse>(BuildResourcePath("calendars", name), cancel);

    public Task<Response<CalendarPreviewResponse>> PreviewCalendarAsync(
        string name,
        string? from = null,
        string? to = null,
        string? timezone = null,
        CancellationToken cancel = default
    )
    {
        var query = Query.Build(("from", from), ("to", to), ("timezone", timezone));
        return GetAsync<CalendarPreviewResponse>(BuildResourcePath("calendars", name) + "/preview" + query, cancel);
    }

    private static string BuildJobListPath(JobFilter? filter, string? limit)
    {
        var (search, label, state, outcome, node, sort) = filter ?? new();
        return "api/jobs"
            + Query.Build(
                ("q", search),
                ("label", label),
                ("state", state),
                ("outcome", outcome),
                ("node", node),
                Flag("blocked", filter is { Blocked: true }),
                Flag("partial", filter is { Partial: true }),
                ("sort", sort),
                ("limit", limit)
            );
    }

    private static StringContent? CreatePauseBody(PauseRequest? pause, string? label = null) =>
        RequestBody.FromMembers(
            ("label", label),
            ("until", pause?.Until),
            ("reason", pause?.Reason),
            ("by", pause?.By)
        );

    // Executions, backfills and run reports

    /// <summary>Lists the executions of all jobs, without output: unfinished ones first, then finished ones, each by
    /// newest due time.</summary>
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
            ("summary", Query.FormatFlag(filter?.Summary == true)),
            .. Query.ToParameters("outcome", outcomes),
        ]);
        return GetPagesAsync<ExecutionResponse>("api/executions" + query, limit, cancel);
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
    ) => connection.EnumeratePagedItemsAsync(BuildResourcePath("jobs", name) + "/executions", limit, cancel, wanted);

    /// <summary>As <see cref="ListJobExecutionsAsync"/>, with <see cref="ExecutionFilter.Summary"/>.</summary>
    public IAsyncEnumerable<Response<ExecutionResponse>> ListJobExecutionSummariesAsync(
        string name,
        int? limit = null,
        Func<ExecutionResponse, bool>? wanted = null,
        CancellationToken cancel = default
    ) =>
        connection.EnumeratePagedItemsAsync(
            BuildResourcePath("jobs", name) + "/executions?summary=true",
            limit,
            cancel,
            wanted
        );

    /// <summary>One execution with the output of its attempts. Its outcome is null until it has ended.</summary>
    public Task<Response<ExecutionResponse>> GetExecutionAsync(string id, CancellationToken cancel = default) =>
        GetAsync<ExecutionResponse>(BuildResourcePath("executions", id), cancel);

    public Task<Response<KilledResponse>> KillExecutionAsync(
        string id,
        OperationReason? reason = null,
        CancellationToken cancel = default
    ) => PostAsync<KilledResponse>(BuildResourcePath("executions", id) + "/kill", CreateReasonBody(reason), cancel);

    /// <summary>Marks a failed or skipped due time as succeeded without running it, and lets its dependent jobs
    /// continue. Safe to repeat.</summary>
    public Task<Response<MarkedResponse>> MarkSucceededAsync(
        string id,
        OperationReason reason,
        CancellationToken cancel = default
    )
    {
        var path = BuildResourcePath("executions", id) + "/mark-succeeded";
        return PostAsync<MarkedResponse>(path, CreateReasonBody(reason), cancel);
    }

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

    public Task<Response<JobRedactedResponse>> RedactJobAsync(string name, CancellationToken cancel = default) =>
        PostWithoutTimeoutAsync<JobRedactedResponse>(BuildResourcePath("jobs", name) + "/redact", null, cancel);

    /// <summary>Server-sent events with an <see cref="OutputEvent"/> each. The caller disposes the response.</summary>
    public Task<HttpResponseMessage> OpenOutputAsync(
        string id,
        string node,
        int attempt,
        string? lastEventId = null,
        CancellationToken cancel = default
    )
    {
        var query = Query.Build(("follow", "true"), ("node", node), ("attempt", $"{attempt}"));
        return OpenStreamAsync(BuildResourcePath("executions", id) + "/output" + query, lastEventId, cancel);
    }

    /// <summary>The output of an attempt so far. The attempt may still be running.</summary>
    public async Task<string> GetOutputAsync(string id, string node, int attempt, CancellationToken cancel = default)
    {
        var query = Query.Build(("node", node), ("attempt", $"{attempt}"));
        return await GetTextAsync(BuildResourcePath("executions", id) + "/output" + query, cancel);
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
    public async Task<string> GetNightTextAsync(NightFilter filter, CancellationToken cancel = default) =>
        await GetTextAsync(BuildRunReportPath(filter, "text"), cancel);

    /// <summary>Reruns the due times of a <see cref="NightGroupResponse.Rerun"/>, then their skipped dependent
    /// jobs.</summary>
    public Task<Response<ListResponse<RerunResponse>>> RerunAsync(
        IEnumerable<string> dueTimes,
        string? by = null,
        CancellationToken cancel = default
    )
    {
        var body = RequestBody.FromMembers(("dueTimes", dueTimes), ("by", by));
        return PostAsync<ListResponse<RerunResponse>>("api/night:rerun", body, cancel);
    }

    private static string BuildRunReportPath(NightFilter filter, string? format) =>
        "api/night"
        + Query.Build(
            ("when", filter.When),
            ("timezone", filter.Timezone),
            ("label", filter.Label),
            ("owner", filter.Owner),
            ("format", format)
        );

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

    // The cluster and its nodes

    public Task<Response<ClusterResponse>> GetClusterAsync(CancellationToken cancel = default) =>
        GetAsync<ClusterResponse>("api/cluster", cancel);

    public Task<Response<FindingsResponse>> GetFindingsAsync(CancellationToken cancel = default) =>
        GetAsync<FindingsResponse>("api/findings", cancel);

    public Task<Response<ListResponse<CauseResponse>>> ListCausesAsync(CancellationToken cancel = default) =>
        GetAsync<ListResponse<CauseResponse>>("api/causes", cancel);

    public Task<Response<RerunPreviewResponse>> PreviewRerunAsync(
        string jobOrExecution,
        CancellationToken cancel = default
    ) => GetAsync<RerunPreviewResponse>("api/rerun-preview" + Query.Build(("of", jobOrExecution)), cancel);

    public Task<Response<StoreAcceptedResponse>> AcceptStoreAsync(CancellationToken cancel = default) =>
        PostWithoutTimeoutAsync<StoreAcceptedResponse>("api/cluster/accept-store", null, cancel);

    public Task<Response<ClockResetResponse>> ResetClockAsync(CancellationToken cancel = default) =>
        PostWithoutTimeoutAsync<ClockResetResponse>("api/cluster/reset-clock", null, cancel);

    public Task<Response<PauseResponse>> PauseClusterAsync(
        PauseRequest? pause = null,
        CancellationToken cancel = default
    ) => PostAsync<PauseResponse>("api/cluster/pause", CreatePauseBody(pause), cancel);

    public Task<Response<PauseResponse>> ResumeClusterAsync(CancellationToken cancel = default) =>
        PostAsync<PauseResponse>("api/cluster/resume", null, cancel);

    public Task<Response<NodesNamedResponse>> LeaveAsync(
        string node,
        OperationReason? reason,
        bool force,
        CancellationToken cancel = default
    ) => PostClusterCommandAsync<NodesNamedResponse>("leave", CreateReasonBody(reason, node), force, cancel);

    public Task<Response<NodesNamedResponse>> DownAsync(
        string node,
        OperationReason? reason,
        bool force,
        CancellationToken cancel = default
    ) => PostClusterCommandAsync<NodesNamedResponse>("down", CreateReasonBody(reason, node), force, cancel);

    public Task<Response<NodesNamedResponse>> DownUnreachableAsync(
        OperationReason? reason,
        bool force,
        CancellationToken cancel = default
    ) => PostClusterCommandAsync<NodesNamedResponse>("down-unreachable", CreateReasonBody(reason), force, cancel);

    public Task<Response<HandedOverResponse>> HandOverAsync(
        OperationReason? reason,
        bool force,
        CancellationToken cancel = default
    ) => PostClusterCommandAsync<HandedOverResponse>("handover", CreateReasonBody(reason), force, cancel);

    /// <summary>
    /// Server-sent events with a <see cref="ClusterEvent"/> each; <paramref name="types"/> are comma-separated. The
    /// caller disposes the response.
    /// </summary>
    public Task<HttpResponseMessage> OpenEventsAsync(
        string? types,
        string? job,
        string? lastEventId = null,
        CancellationToken cancel = default
    ) => OpenStreamAsync("api/events" + Query.Build(("type", types), ("job", job)), lastEventId, cancel);

    public Task<IReadOnlyList<Response<NodeResponse>>> ListNodesAsync(
        NodeFilter? filter = null,
        CancellationToken cancel = default
    ) => GetItemsAsync<NodeResponse>("api/nodes" + BuildNodeQuery(filter, by: null), cancel);

    public Task<IReadOnlyList<Response<NodeGroupResponse>>> GroupNodesAsync(
        string tag,
        NodeFilter? filter = null,
        CancellationToken cancel = default
    ) => GetItemsAsync<NodeGroupResponse>("api/node-groups" + BuildNodeQuery(filter, tag), cancel);

    public Task<Response<NodeWithAttemptsResponse>> GetNodeAsync(string name, CancellationToken cancel = default) =>
        GetAsync<NodeWithAttemptsResponse>(BuildResourcePath("nodes", name), cancel);

    /// <summary>
    /// Drains the node, and waits up to the duration <paramref name="wait"/>, such as <c>10m</c>, until it is empty.
    /// </summary>
    public Task<Response<NodeDrainedResponse>> DrainNodeAsync(
        string name,
        OperationReason? reason,
        string? wait,
        CancellationToken cancel = default
    )
    {
        var path = BuildResourcePath("nodes", name) + "/drain" + Query.Build(("wait", wait));
        return PostWithoutTimeoutAsync<NodeDrainedResponse>(path, CreateReasonBody(reason), cancel);
    }

    public Task<Response<NodeUndrainedResponse>> UndrainNodeAsync(string name, CancellationToken cancel = default) =>
        PostAsync<NodeUndrainedResponse>(BuildResourcePath("nodes", name) + "/undrain", null, cancel);

    /// <summary>
    /// Creates a single-use invitation for the comma-separated <paramref name="roles"/>, valid for the duration
    /// <paramref name="lifetime"/>.
    /// </summary>
    public Task<Response<InvitationResponse>> InviteNodeAsync(
        string? roles,
        string? lifetime,
        CancellationToken cancel = default
    ) => InviteNodesAsync(roles, lifetime, uses: null, cancel);

    /// <summary>As <see cref="InviteNodeAsync"/>, for up to <paramref name="uses"/> executors.</summary>
    public Task<Response<InvitationResponse>> InviteNodesAsync(
        string? roles,
        string? lifetime,
        int? uses,
        CancellationToken cancel = default
    )
    {
        var body = RequestBody.FromMembers(("roles", roles), ("for", lifetime), ("uses", uses));
        return PostAsync<InvitationResponse>("api/invitations", body, cancel);
    }

    public Task<Response<CertificatesResponse>> GetCertificatesAsync(CancellationToken cancel = default) =>
        GetAsync<CertificatesResponse>("api/certificates", cancel);

    public Task<IReadOnlyList<Response<OpenInvitationResponse>>> ListInvitationsAsync(
        CancellationToken cancel = default
    ) => GetItemsAsync<OpenInvitationResponse>("api/invitations", cancel);

    public Task<Response<OpenInvitationResponse>> RevokeInvitationAsync(
        string id,
        CancellationToken cancel = default
    ) => DeleteAsync<OpenInvitationResponse>(BuildResourcePath("invitations", id), cancel);

    public Task<Response<NodesNamedResponse>> RetireNodeAsync(
        string name,
        OperationReason? reason,
        CancellationToken cancel = default
    ) => PostAsync<NodesNamedResponse>(BuildResourcePath("nodes", name) + "/retire", CreateReasonBody(reason), cancel);

    public Task<Response<RevocationResponse>> RevokeNodeAsync(string name, CancellationToken cancel = default) =>
        PostAsync<RevocationResponse>(BuildResourcePath("nodes", name) + "/revoke", null, cancel);

    public Task<Response<CertificatesResponse>> RotateAuthorityAsync(CancellationToken cancel = default) =>
        PostAsync<CertificatesResponse>("api/authority/rotate", null, cancel);

    public Task<Response<ListResponse<OpsPaletteResponse>>> GetOpsPalettesAsync(CancellationToken cancel = default) =>
        GetAsync<ListResponse<OpsPaletteResponse>>("api/ops", cancel);

    /// <summary>Runs an operator command and streams its output lines.</summary>
    public IAsyncEnumerable<string> RunOpsAsync(string line, CancellationToken cancel = default) =>
        connection.ReadLinesAsync(
            "api/ops",
            "The connection was lost before the response was complete.",
            cancel,
            RequestBody.FromMembers(("line", line))
        );

    private static StringContent? CreateReasonBody(OperationReason? reason, string? node = null) =>
        RequestBody.FromMembers(("node", node), ("reason", reason?.Reason), ("by", reason?.By));

    private static string BuildNodeQuery(NodeFilter? filter, string? by) =>
        Query.Build([
            ("q", filter?.Search),
            ("role", filter?.Role),
            ("status", filter?.Status),
            ("by", by),
            .. Query.ToParameters("tag", filter?.Tags),
        ]);

    private Task<Response<T>> PostClusterCommandAsync<T>(
        string verb,
        HttpContent? body,
        bool force,
        CancellationToken cancel
    )
        where T : class => PostAsync<T>($"api/cluster/{verb}{Query.Build(Flag("force", force))}", body, cancel);

    // Alerts, silences and notification channels

    public Task<Response<AlertStatusResponse>> GetAlertStatusAsync(CancellationToken cancel = default) =>
        GetAsync<AlertStatusResponse>("api/alerts/status", cancel);

    /// <summary>The status with only the firing alerts of one job. Releases before 0.3.0 reject it.</summary>
    public Task<Response<AlertStatusResponse>> GetJobAlertStatusAsync(string job, CancellationToken cancel = default) =>
        GetAsync<AlertStatusResponse>("api/alerts/status" + Query.Build(("job", job)), cancel);

    public Task<IReadOnlyList<Response<AlertResponse>>> ListAlertsAsync(
        string? job = null,
        int? limit = null,
        CancellationToken cancel = default
    ) => GetItemsAsync<AlertResponse>("api/alerts" + Query.Build(("job", job), ("limit", limit?.ToString())), cancel);

    public Task<IReadOnlyList<Response<DeliveryResponse>>> ListDeliveriesAsync(CancellationToken cancel = default) =>
        GetItemsAsync<DeliveryResponse>("api/alerts/deliveries", cancel);

    public async Task<IReadOnlyList<Response<DeliveryResponse>>> TestAlertsAsync(
        string? channel,
        string? job,
        CancellationToken cancel = default
    )
    {
        var query = Query.Build(("channel", channel), ("job", job));
        return await PostForItemsAsync<DeliveryResponse>("api/alerts/test" + query, null, cancel);
    }

    public Task<IReadOnlyList<Response<SilenceResponse>>> ListSilencesAsync(CancellationToken cancel = default) =>
        GetItemsAsync<SilenceResponse>("api/silences", cancel);

    public Task<Response<SilenceResponse>> CreateSilenceAsync(
        SilenceRequest silence,
        CancellationToken cancel = default
    ) =>
        PostAsync<SilenceResponse>(
            "api/silences",
            RequestBody.FromMembers(
                ("jobs", silence.Jobs),
                ("labels", silence.Labels),
                ("nodes", silence.Nodes),
                ("kinds", silence.Kinds),
                ("until", silence.Until),
                ("reason", silence.Reason),
                ("by", silence.By)
            ),
            cancel
        );

    public Task<Response<SilenceResponse>> DeleteSilenceAsync(string id, CancellationToken cancel = default) =>
        DeleteAsync<SilenceResponse>(BuildResourcePath("silences", id), cancel);

    /// <summary>Acknowledges the firing alerts of either a job or a node, and returns them.</summary>
    public async Task<IReadOnlyList<Response<AlertResponse>>> AcknowledgeAlertsAsync(
        string? job,
        string? node,
        OperationReason? why = null,
        CancellationToken cancel = default
    )
    {
        var body = RequestBody.FromMembers(("job", job), ("node", node), ("reason", why?.Reason), ("by", why?.By));
        return await PostForItemsAsync<AlertResponse>("api/alerts/acknowledge", body, cancel);
    }

    /// <summary>Closes the firing alerts of a job, a node or a finding code until their cause changes.</summary>
    public async Task<IReadOnlyList<Response<AlertResponse>>> CloseAlertsAsync(
        string? job,
        string? node = null,
        string? code = null,
        OperationReason? why = null,
        CancellationToken cancel = default
    )
    {
        var body = RequestBody.FromMembers(
            ("job", job),
            ("node", node),
            ("code", code),
            ("reason", why?.Reason),
            ("by", why?.By)
        );
        return await PostForItemsAsync<AlertResponse>("api/alerts/close", body, cancel);
    }

    /// <summary>Removes the acknowledgement from the firing alerts of either a job or a node, and returns
    /// them.</summary>
    public async Task<IReadOnlyList<Response<AlertResponse>>> UnacknowledgeAlertsAsync(
        string? job,
        string? node,
        CancellationToken cancel = default
    )
    {
        var body = RequestBody.FromMembers(("job", job), ("node", node));
        return await PostForItemsAsync<AlertResponse>("api/alerts/unacknowledge", body, cancel);
    }

    public Task<IReadOnlyList<Response<ChannelResponse>>> ListChannelsAsync(CancellationToken cancel = default) =>
        GetItemsAsync<ChannelResponse>("api/channels", cancel);

    public Task<Response<ChannelResponse>> GetChannelAsync(string name, CancellationToken cancel = default) =>
        GetAsync<ChannelResponse>(BuildResourcePath("channels", name), cancel);

    /// <summary>Creates or replaces a managed channel. Credentials that the JSON document omits are kept.</summary>
    public Task<Response<ChannelSavedResponse>> PutChannelAsync(
        string name,
        string document,
        CancellationToken cancel = default
    ) => PutAsync<ChannelSavedResponse>(BuildResourcePath("channels", name), document, cancel);

    public Task<Response<JobDeletedResponse>> DeleteChannelAsync(string name, CancellationToken cancel = default) =>
        DeleteAsync<JobDeletedResponse>(BuildResourcePath("channels", name), cancel);

    // Shared request helpers

    // Escaping does not change dots, and a segment of only dots would address a different resource.
    private static string BuildResourcePath(string collection, string name) =>
        name.Trim('.').Length > 0
            ? $"api/{collection}/{Uri.EscapeDataString(name)}"
            : throw new ArgumentException($"'{name}' is not a valid name or id.", nameof(name));

    private static (string, string?) Flag(string name, bool isSet) => (name, Query.FormatFlag(isSet));

    private IAsyncEnumerable<Response<T>> GetPagesAsync<T>(string path, int? limit, CancellationToken cancel)
        where T : class => connection.EnumeratePagedItemsAsync<T>(path, limit, cancel);

    private Task<Response<T>> GetAsync<T>(string path, CancellationToken cancel)
        where T : class => connection.SendAsync<T>(HttpMethod.Get, path, null, cancel);

    private async Task<IReadOnlyList<Response<T>>> GetItemsAsync<T>(string path, CancellationToken cancel)
        where T : class => connection.GetItems(await GetAsync<T>(path, cancel));

    private async Task<string> GetTextAsync(string path, CancellationToken cancel)
    {
        var request = ApiConnection.CreateRequest(HttpMethod.Get, path, null);
        using var response = await connection.OpenStreamingResponseAsync(request, cancel);
        return await response.Content.ReadAsStringAsync(cancel);
    }

    private Task<HttpResponseMessage> OpenStreamAsync(string path, string? lastEventId, CancellationToken cancel)
    {
        var request = ApiConnection.CreateRequest(HttpMethod.Get, path, null, ("Last-Event-ID", lastEventId));
        request.Headers.Accept.ParseAdd("text/event-stream");
        return connection.OpenStreamingResponseAsync(request, cancel);
    }

    private Task<Response<T>> PutAsync<T>(
        string path,
        string json,
        CancellationToken cancel,
        (string Name, string? Value) header = default
    )
        where T : class => connection.SendAsync<T>(HttpMethod.Put, path, RequestBody.FromJson(json), cancel, header);

    private Task<Response<T>> PostAsync<T>(string path, HttpContent? body, CancellationToken cancel)
        where T : class => connection.SendAsync<T>(HttpMethod.Post, path, body, cancel);

    private Task<Response<T>> PostWithoutTimeoutAsync<T>(string path, HttpContent? body, CancellationToken cancel)
        where T : class => connection.SendAsync<T>(HttpMethod.Post, path, body, cancel, untimed: true);

    private async Task<IReadOnlyList<Response<T>>> PostForItemsAsync<T>(
        string path,
        HttpContent? body,
        CancellationToken cancel
    )
        where T : class => connection.GetItems(await PostWithoutTimeoutAsync<T>(path, body, cancel));

    private Task<Response<T>> DeleteAsync<T>(string path, CancellationToken cancel)
        where T : class => connection.SendAsync<T>(HttpMethod.Delete, path, null, cancel);
}
