using System.Collections.Concurrent;
using System.Security.Authentication;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;
using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;

namespace Dcron.Storage.Managed;

/// <summary>
/// Queries and changes etcd's membership. It never retries, because a caller must reread the members after a rejection.
/// </summary>
/// <param name="timeout">Timeout per request, including the TLS handshake. The default suits a running node, which
/// polls every second.</param>
public sealed class EtcdAdmin(ManagedEtcdSettings settings, TimeSpan? timeout = null) : IDisposable
{
    /// <summary>The timeout for CLI commands. It is longer than the default, because a command sends only one request
    /// from a newly started process, and a timeout may lead the operator to start a recovery.</summary>
    public static readonly TimeSpan CliCommandTimeout = TimeSpan.FromSeconds(10);

    // Maps a peer URL to its node, as "name key". These keys are outside the cluster's prefix, which holds only cluster
    // data.
    private const string RegistrationPrefix = "dcron-store/nodes/",
        RegistrationRangeEnd = "dcron-store/nodes0";

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ReconnectBackoff = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<string, GrpcChannel> channels = new();

    // The voter that answered the last poll.
    private string currentUrl = settings.ClientUrl;

    /// <summary>The certificate error of the last poll, or null if there was none.</summary>
    public string? CertificateError { get; private set; }

    private Cluster.ClusterClient ClusterApi => new(GetChannel(currentUrl));

    /// <summary>The members sorted by name, or null if there is no quorum.</summary>
    public async Task<IReadOnlyList<StoreMember>?> ListMembersAsync(CancellationToken cancel)
    {
        CertificateError = null;
        var voters = settings.KnownEtcdMembers.LastSavedMembership.Voters;
        foreach (var url in voters.Prepend(currentUrl).Append(settings.ClientUrl).Distinct())
        {
            try
            {
                // Read the registrations before the member list: a lagging member still returns its list, but fails
                // this linearizable read. Read them again afterwards, or a new member could be mistaken for a revoked
                // member that had the same address.
                await ReadRegistrationsAsync(url, cancel);
                currentUrl = url;
                var listed = await ClusterApi.MemberListAsync(
                    new MemberListRequest(),
                    CreateDefaultCallOptions(cancel)
                );
                var notes = await ReadRegistrationsAsync(url, cancel);
                var members = await Task.WhenAll(
                    listed.Members.Select(m => ProbeMemberAsync(m, notes.GetValueOrDefault(m.PeerURLs[0]), cancel))
                );
                return [.. members.OrderBy(m => m.Name, StringComparer.Ordinal)];
            }
            catch (RpcException e)
            {
                cancel.ThrowIfCancellationRequested();
                if (e.GetBaseException() is AuthenticationException)
                    CertificateError =
                        $"The certificate of {url} was rejected. Check that both nodes have the same store/authority.pem and that their clocks agree.";
            }
        }

        return null;
    }

    /// <summary>Null if the member does not respond.</summary>
    public async Task<StatusResponse?> GetStatusAsync(string url, CancellationToken cancel)
    {
        try
        {
            return await GetMaintenanceClient(url).StatusAsync(new StatusRequest(), CreateDefaultCallOptions(cancel));
        }
        catch (RpcException)
        {
            cancel.ThrowIfCancellationRequested();
            return null;
        }
    }

    public Maintenance.MaintenanceClient GetMaintenanceClient(string url) => new(GetChannel(url));

    public async Task RegisterSelfAsync(string name, string key, CancellationToken cancel)
    {
        var registrationKey = ToByteString(RegistrationPrefix + settings.PeerUrl);
        var put = new PutRequest { Key = registrationKey, Value = ToByteString($"{name} {key}") };
        await new KV.KVClient(GetChannel(currentUrl)).PutAsync(put, CreateDefaultCallOptions(cancel));
    }

    public async Task AddSelfAsLearnerAsync(CancellationToken cancel) =>
        await ClusterApi.MemberAddAsync(
            new MemberAddRequest { PeerURLs = { settings.PeerUrl }, IsLearner = true },
            CreateDefaultCallOptions(cancel)
        );

    public async Task UpdatePeerUrlAsync(StoreMember member, CancellationToken cancel) =>
        await ClusterApi.MemberUpdateAsync(
            new MemberUpdateRequest { ID = member.Id, PeerURLs = { settings.PeerUrl } },
            CreateDefaultCallOptions(cancel)
        );

    public async Task PromoteAsync(StoreMember member, CancellationToken cancel) =>
        await ClusterApi.MemberPromoteAsync(
            new MemberPromoteRequest { ID = member.Id },
            CreateDefaultCallOptions(cancel)
        );

    public async Task RemoveAsync(StoreMember member, CancellationToken cancel) =>
        await ClusterApi.MemberRemoveAsync(
            new MemberRemoveRequest { ID = member.Id },
            CreateDefaultCallOptions(cancel)
        );

    public void Dispose()
    {
        foreach (var channel in channels.Values)
            channel.Dispose();
    }

    // gRPC compares deadlines with the system clock.
    public static CallOptions CreateCallOptions(TimeSpan time, CancellationToken cancel) =>
        new(deadline: (TimeProvider.System.GetUtcNow() + time).UtcDateTime, cancellationToken: cancel);

    private CallOptions CreateDefaultCallOptions(CancellationToken cancel) =>
        CreateCallOptions(timeout ?? DefaultTimeout, cancel);

    private static ByteString ToByteString(string text) => ByteString.CopyFromUtf8(text);

    private async Task<Dictionary<string, string[]>> ReadRegistrationsAsync(string url, CancellationToken cancel)
    {
        var read = await new KV.KVClient(GetChannel(url)).RangeAsync(
            new RangeRequest { Key = ToByteString(RegistrationPrefix), RangeEnd = ToByteString(RegistrationRangeEnd) },
            CreateDefaultCallOptions(cancel)
        );
        return read.Kvs.ToDictionary(
            n => n.Key.ToStringUtf8()[RegistrationPrefix.Length..],
            n => n.Value.ToStringUtf8().Split(' ', 2)
        );
    }

    private async Task<StoreMember> ProbeMemberAsync(Member member, string[]? note, CancellationToken cancel)
    {
        var url = member.ClientURLs.FirstOrDefault();
        var status = url is null ? null : await GetStatusAsync(url, cancel);
        var name = member.Name.Length > 0 ? member.Name : note?[0] ?? $"{member.ID:x}";
        return new StoreMember(member.ID, name, member.PeerURLs[0], url, !member.IsLearner)
        {
            IsHealthy = status is { Leader: not 0 } && status.Header.MemberId == member.ID,
            Version = status is null ? null : EtcdProgram.ParseVersion(status.Version),
            KeyFingerprint = note is [var noted, var key] && noted == name ? key : "",
        };
    }

    private GrpcChannel GetChannel(string url) => channels.GetOrAdd(url, CreateChannel);

    private GrpcChannel CreateChannel(string url) =>
        GrpcChannel.ForAddress(
            url,
            new GrpcChannelOptions
            {
                HttpHandler = new SocketsHttpHandler
                {
                    SslOptions = StoreCertificates.CreateClientOptions(settings.Folder),
                    ConnectTimeout = timeout ?? DefaultTimeout,
                    // A connection to a machine that lost power stays open, and would keep failing long after the
                    // machine is back.
                    PooledConnectionLifetime = TimeSpan.FromSeconds(30),
                    UseProxy = false,
                },
                DisposeHttpClient = true,
                InitialReconnectBackoff = ReconnectBackoff,
                MaxReconnectBackoff = ReconnectBackoff * 5,
            }
        );
}
