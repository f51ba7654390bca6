using Dcron.Core.Trust;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;
using Grpc.Core;
using ILogger = Serilog.ILogger;

namespace Dcron.Storage.Managed;

/// <summary>The store's view of revoked cluster certificates.</summary>
/// <param name="GetOwnKeyFingerprint">Returns this node's key fingerprint, or an empty string if it has none.</param>
public sealed record Revocations(Func<string> GetOwnKeyFingerprint, Func<string, bool> IsRevoked)
{
    public static Revocations From(StorageOptions config) =>
        config.Trust is { } trust
            ? new(
                () => NodeKeys.ExportPublicKey(trust.Certificate),
                key => trust.Current.Cluster.FindByKey(key)?.RevokedAt is not null
            )
            : new(() => "", _ => false);

    /// <summary>Why the node cannot be revoked yet. Null if it can, or if this node runs no etcd member.</summary>
    public static async Task<string?> FindRevocationBlockerAsync(
        StorageOptions asked,
        string name,
        CancellationToken cancel
    )
    {
        if (asked.Etcd?.ManagedSettings is not { } settings)
            return null;
        using var admin = new EtcdAdmin(settings);
        return await admin.ListMembersAsync(cancel) is { } members
            ? MemberRules.FindRevocationBlocker(members, name)
            : StoreReport.ForLostQuorum(settings.KnownEtcdMembers.LastSavedMembership).Text;
    }
}

/// <summary>Polls the members and applies the step that <see cref="MemberRules"/> returns. It runs statelessly on every
/// scheduler node, so any node's next poll completes a change that a crash interrupted.</summary>
internal sealed class EtcdMemberReconciler(
    string nodeName,
    ManagedEtcdSettings settings,
    EtcdAdmin admin,
    Revocations revocations,
    ILogger log
)
{
    /// <summary>True after this node has asked etcd to remove its learner. The learner's data is obsolete once the
    /// member list no longer contains the learner.</summary>
    public bool IsRejoiningAtNewAddress { get; set; }

    public bool IsOwnKeyRevoked =>
        revocations.GetOwnKeyFingerprint() is { Length: > 0 } key && revocations.IsRevoked(key);

    /// <summary>Null if there is no quorum.</summary>
    public async Task<IReadOnlyList<StoreMember>?> RefreshMembersAsync(CancellationToken cancel)
    {
        if (await admin.ListMembersAsync(cancel) is not { } members)
            return null;
        string[] voters = [.. members.Where(m => m.IsVoter).Select(m => m.ClientUrl).OfType<string>()];
        var known = settings.KnownEtcdMembers;
        var votes = FindOwnMember(members)?.IsVoter ?? known.LastSavedMembership.Votes;
        known.Save(new SavedMembership(voters, members.Count, members.Min(m => m.Version)) { Votes = votes });
        return [.. members.Select(m => m with { IsRevoked = IsKeyRevoked(m.KeyFingerprint) })];

        bool IsKeyRevoked(string key) => key.Length > 0 && revocations.IsRevoked(key);
    }

    /// <param name="isJoining">True if this node has no etcd data and must join.</param>
    /// <returns>The step taken or the reason to wait. Null if there is nothing to do.</returns>
    public async Task<MemberStep?> ApplyNextMembershipStepAsync(
        IReadOnlyList<StoreMember> members,
        bool isJoining,
        CancellationToken cancel
    )
    {
        var key = revocations.GetOwnKeyFingerprint();
        var belongs = !IsOwnKeyRevoked;
        var mayRelocate = belongs && settings.Folder.HasEtcdData;
        var relocation = mayRelocate ? MemberRules.GetNextRelocationStep(members, nodeName, settings.PeerUrl) : null;
        IsRejoiningAtNewAddress |= relocation is not null;
        var step = relocation
            ?? MemberRules.GetNextMaintenanceStep(members)
            ?? (isJoining && belongs ? MemberRules.GetNextJoinStep(members, nodeName, settings.PeerUrl) : null);
        try
        {
            if (belongs && FindOwnMember(members) is { IsHealthy: true } own)
                await UpdateOwnMemberAsync(own, key, cancel);
            await ApplyStepAsync(step, key, cancel);
            return step;
        }
        catch (RpcException e) when (!cancel.IsCancellationRequested)
        {
            return new MemberStep.Wait($"etcd returned '{e.Status.Detail}'. Retrying");
        }
    }

    public StoreMember? FindOwnMember(IReadOnlyList<StoreMember> members) =>
        members.FirstOrDefault(m => m.Name == nodeName && m.ClientUrl == settings.ClientUrl);

    private async Task UpdateOwnMemberAsync(StoreMember own, string key, CancellationToken cancel)
    {
        var moved = own.IsVoter && own.PeerUrl != settings.PeerUrl;
        if (moved || own.KeyFingerprint != key)
            await admin.RegisterSelfAsync(nodeName, key, cancel);
        if (moved)
            await admin.UpdatePeerUrlAsync(own, cancel);
    }

    private async Task ApplyStepAsync(MemberStep? step, string key, CancellationToken cancel)
    {
        switch (step)
        {
            case MemberStep.AddSelf:
                await admin.RegisterSelfAsync(nodeName, key, cancel);
                await admin.AddSelfAsLearnerAsync(cancel);
                break;
            case MemberStep.Promote(var learner):
                await admin.PromoteAsync(learner, cancel);
                break;
            case MemberStep.Remove(var member, var why):
                await admin.RemoveAsync(member, cancel);
                const string removed = "Removed member {Member:l} at {Peer:l} from the store: {Why:l}";
                log.Information(removed, member.Name, member.PeerUrl, why);
                break;
        }
    }
}
