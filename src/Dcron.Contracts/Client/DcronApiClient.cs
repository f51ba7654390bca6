using System.Text.Json;
using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Client;

/// <summary>
/// A client for the native HTTP API of any Dcron release. It is thread-safe, so use one instance for all requests. A
/// failed request throws <see cref="DcronApiException"/> and is never retried.
/// </summary>
/// <param name="connection">Disposed with the client.</param>
public sealed partial class DcronApiClient(ApiConnection connection) : IDisposable
{
    /// <summary>Connects to one node, with a timeout of 30 seconds.</summary>
    /// <param name="address">For example, <c>http://127.0.0.1:8080</c>.</param>
    /// <param name="token">An API token, or null if authentication is disabled.</param>
    public DcronApiClient(Uri address, string? token = null)
        : this(new ApiConnection([new ApiEndpoint(address, token)], TimeSpan.FromSeconds(30))) { }

    /// <summary>The underlying connection, for requests that have no dedicated method.</summary>
    public ApiConnection Connection => connection;

    public void Dispose() => connection.Dispose();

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
    ) =>
        PostAsync<TokenResponse>(
            "api/tokens",
            RequestBody.FromMembers(("name", name), ("role", role), ("labels", labels), ("for", lifetime)),
            cancel
        );

    public Task<Response<TokensRevokedResponse>> RevokeTokenAsync(
        string nameOrId,
        CancellationToken cancel = default
    ) => DeleteAsync<TokensRevokedResponse>(BuildResourcePath("tokens", nameOrId), cancel);

    public IAsyncEnumerable<Response<AuditEntryResponse>> ListAuditAsync(
        AuditFilter filter,
        int? limit = null,
        CancellationToken cancel = default
    ) => connection.ListAsync<AuditEntryResponse>("api/audit" + BuildAuditQuery(filter, format: null), limit, cancel);

    /// <summary>Lists one job's audit entries. Requires only read access to the job.</summary>
    public IAsyncEnumerable<Response<AuditEntryResponse>> ListJobAuditAsync(
        string name,
        int? limit = null,
        CancellationToken cancel = default
    ) => connection.ListAsync<AuditEntryResponse>(BuildResourcePath("jobs", name) + "/audit", limit, cancel);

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
    ) =>
        connection.GetItems(
            await PostWithoutTimeoutAsync<DeliveryResponse>(
                "api/alerts/test" + Query.Build(("channel", channel), ("job", job)),
                null,
                cancel
            )
        );

    /// <summary>Creates a backup, and returns the file with a summary of its contents.</summary>
    public async Task<(JsonElement File, Response<BackupContentsResponse> Contents)> CreateBackupAsync(
        CancellationToken cancel = default
    )
    {
        var file = (await PostWithoutTimeoutAsync<object>("api/backup:create", null, cancel)).Json;
        return (
            file,
            new(
                connection,
                file.FindMember("contents")
                    ?? throw connection.UnavailableError("returned a response that is not a backup.")
            )
        );
    }

    public Task<Response<BackupRestoredResponse>> RestoreBackupAsync(
        Stream file,
        bool catchUp,
        bool paused,
        bool dryRun,
        CancellationToken cancel = default
    ) =>
        PostWithoutTimeoutAsync<BackupRestoredResponse>(
            "api/backup:restore"
                + Query.Build(
                    ("catchUp", Query.Flag(catchUp)),
                    ("paused", Query.Flag(paused)),
                    ("dryRun", Query.Flag(dryRun))
                ),
            new StreamContent(file) { Headers = { ContentType = new("application/json") } },
            cancel
        );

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

    // Escaping does not change dots, and a segment of only dots would address a different resource.
    private static string BuildResourcePath(string collection, string name) =>
        name.Trim('.').Length > 0
            ? $"api/{collection}/{Uri.EscapeDataString(name)}"
            : throw new ArgumentException($"'{name}' is not a valid name or id.", nameof(name));

    private Task<Response<T>> GetAsync<T>(string path, CancellationToken cancel)
        where T : class => connection.SendAsync<T>(HttpMethod.Get, path, null, cancel);

    private async Task<IReadOnlyList<Response<T>>> GetItemsAsync<T>(string path, CancellationToken cancel)
        where T : class => connection.GetItems(await GetAsync<T>(path, cancel));

    private Task<Response<T>> PostAsync<T>(string path, HttpContent? body, CancellationToken cancel)
        where T : class => connection.SendAsync<T>(HttpMethod.Post, path, body, cancel);

    private Task<Response<T>> PostWithoutTimeoutAsync<T>(string path, HttpContent? body, CancellationToken cancel)
        where T : class => connection.SendAsync<T>(HttpMethod.Post, path, body, cancel, untimed: true);

    private Task<Response<T>> DeleteAsync<T>(string path, CancellationToken cancel)
        where T : class => connection.SendAsync<T>(HttpMethod.Delete, path, null, cancel);
}
