using System.Collections.Immutable;
using Dcron.Core.Membership;

namespace Dcron.Actors.Tests.Membership;

/// <summary>An in-memory membership store that can simulate an outage.</summary>
internal sealed class InMemoryMemberStore : IMemberStore
{
    private readonly Lock gate = new();
    private readonly SortedDictionary<string, StoreHeartbeat> heartbeats = new(StringComparer.Ordinal);
    private MemberList? list;

    public volatile bool IsUnavailable;

    public string Description => "memory";

    public MemberList? List
    {
        get
        {
            lock (gate)
                return list;
        }
    }

    /// <summary>Simulates a failover to a replica that never received the membership table.</summary>
    public void RollBack()
    {
        lock (gate)
            list = null;
    }

    public Task<StoredMembers> HeartbeatAndReadAsync(StoreHeartbeat? own, CancellationToken cancel)
    {
        if (IsUnavailable)
            return Task.FromException<StoredMembers>(new TimeoutException("it is away"));
        lock (gate)
        {
            if (own is not null)
                heartbeats[own.Node.Name] = own;
            return Task.FromResult(new StoredMembers(list, [.. heartbeats.Values], IsNewStore: list is null));
        }
    }

    public Task<bool> TryReplaceAsync(MemberList next, ImmutableArray<string> forgotten, CancellationToken cancel)
    {
        if (IsUnavailable)
            return Task.FromException<bool>(new TimeoutException("it is away"));
        lock (gate)
        {
            if ((list?.Number ?? 0) != next.Number - 1)
                return Task.FromResult(false);
            list = next;
            return Task.FromResult(true);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
