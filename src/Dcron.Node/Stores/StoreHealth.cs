using Akka.Persistence.Etcd.Housekeeping;
using Dcron.Node.Stores.Managed;

namespace Dcron.Node.Stores;

/// <summary>How the etcd is that this node keeps things in. Asking costs nothing: it is what the last look has found.</summary>
internal sealed class StoreHealth(Func<EtcdHealth?> latest, KnownMembers? members = null)
{
    /// <summary>Null: nobody has looked yet.</summary>
    public EtcdHealth? Latest => members?.Report?.Over(latest()) ?? latest();
}
