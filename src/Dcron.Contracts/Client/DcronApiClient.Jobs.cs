using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Client;

// Jobs, calendars and bulk changes.
public sealed partial class DcronApiClient
{
    /// <summary>Lists the matching jobs, fetching pages as needed.</summary>
    public IAsyncEnumerable<Response<JobResponse>> ListJobsAsync(JobFilter? filter = null, int? limit = null, CancellationToken cancel = default) =>
        connection.ListAsync<JobResponse>(PathOf(filter, limit: null), limit, cancel);

    /// <summary>The number of jobs that match.</summary>
    public async Task<int> CountJobsAsync(JobFilter? filter = null, CancellationToken cancel = default) =>
        (await GetAsync<JobListResponse>(PathOf(filter, limit: "1"), cancel)).Json.Member("total")?.GetInt32()
        ?? throw connection.Unavailable("returned a job list without a total.");

    /// <summary>Creates the job from a JSON document. The request is rejected with status 412 if the job already exists.</summary>
    public Task<Response<JobResponse>> CreateJobAsync(string name, string document, CancellationToken cancel = default) =>
        connection.SendAsync<JobResponse>(HttpMethod.Put, PathOf("jobs", name), RequestBody.Json(document), cancel, ("If-None-Match", "*"));

    public Task<Response<JobResponse>> GetJobAsync(string name, CancellationToken cancel = default) => GetAsync<JobResponse>(PathOf("jobs", name), cancel);

    /// <summary>Creates the job, or replaces its entire definition.</summary>
    /// <param name="document">The job document, as JSON.</param>
    /// <param name="ifMatch">The <see cref="Response{T}.ETag"/> of an earlier response: the request is refused if the job has changed since.</param>
    public Task<Response<JobResponse>> PutJobAsync(string name, string document, string? ifMatch = null, CancellationToken cancel = default) =>
        connection.SendAsync<JobResponse>(HttpMethod.Put, PathOf("jobs", name), RequestBody.Json(document), cancel, ("If-Match", ifMatch));

    /// <summary>Moves the job to the trash. Running executions continue.</summary>
    public Task<Response<JobDeletedResponse>> DeleteJobAsync(string name, CancellationToken cancel = default) =>
        DeleteAsync<JobDeletedResponse>(PathOf("jobs", name), cancel);

    /// <summary>Moves the job to the trash, unless it has changed since the response with this <see cref="Response{T}.ETag"/> (status 412).</summary>
    public Task<Response<JobDeletedResponse>> DeleteJobIfMatchAsync(string name, string ifMatch, CancellationToken cancel = default) =>
        connection.SendAsync<JobDeletedResponse>(HttpMethod.Delete, PathOf("jobs", name), null, cancel, ("If-Match", ifMatch));

    /// <summary>Starts a manual run without waiting for it to finish.</summary>
    public Task<Response<RunStartedResponse>> RunJobAsync(string name, RunRequest? run = null, CancellationToken cancel = default)
    {
        run ??= new();
        var body = RequestBody.Of(
            ("environment", run.Environment), ("inputs", run.Inputs), ("arguments", run.Arguments), ("force", run.Force ? true : null),
            ("inPlaceOf", run.InPlaceOf), ("by", run.By));
        // HttpClient would report an invalid header as a connection failure, which callers retry.
        if (run.IdempotencyKey is { } key && key.Any(c => c is < ' ' or > '~'))
            throw connection.Translated(new(ApiError.Refused, "The idempotency key must consist of printable ASCII characters."));
        return connection.SendAsync<RunStartedResponse>(HttpMethod.Post, PathOf("jobs", name) + "/run", body, cancel, ("Idempotency-Key", run.IdempotencyKey));
    }

    public Task<Response<JobResponse>> PauseJobAsync(string name, PauseRequest? pause = null, CancellationToken cancel = default) =>
        PostAsync<JobResponse>(PathOf("jobs", name) + "/pause", BodyOf(pause), cancel);

    public Task<Response<JobResponse>> ResumeJobAsync(string name, CancellationToken cancel = default) =>
        PostAsync<JobResponse>(PathOf("jobs", name) + "/resume", null, cancel);

    /// <summary>Pauses every job with the <paramref name="label"/> (<c>name=value</c>), including jobs that get it later.</summary>
    public Task<Response<PauseResponse>> PauseLabelAsync(string label, PauseRequest? pause = null, CancellationToken cancel = default) =>
        PostAsync<PauseResponse>("api/pauses", BodyOf(pause, label), cancel);

    public Task<Response<PauseResponse>> DeletePauseAsync(string id, CancellationToken cancel = default) =>
        DeleteAsync<PauseResponse>(PathOf("pauses", id), cancel);

    public IAsyncEnumerable<Response<DeletedJobResponse>> ListDeletedJobsAsync(CancellationToken cancel = default) =>
        connection.ListAsync<DeletedJobResponse>("api/jobs:deleted", null, cancel);

    public Task<Response<JobResponse>> RestoreJobAsync(string name, CancellationToken cancel = default) =>
        PostAsync<JobResponse>(PathOf("jobs", name) + "/restore", null, cancel);

    public Task<IReadOnlyList<Response<EarlierDefinitionResponse>>> ListRevisionsAsync(string name, CancellationToken cancel = default) =>
        ItemsAsync<EarlierDefinitionResponse>(PathOf("jobs", name) + "/revisions", cancel);

    public Task<IReadOnlyList<Response<DueTimeResponse>>> ListDueTimesAsync(string name, int count, CancellationToken cancel = default) =>
        ItemsAsync<DueTimeResponse>($"{PathOf("jobs", name)}/next?count={count}", cancel);

    public Task<Response<SchedulePreviewResponse>> PreviewScheduleAsync(
        string schedule, string? timezone = null, int? count = null, string? from = null, string? name = null, CancellationToken cancel = default) =>
        GetAsync<SchedulePreviewResponse>(
            "api/schedule/preview" + Query.Of(("schedule", schedule), ("timezone", timezone), ("count", count?.ToString()), ("from", from), ("name", name)),
            cancel);

    /// <summary>Creates or replaces jobs in bulk. The <paramref name="documents"/> are a JSON array or <c>application/x-ndjson</c>.</summary>
    public Task<Response<AppliedResponse>> ApplyJobsAsync(
        HttpContent documents, string? owner = null, bool prune = false, bool dryRun = false, bool paused = false, CancellationToken cancel = default) =>
        PostLongAsync<AppliedResponse>(
            "api/jobs:apply" + Query.Of(("owner", owner), ("prune", Query.Flag(prune)), ("dryRun", Query.Flag(dryRun)), ("paused", Query.Flag(paused))),
            documents,
            cancel);

    /// <summary>Streams one JSON document per line. <paramref name="onNote"/> receives the server's warnings.</summary>
    public IAsyncEnumerable<string> ExportJobsAsync(string? owner = null, bool full = false, Action<string>? onNote = null,
        CancellationToken cancel = default) =>
        connection.LinesAsync(
            "api/jobs:export" + Query.Of(("owner", owner), ("full", Query.Flag(full))),
            "The connection was lost before the last job was received. The export is incomplete.", cancel, onNote: onNote);

    /// <summary>Previews the effect of the change <paramref name="request"/> (JSON) over the next 24 hours.</summary>
    public Task<Response<ForecastResponse>> ForecastChangeAsync(string request, CancellationToken cancel = default) =>
        PostLongAsync<ForecastResponse>("api/changes?dryRun=true", RequestBody.Json(request), cancel);

    public Task<Response<MadeChangeResponse>> MakeChangeAsync(string request, CancellationToken cancel = default) =>
        PostLongAsync<MadeChangeResponse>("api/changes", RequestBody.Json(request), cancel);

    public Task<Response<ForecastResponse>> ForecastUndoAsync(string id, CancellationToken cancel = default) =>
        PostLongAsync<ForecastResponse>(PathOf("changes", id) + "/undo?dryRun=true", null, cancel);

    public Task<Response<MadeChangeResponse>> UndoChangeAsync(string id, CancellationToken cancel = default) =>
        PostLongAsync<MadeChangeResponse>(PathOf("changes", id) + "/undo", null, cancel);

    public Task<IReadOnlyList<Response<MadeChangeResponse>>> ListChangesAsync(CancellationToken cancel = default) =>
        ItemsAsync<MadeChangeResponse>("api/changes", cancel);

    public Task<IReadOnlyList<Response<CalendarSummaryResponse>>> ListCalendarsAsync(CancellationToken cancel = default) =>
        ItemsAsync<CalendarSummaryResponse>("api/calendars", cancel);

    public Task<Response<CalendarResponse>> GetCalendarAsync(string name, CancellationToken cancel = default) =>
        GetAsync<CalendarResponse>(PathOf("calendars", name), cancel);

    public Task<Response<CalendarResponse>> PutCalendarAsync(string name, string document, CancellationToken cancel = default) =>
        connection.SendAsync<CalendarResponse>(HttpMethod.Put, PathOf("calendars", name), RequestBody.Json(document), cancel);

    /// <summary>Replaces the calendar's dates with those of an iCalendar text. Recurring events are expanded for <paramref name="years"/> years.</summary>
    public Task<Response<CalendarResponse>> ImportCalendarAsync(string name, string icalendar, int years, CancellationToken cancel = default) =>
        PostAsync<CalendarResponse>($"{PathOf("calendars", name)}:import?years={years}", new StringContent(icalendar, null, "text/calendar"), cancel);

    public Task<Response<JobDeletedResponse>> DeleteCalendarAsync(string name, CancellationToken cancel = default) =>
        DeleteAsync<JobDeletedResponse>(PathOf("calendars", name), cancel);

    public Task<Response<CalendarPreviewResponse>> PreviewCalendarAsync(
        string name, string? from = null, string? to = null, string? timezone = null, CancellationToken cancel = default) =>
        GetAsync<CalendarPreviewResponse>(PathOf("calendars", name) + "/preview" + Query.Of(("from", from), ("to", to), ("timezone", timezone)), cancel);

    private static string PathOf(JobFilter? filter, string? limit)
    {
        var (search, label, state, outcome, node, sort) = filter ?? new();
        return "api/jobs" + Query.Of(
            ("q", search), ("label", label), ("state", state), ("outcome", outcome), ("node", node),
            ("blocked", filter is { Blocked: true } ? "true" : null), ("sort", sort), ("limit", limit));
    }

    private static StringContent? BodyOf(PauseRequest? pause, string? label = null) =>
        RequestBody.Of(("label", label), ("until", pause?.Until), ("reason", pause?.Reason), ("by", pause?.By));
}
