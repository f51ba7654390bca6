using Dcron.Actors.Primitives;
using Dcron.Runners.Policy;

namespace Dcron.Actors.Settings;

/// <summary>Settings reloaded since the actor system started. Null means the startup value applies.</summary>
public sealed class ReloadedSettings : IExtension
{
    public Reloadable<NodeProfile?> Profile { get; } = new(null);

    public Reloadable<SlotLimits?> ConcurrencyLimits { get; } = new(null);

    public Reloadable<RunnerOptions?> RunnerOptions { get; } = new(null);

    public static ReloadedSettings For(ActorSystem system) => system.WithExtension<ReloadedSettings, Provider>();

    private sealed class Provider : ExtensionIdProvider<ReloadedSettings>
    {
        public override ReloadedSettings CreateExtension(ExtendedActorSystem system) => new();
    }
}
