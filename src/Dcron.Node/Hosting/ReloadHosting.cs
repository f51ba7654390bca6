using Akka.Hosting;
using Dcron.Actors.Executor;
using Dcron.Actors.Primitives;
using Dcron.Actors.Settings;
using Dcron.Application.Alerts;
using Dcron.Node.Configuration;

namespace Dcron.Node.Hosting;

/// <summary>Applies a reloaded configuration to the components of one host.</summary>
internal static class ReloadHosting
{
    /// <summary>
    /// Call this before adding actors, so that they start with any reload that arrived after the host was built.
    /// </summary>
    /// <param name="built">The configuration with which the host was built.</param>
    public static AkkaConfigurationBuilder WithReloads(
        this AkkaConfigurationBuilder akka,
        NodeConfig built,
        IServiceProvider services
    ) =>
        akka.WithActors(
            (system, _) =>
            {
                var applied = built;
                var actors = ReloadedSettings.For(system);
                var alerts = services.GetService<Reloadable<AlertSettings>>();
                services
                    .GetRequiredService<Reloadable<NodeConfig>>()
                    .Subscribe(next =>
                    {
                        Apply(applied, next, actors);
                        // Applied even if no key changed, because a referenced file may have changed.
                        if (!ReferenceEquals(next.Alerts, applied.Alerts))
                            alerts?.Set(next.Alerts);
                        applied = next;
                    });
            }
        );

    internal static void Apply(NodeConfig before, NodeConfig next, ReloadedSettings actors)
    {
        var changed = ConfigReload.ChangedKeys(before, next);
        // Apply the runner policy first, so that it already covers jobs that match the new tags.
        if (ConfigReload.RunnerSections.Any(HasChanged))
            actors.Runners.Set(RunnerSettings.Read(next.Hocon));
        if (HasChanged(ConfigReload.Limits))
            actors.Limits.Set(DcronSettings.From(next.Hocon).Limits);
        var agreed = ConfigReload.GetAgreedSettings(next);
        var published = actors.Profile.Value;
        var exposure = Exposure.FindProblems(next, Environment.IsPrivilegedProcess).ToList() is { Count: > 0 } found
            ? NodeProblems.Join(found)
            : null;
        var isSame =
            next.Tags.SequenceEqual(before.Tags) && agreed.SequenceEqual(ConfigReload.GetAgreedSettings(before));
        if (!isSame || (next.ReloadProblem, exposure) != (published?.ReloadProblem, published?.Exposure))
            actors.Profile.Set(
                new NodeProfile((published?.Revision ?? 0) + 1, next.Tags, agreed)
                {
                    ReloadProblem = next.ReloadProblem,
                    Exposure = exposure,
                }
            );

        bool HasChanged(string section) => changed.Exists(path => ConfigReload.IsInSection(path, section));
    }
}
