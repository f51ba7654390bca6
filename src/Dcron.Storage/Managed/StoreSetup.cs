using System.Text.Json;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Managed;

/// <summary>
/// The store's part in <c>init</c> and <c>join</c>. Neither talks to etcd: they hand over a grant, with which the node makes itself a member when
/// it starts. So a node that joins and never starts costs the store nothing.
/// </summary>
public static class StoreSetup
{
    /// <summary>The grant of a cluster's first node.</summary>
    public static string Found() => JsonSerializer.Serialize(new Grant(StoreCertificates.NewAuthority(TimeProvider.System.GetUtcNow()), null));

    /// <summary>The grant for a scheduler node that joins this one; secret. Null: the cluster runs no etcd of its own.</summary>
    public static string? GrantOf(StorageOptions own) => own.Etcd?.Managed is { } settings
        ? JsonSerializer.Serialize(new Grant(File.ReadAllText(settings.Folder.Authority), settings.Known.Last with { Founds = false, Votes = false }))
        : null;

    /// <exception cref="StartException">This machine cannot run the member.</exception>
    public static Task CheckAsync(StorageOptions toBe, string grant) => CheckAsync(toBe, joins: Read(grant).Store is not null, Read(grant).Store?.Version);

    /// <summary>The same before an invitation is spent, and so without the grant.</summary>
    /// <param name="store">Of the etcd that is joined; null: not known.</param>
    public static async Task CheckAsync(StorageOptions toBe, bool joins, Version? store)
    {
        var settings = ManagedEtcdSettings.Of(toBe);
        (await EtcdProgram.FindAsync(settings.Program)).CheckFits(store);
        if (settings.Folder.HasData && joins)
            throw new StartException(NodeExitCode.Store,
                $"{settings.Folder.Root} contains data from a previous member. Move that directory away and join again.");
        EtcdProcess.CheckPorts(toBe);
    }

    /// <returns>What to tell whoever sets the node up.</returns>
    public static string Write(StorageOptions toBe, string grant)
    {
        var (settings, (authority, store)) = (ManagedEtcdSettings.Of(toBe), Read(grant));
        if (settings.Folder.HasData) return $"Keeping the existing store in {settings.Folder.Root} and all its data.";
        StoreFolder.Create(settings.Folder.Root);
        StoreFolder.Write(settings.Folder.Authority, authority);
        settings.Known.Keep(store ?? new Remembered([settings.ClientUrl], 1, null) { Founds = true });
        string?[] lines =
        [
            $"dcrond runs an etcd member on this node. Other scheduler nodes must be able to reach ports {settings.ClientPort} and {settings.PeerPort}.",
            store?.Members >= 2 ? null : "The store cannot tolerate a failure yet: that requires three running scheduler nodes.",
            new SqliteFolder(toBe.DataDir).LeftBehind,
        ];
        return string.Join('\n', lines.OfType<string>());
    }

    private static Grant Read(string grant) => JsonSerializer.Deserialize<Grant>(grant)!;

    /// <param name="Store">Null: there is none yet.</param>
    private sealed record Grant(string Authority, Remembered? Store);
}
