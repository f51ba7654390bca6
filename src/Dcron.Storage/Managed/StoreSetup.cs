using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Managed;

/// <summary>Sets up the store for <c>init</c> and <c>join</c>. Neither contacts etcd: they save a grant (the store's CA
/// and member list), with which the node adds itself as a member at startup. A node that joins but never starts
/// therefore does not affect the store.</summary>
public static class StoreSetup
{
    /// <summary>Creates the grant for a cluster's first node.</summary>
    public static string CreateInitialGrant() =>
        JsonSerializer.Serialize(new Grant(StoreCertificates.CreateCaPem(TimeProvider.System.GetUtcNow()), null));

    /// <summary>Prepares the first member for a node whose settings were switched to the managed etcd.</summary>
    public static async Task CreateIfMissingAsync(StorageOptions options)
    {
        if (options.Etcd?.ManagedSettings is not { } managed || File.Exists(managed.Folder.MembersFile))
            return;
        var grant = CreateInitialGrant();
        await EnsureMemberCanRunAsync(options, grant);
        SaveGrant(options, grant);
    }

    /// <summary>Creates the secret grant for a joining scheduler node. Null if the cluster does not manage its own
    /// etcd.</summary>
    public static string? CreateJoinGrant(StorageOptions own)
    {
        if (own.Etcd?.ManagedSettings is not { } settings)
            return null;
        var authority = File.ReadAllText(settings.Folder.CaFile);
        var store = settings.KnownEtcdMembers.LastSavedMembership with { Founds = false, Votes = false };
        return JsonSerializer.Serialize(new Grant(authority, store));
    }

    /// <exception cref="StartException">This machine cannot run the member.</exception>
    public static Task EnsureMemberCanRunAsync(StorageOptions options, string grant) =>
        EnsureMemberCanRunAsync(options, joins: ParseGrant(grant).Store is not null, ParseGrant(grant).Store?.Version);

    /// <summary>Checks that this machine can run an etcd member. It needs no grant, so it can run before the invitation
    /// is used up.</summary>
    /// <param name="store">The etcd version of the store to join, or null if unknown.</param>
    public static async Task EnsureMemberCanRunAsync(StorageOptions options, bool joins, Version? store)
    {
        var settings = ManagedEtcdSettings.From(options);
        (await EtcdProgram.FindAsync(settings.Program)).EnsureCompatible(store);
        if (settings.Folder.HasEtcdData && joins)
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"{settings.Folder.Root} contains data from a previous member. Move that directory away and join again."
            );
        EtcdProcess.EnsurePortsAvailable(options);
    }

    /// <returns>A message for the operator.</returns>
    public static string SaveGrant(StorageOptions options, string grant)
    {
        var settings = ManagedEtcdSettings.From(options);
        var (authority, store) = ParseGrant(grant);
        if (settings.Folder.HasEtcdData)
            return $"Keeping the existing store in {settings.Folder.Root} and all its data.";
        PrivateFile.CreateFolder(settings.Folder.Root);
        StoreFolder.WriteFileAtomically(settings.Folder.CaFile, authority);
        settings.KnownEtcdMembers.Save(store ?? new SavedMembership([settings.ClientUrl], 1, null) { Founds = true });
        string?[] lines =
        [
            $"dcrond runs an etcd member on this node. Other scheduler nodes must be able to reach ports {settings.ClientPort} and {settings.PeerPort}.",
            store?.Members >= 2
                ? null
                : "The store cannot tolerate a failure yet: that requires three running scheduler nodes.",
            new SqliteFolder(options.DataDir).UnmigratedJournalWarning,
        ];
        return string.Join('\n', lines.OfType<string>());
    }

    private static Grant ParseGrant(string grant) => JsonSerializer.Deserialize<Grant>(grant)!;

    /// <param name="Store">Null if the store does not exist yet.</param>
    private sealed record Grant(string Authority, SavedMembership? Store);
}
