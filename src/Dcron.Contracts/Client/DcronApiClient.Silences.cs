using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Client;

/// <summary>A silence to create. Every filter that is given must match, and at least one is required.</summary>
/// <param name="Until">An RFC 3339 time.</param>
public sealed record SilenceRequest(string Until, string? Reason = null, string? By = null)
{
    /// <summary>Names, in which <c>*</c> is a wildcard.</summary>
    public IReadOnlyList<string>? Jobs { get; init; }

    /// <summary>A job must have all of these labels.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <inheritdoc cref="Jobs"/>
    public IReadOnlyList<string>? Nodes { get; init; }

    /// <summary>Kinds of alert, such as <c>failed</c>.</summary>
    public IReadOnlyList<string>? Kinds { get; init; }
}

public sealed partial class DcronApiClient
{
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
    ) =>
        connection.GetItems(
            await PostWithoutTimeoutAsync<AlertResponse>(
                "api/alerts/acknowledge",
                RequestBody.FromMembers(("job", job), ("node", node), ("reason", why?.Reason), ("by", why?.By)),
                cancel
            )
        );

    /// <summary>
    /// Removes the acknowledgement from the firing alerts of either a job or a node, and returns them.
    /// </summary>
    public async Task<IReadOnlyList<Response<AlertResponse>>> UnacknowledgeAlertsAsync(
        string? job,
        string? node,
        CancellationToken cancel = default
    ) =>
        connection.GetItems(
            await PostWithoutTimeoutAsync<AlertResponse>(
                "api/alerts/unacknowledge",
                RequestBody.FromMembers(("job", job), ("node", node)),
                cancel
            )
        );
}
