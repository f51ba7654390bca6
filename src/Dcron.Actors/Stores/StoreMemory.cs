namespace Dcron.Actors.Stores;

/// <summary>What this node knows about its store, shared by its scheduler and its executor. Thread-safe.</summary>
public sealed class StoreMemory : IExtension
{
    private readonly Lock gate = new();
    private readonly Action<StoreWitness> save;

    internal StoreMemory(StoreWitness? saved, Action<StoreWitness> save)
    {
        Witness = saved;
        this.save = save;
    }

    /// <summary>Why this node's scheduler cannot use the store, although it responds. Null if it can.</summary>
    public StoreStatus? Refusal { get; internal set; }

    internal StoreWitness? Witness { get; private set; }

    /// <summary>The guard of the latest term on this node.</summary>
    internal StoreGuard? Guard { get; set; }

    public static StoreMemory For(ActorSystem system) => system.WithExtension<StoreMemory, Id>();

    internal void Remember(StoreWitness seen)
    {
        lock (gate)
        {
            var merged = Witness?.Merge(seen) ?? seen;
            if (!ReferenceEquals(merged, Witness))
                save(Witness = merged);
        }
    }

    private sealed class Id : ExtensionIdProvider<StoreMemory>
    {
        public override StoreMemory CreateExtension(ExtendedActorSystem system)
        {
            var config = system.Settings.Config;
            if (config.GetString("dcron.data-dir") is not { Length: > 0 } dataDir)
                return new(null, _ => { });
            var path = WitnessFile.GetPath(dataDir, config.GetString("dcron.node.name"));
            var file = new WitnessFile(path, system.Log);
            system.RegisterOnTermination(file.Dispose);
            return new(WitnessFile.Read(path), file.Write);
        }
    }
}
