using Akka.Actor;
using Dcron.Actors.Primitives;
using Dcron.Runners.Policy;

namespace Dcron.Actors.Settings;

/// <summary>
/// Settings that were reloaded since the actor system started. A null value means that the startup value still applies.
/// </summary>
public sealed class ReloadedSettings : IExtension
{
    public Reloadable<NodeProfile?> Profile { get; } = new(null);

    public Reloadable<SlotLimits?> Limits { get; } = new(null);

    public Reloadable<RunnerOptions?> Runners { get; } = new(null);

    public static ReloadedSettings For(ActorSystem system) => system.WithExtension<ReloadedSettings, Provider>();

    private sealed class Provider : ExtensionIdProvider<ReloadedSettings>
    {
        public override ReloadedSettings CreateExtension(ExtendedActorSystem system) => new();
    }
}
