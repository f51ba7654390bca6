using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Client;

// Jobs, calendars and bulk changes.
public sealed partial class DcronApiClient
{
    /// <summary>Lists the matching jobs, fetching pages as needed.</summary>
    public IAsyncEnumerable<Response<JobResponse>> ListJobsAsync(
        JobFilter? filter = null,
        int? limit = null,
        CancellationToken cancel = default
    ) => connection.ListAsync<JobResponse>(BuildJobListPath(filter, limit: null), limit, cancel);

    /// <summary>The number of jobs that match.</summary>
    public async Task<int> CountJobsAsync(JobFilter? filter = null, CancellationToken cancel = default) =>
        (await GetAsync<JobListResponse>(BuildJobListPath(filter, limit: "1"), cancel))
            .Json.FindMember("total")
            ?.GetInt32()
        ?? throw connection.UnavailableError("returned a job list without a total.");

    /// <summary>
    /// Creates the job from a JSON document. The request is rejected with status 412 if the job already exists.
    /// </summary>
    public Task<Response<JobResponse>> CreateJobAsync(
        string name,
        string document,
        CancellationToken cancel = default
    ) =>
        connection.SendAsync<JobResponse>(
            HttpMethod.Put,
            BuildResourcePath("jobs", name),
            RequestBody.FromJson(document),
            cancel,
            ("If-None-Match", "*")
        );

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
    ) =>
        connection.SendAsync<JobResponse>(
            HttpMethod.Put,
            BuildResourcePath("jobs", name),
            RequestBody.FromJson(document),
            cancel,
            ("If-Match", ifMatch)
        );

    /// <summary>Moves the job to the trash. Running executions continue.</summary>
    public Task<Response<JobDeletedResponse>> DeleteJobAsync(string name, CancellationToken cancel = default) =>
        DeleteAsync<JobDeletedResponse>(BuildResourcePath("jobs", name), cancel);

    /// <summary>
    /// Moves the job to the trash, unless it has changed since the response with this <see cref="Response{T}.ETag"/>
    /// (status 412).
    /// </summary>
    public Task<Response<JobDeletedResponse>> DeleteJobIfMatchAsync(
        string name,
        string ifMatch,
        CancellationToken cancel = default
    ) =>
        connection.SendAsync<JobDeletedResponse>(
            HttpMethod.Delete,
            BuildResourcePath("jobs", name),
            null,
            cancel,
            ("If-Match", ifMatch)
        );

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
            ("force", run.Force ? true : null),
            ("inPlaceOf", run.InPlaceOf),
            ("by", run.By)
        );
        // HttpClient would report an invalid header as a connection failure, which callers retry.
        if (run.IdempotencyKey is { } key && key.Any(c => c is < ' ' or > '~'))
            throw connection.Translate(
                new(ApiError.Refused, "The idempotency key must consist of printable ASCII characters.")
            );
        return connection.SendAsync<RunStartedResponse>(
            HttpMethod.Post,
            BuildResourcePath("jobs", name) + "/run",
            body,
            cancel,
            ("Idempotency-Key", run.IdempotencyKey)
        );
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
        connection.ListAsync<DeletedJobResponse>("api/jobs:deleted", null, cancel);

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
    ) =>
        GetAsync<SchedulePreviewResponse>(
            "api/schedule/preview"
                + Query.Build(
                    ("schedule", schedule),
                    ("timezone", timezone),
                    ("count", count?.ToString()),
                    ("from", from),
                    ("name", name)
                ),
            cancel
        );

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
    ) =>
        PostWithoutTimeoutAsync<AppliedResponse>(
            "api/jobs:apply"
                + Query.Build(
                    ("owner", owner),
                    ("prune", Query.Flag(prune)),
                    ("dryRun", Query.Flag(dryRun)),
                    ("paused", Query.Flag(paused))
                ),
            documents,
            cancel
        );

    /// <summary>Streams one JSON document per line. <paramref name="onNote"/> receives the server's warnings.</summary>
    public IAsyncEnumerable<string> ExportJobsAsync(
        string? owner = null,
        bool full = false,
        Action<string>? onNote = null,
        CancellationToken cancel = default
    ) =>
        connection.ReadLinesAsync(
            "api/jobs:export" + Query.Build(("owner", owner), ("full", Query.Flag(full))),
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
    ) =>
        connection.SendAsync<CalendarResponse>(
            HttpMethod.Put,
            BuildResourcePath("calendars", name),
            RequestBody.FromJson(document),
            cancel
        );

    /// <summary>
    /// Replaces the calendar's dates with those of an iCalendar text. Recurring events are expanded for
    /// <paramref name="years"/> years.
    /// </summary>
    public Task<Response<CalendarResponse>> ImportCalendarAsync(
        string name,
        string icalendar,
        int years,
        CancellationToken cancel = default
    ) =>
        PostAsync<CalendarResponse>(
            $"{BuildResourcePath("calendars", name)}:import?years={years}",
            new StringContent(icalendar, null, "text/calendar"),
            cancel
        );

    public Task<Response<JobDeletedResponse>> DeleteCalendarAsync(string name, CancellationToken cancel = default) =>
        DeleteAsync<JobDeletedResponse>(BuildResourcePath("calendars", name), cancel);

    public Task<Response<CalendarPreviewResponse>> PreviewCalendarAsync(
        string name,
        string? from = null,
        string? to = null,
        string? timezone = null,
        CancellationToken cancel = default
    ) =>
        GetAsync<CalendarPreviewResponse>(
            BuildResourcePath("calendars", name)
                + "/preview"
                + Query.Build(("from", from), ("to", to), ("timezone", timezone)),
            cancel
        );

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
                ("blocked", filter is { Blocked: true } ? "true" : null),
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
}
