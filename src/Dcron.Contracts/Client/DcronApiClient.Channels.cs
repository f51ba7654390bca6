using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Client;

// Notification channels.
public sealed partial class DcronApiClient
{
    public Task<IReadOnlyList<Response<ChannelResponse>>> ListChannelsAsync(CancellationToken cancel = default) =>
        GetItemsAsync<ChannelResponse>("api/channels", cancel);

    public Task<Response<ChannelResponse>> GetChannelAsync(string name, CancellationToken cancel = default) =>
        GetAsync<ChannelResponse>(BuildResourcePath("channels", name), cancel);

    /// <summary>Creates or replaces a managed channel. Credentials that the JSON document omits are kept.</summary>
    public Task<Response<ChannelSavedResponse>> PutChannelAsync(
        string name,
        string document,
        CancellationToken cancel = default
    ) =>
        connection.SendAsync<ChannelSavedResponse>(
            HttpMethod.Put,
            BuildResourcePath("channels", name),
            RequestBody.FromJson(document),
            cancel
        );

    public Task<Response<JobDeletedResponse>> DeleteChannelAsync(string name, CancellationToken cancel = default) =>
        DeleteAsync<JobDeletedResponse>(BuildResourcePath("channels", name), cancel);
}
