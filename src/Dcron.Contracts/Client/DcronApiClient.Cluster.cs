using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Client;

// The cluster and its nodes.
public sealed partial class DcronApiClient
{
    public Task<Response<ClusterResponse>> GetClusterAsync(CancellationToken cancel = default) =>
        GetAsync<ClusterResponse>("api/cluster", cancel);

    public Task<Response<FindingsResponse>> GetFindingsAsync(CancellationToken cancel = default) =>
        GetAsync<FindingsResponse>("api/findings", cancel);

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
    ) =>
        PostWithoutTimeoutAsync<NodeDrainedResponse>(
            BuildResourcePath("nodes", name) + "/drain" + Query.Build(("wait", wait)),
            CreateReasonBody(reason),
            cancel
        );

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
    ) =>
        PostAsync<InvitationResponse>(
            "api/invitations",
            RequestBody.FromMembers(("roles", roles), ("for", lifetime)),
            cancel
        );

    public Task<Response<CertificatesResponse>> GetCertificatesAsync(CancellationToken cancel = default) =>
        GetAsync<CertificatesResponse>("api/certificates", cancel);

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
            .. RepeatedParameter("tag", filter?.Tags),
        ]);

    private Task<Response<T>> PostClusterCommandAsync<T>(
        string verb,
        HttpContent? body,
        bool force,
        CancellationToken cancel
    )
        where T : class => PostAsync<T>($"api/cluster/{verb}{Query.Build(("force", Query.Flag(force)))}", body, cancel);
}
