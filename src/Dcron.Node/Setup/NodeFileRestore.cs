using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Setup;

/// <summary>Prepares <c>node.conf</c> for <c>dcrond store recover</c> on a replacement machine, keeping the node's
/// identity.</summary>
internal static class NodeFileRestore
{
    /// <summary>Rebuilds a missing file from <c>trust</c>, and applies <c>--address</c>. Otherwise it changes
    /// nothing.</summary>
    /// <exception cref="StartException">The data directory is not a scheduler node's, or the address is not
    /// local.</exception>
    public static async Task RunAsync(SetupArguments call, CancellationToken cancel)
    {
        var draft = new NodeDraft(call);
        var trust = TrustFiles.GetTrustDirectory(draft.DataDir);
        var file = NodeConfigFile.GetPath(draft.DataDir);
        var hasFile = File.Exists(file);
        if (call.Addresses.Length == 0 && (hasFile || draft.HasSetting(ManagedEtcdKeys.EnabledKey)))
            return;
        if (!Directory.Exists(trust))
        {
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"{draft.DataDir} has no 'trust' directory. Check --data-dir, or copy 'trust' and 'node.conf' "
                    + "of a scheduler node there from your backup. If they are lost, run 'dcrond init --store etcd' first; all other nodes must then join again."
            );
        }

        var own = BuiltInCaTrustFiles.Read(trust);
        var node = own.Cluster.FindByKey(NodeKeys.ExportPublicKey(own.Certificate));
        if (node is not { RevokedAt: null } || !node.Roles.Contains(NodeRoles.Scheduler))
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"{trust} does not belong to a current scheduler node. Use the backup of another node."
            );
        var previous = NodeAddress.Parse(node.Remoting)!;
        if (hasFile)
            draft.MergeSavedSettings(keepsAddress: false);
        else
            draft.Merge(DeriveSettings(node).Where(setting => !draft.HasSetting(setting.Path)).ToList());

        var bindsElsewhere = draft.HasSetting(NodeAddress.BindHostnameKey);
        draft.SetAddresses(previous.Host);
        if (!bindsElsewhere)
            await InitVerb.EnsureLocalAddressAsync(draft.CertificateHosts[0], cancel);
        var config = draft.BuildConfig();
        // Throws before anything is written if the node does not use the managed etcd.
        ManagedEtcdSettings.From(config.Storage);
        draft.WriteSettings(config, own.Cluster.Id);
        await call.Out.WriteLineAsync(
            hasFile
                ? $"Changed the address in {file} to {draft.CertificateHosts[0]}."
                : $"Rebuilt {file} from {trust}. Add any other settings that {node.Name} had, such as tags, limits and alerts."
        );
    }

    private static IEnumerable<Setting> DeriveSettings(TrustedNode node)
    {
        const string origin = "the node's certificate";
        yield return new Setting(TrustSettings.NodeNameKey, node.Name, null, origin);
        yield return new Setting(TrustSettings.RolesKey, null, node.Roles, origin);
        yield return new Setting(ManagedEtcdKeys.EnabledKey, "on", null, origin);
        var remoting = NodeAddress.Parse(node.Remoting)!;
        yield return new Setting($"{NodeAddress.RemotingSection}.port", $"{remoting.Port}", null, origin);
        if (NodeAddress.Parse(node.Https) is { } https)
            yield return new Setting("dcron.http.port", $"{https.Port}", null, origin);
    }
}
