using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Client;

// The cluster and its nodes.
public sealed partial class DcronApiClient
{
    public Task<Response<ClusterResponse>> GetClusterAsync(CancellationToken cancel = default) => GetAsync<ClusterResponse>("api/cluster", cancel);

    public Task<Response<FindingsResponse>> GetFindingsAsync(CancellationToken cancel = default) => GetAsync<FindingsResponse>("api/findings", cancel);

    public Task<Response<ClockResetResponse>> ResetClockAsync(CancellationToken cancel = default) =>
        PostLongAsync<ClockResetResponse>("api/cluster/reset-clock", null, cancel);

    public Task<Response<PauseResponse>> PauseClusterAsync(PauseRequest? pause = null, CancellationToken cancel = default) =>
        PostAsync<PauseResponse>("api/cluster/pause", BodyOf(pause), cancel);

    public Task<Response<PauseResponse>> ResumeClusterAsync(CancellationToken cancel = default) => PostAsync<PauseResponse>("api/cluster/resume", null, cancel);

    public Task<Response<NodesNamedResponse>> LeaveAsync(string node, OperationReason? reason, bool force, CancellationToken cancel = default) =>
        OrderAsync<NodesNamedResponse>("leave", BodyOf(reason, node), force, cancel);

    public Task<Response<NodesNamedResponse>> DownAsync(string node, OperationReason? reason, bool force, CancellationToken cancel = default) =>
        OrderAsync<NodesNamedResponse>("down", BodyOf(reason, node), force, cancel);

    public Task<Response<NodesNamedResponse>> DownUnreachableAsync(OperationReason? reason, bool force, CancellationToken cancel = default) =>
        OrderAsync<NodesNamedResponse>("down-unreachable", BodyOf(reason), force, cancel);

    public Task<Response<HandedOverResponse>> HandOverAsync(OperationReason? reason, bool force, CancellationToken cancel = default) =>
        OrderAsync<HandedOverResponse>("handover", BodyOf(reason), force, cancel);

    /// <summary>
    /// Server-sent events with a <see cref="ClusterEvent"/> each; <paramref name="types"/> are comma-separated. The caller disposes the response.
    /// </summary>
    public Task<HttpResponseMessage> OpenEventsAsync(string? types, string? job, string? lastEventId = null, CancellationToken cancel = default) =>
        OpenStreamAsync("api/events" + Query.Of(("type", types), ("job", job)), lastEventId, cancel);

    public Task<IReadOnlyList<Response<NodeResponse>>> ListNodesAsync(NodeFilter? filter = null, CancellationToken cancel = default) =>
        ItemsAsync<NodeResponse>("api/nodes" + QueryOf(filter, by: null), cancel);

    public Task<IReadOnlyList<Response<NodeGroupResponse>>> GroupNodesAsync(string tag, NodeFilter? filter = null, CancellationToken cancel = default) =>
        ItemsAsync<NodeGroupResponse>("api/node-groups" + QueryOf(filter, tag), cancel);

    public Task<Response<NodeWithAttemptsResponse>> GetNodeAsync(string name, CancellationToken cancel = default) =>
        GetAsync<NodeWithAttemptsResponse>(PathOf("nodes", name), cancel);

    /// <summary>Drains the node, and waits up to the duration <paramref name="wait"/>, such as <c>10m</c>, until it is empty.</summary>
    public Task<Response<NodeDrainedResponse>> DrainNodeAsync(string name, OperationReason? reason, string? wait, CancellationToken cancel = default) =>
        PostLongAsync<NodeDrainedResponse>(PathOf("nodes", name) + "/drain" + Query.Of(("wait", wait)), BodyOf(reason), cancel);

    public Task<Response<NodeUndrainedResponse>> UndrainNodeAsync(string name, CancellationToken cancel = default) =>
        PostAsync<NodeUndrainedResponse>(PathOf("nodes", name) + "/undrain", null, cancel);

    /// <summary>Creates a single-use invitation for the comma-separated <paramref name="roles"/>, valid for the duration <paramref name="lifetime"/>.</summary>
    public Task<Response<InvitationResponse>> InviteNodeAsync(string? roles, string? lifetime, CancellationToken cancel = default) =>
        PostAsync<InvitationResponse>("api/invitations", RequestBody.Of(("roles", roles), ("for", lifetime)), cancel);

    public Task<Response<CertificatesResponse>> GetCertificatesAsync(CancellationToken cancel = default) =>
        GetAsync<CertificatesResponse>("api/certificates", cancel);

    public Task<Response<RevocationResponse>> RevokeNodeAsync(string name, CancellationToken cancel = default) =>
        PostAsync<RevocationResponse>(PathOf("nodes", name) + "/revoke", null, cancel);

    public Task<Response<CertificatesResponse>> RotateAuthorityAsync(CancellationToken cancel = default) =>
        PostAsync<CertificatesResponse>("api/authority/rotate", null, cancel);

    public Task<Response<ListResponse<OpsPaletteResponse>>> GetOpsPalettesAsync(CancellationToken cancel = default) =>
        GetAsync<ListResponse<OpsPaletteResponse>>("api/ops", cancel);

    /// <summary>Runs an operator command and streams its output lines.</summary>
    public IAsyncEnumerable<string> RunOpsAsync(string line, CancellationToken cancel = default) =>
        connection.LinesAsync("api/ops", "The connection was lost before the response was complete.", cancel, RequestBody.Of(("line", line)));

    private static StringContent? BodyOf(OperationReason? reason, string? node = null) =>
        RequestBody.Of(("node", node), ("reason", reason?.Reason), ("by", reason?.By));

    private static string QueryOf(NodeFilter? filter, string? by) =>
        Query.Of([("q", filter?.Search), ("role", filter?.Role), ("status", filter?.Status), ("by", by), .. Each("tag", filter?.Tags)]);

    private Task<Response<T>> OrderAsync<T>(string verb, HttpContent? body, bool force, CancellationToken cancel) where T : class =>
        PostAsync<T>($"api/cluster/{verb}{Query.Of(("force", Query.Flag(force)))}", body, cancel);
}
