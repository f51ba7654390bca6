namespace Dcron.Storage.EtcdMembers;

/// <summary>Configuration keys of the etcd that the nodes manage.</summary>
public static class ManagedEtcdKeys
{
    public const string Section = "dcron.store.etcd";
    public const string EnabledKey = $"{Section}.run";
    public const string ProgramKey = $"{Section}.program";
    public const string ClientPortKey = $"{Section}.client-port";
    public const string PeerPortKey = $"{Section}.peer-port";
}
