using Dcron.Node.Certificates;
using Dcron.Node.Configuration;

namespace Dcron.Node.Hosting;

/// <summary>Applies a reloaded configuration to the components of one host, and keeps its profile current.</summary>
internal static class ReloadHosting
{
    /// <summary>
    /// Call this before adding actors, so that they start with any reload that arrived after the host was built.
    /// </summary>
    /// <param name="built">The configuration with which the host was built.</param>
    public static AkkaConfigurationBuilder WithConfigReloads(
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
                var gate = new Lock();
                services.GetRequiredService<Reloadable<NodeConfig>>().Subscribe(Apply);
                if (built.Trust is null && built.HttpsCertificateFiles is null)
                    return;
                var interval = TimeSpan.FromMinutes(1);
                var timer = TimeProvider.System.CreateTimer(_ => CheckExpiries(), null, TimeSpan.Zero, interval);
                system.RegisterOnTermination(timer.Dispose);

                void Apply(NodeConfig next)
                {
                    lock (gate)
                    {
                        ApplyReloadedConfig(applied, next, actors);
                        // Apply the alert settings even if no key changed, because a file that they refer to may have
                        // changed.
                        if (!ReferenceEquals(next.Alerts, applied.Alerts))
                            alerts?.Set(next.Alerts);
                        applied = next;
                    }
                }

                void CheckExpiries()
                {
                    var problem = CertificateExpiries.Describe(
                        built.Trust?.Current,
                        built.HttpsCertificateFiles,
                        TimeProvider.System.GetUtcNow()
                    );
                    lock (gate)
                    {
                        var known = actors.Profile.Value
                            ?? new(0, applied.Tags, ConfigReload.GetAgreedSettings(applied));
                        if (problem != known.CertificateProblem)
                            actors.Profile.Set(
                                known with
                                {
                                    Revision = known.Revision + 1,
                                    CertificateProblem = problem,
                                }
                            );
                    }
                }
            }
        );

    internal static void ApplyReloadedConfig(NodeConfig before, NodeConfig next, ReloadedSettings actors)
    {
        var changed = ConfigReload.GetChangedKeys(before, next);
        // Apply the runner policy first, so that it already covers jobs that match the new tags.
        if (ConfigReload.ReloadableExecutorSections.Any(HasChanged))
            actors.RunnerOptions.Set(RunnerSettings.Read(next.Hocon));
        if (HasChanged(ConfigReload.LimitsSection))
            actors.ConcurrencyLimits.Set(DcronSettings.FromConfig(next.Hocon).ConcurrencyLimits);
        var agreed = ConfigReload.GetAgreedSettings(next);
        var published = actors.Profile.Value;
        var problems = Exposure.FindSecurityProblems(next, Environment.IsPrivilegedProcess).ToList();
        var exposure = problems.Count > 0 ? NodeProblems.Join(problems) : null;
        var isSame =
            next.Tags.SequenceEqual(before.Tags) && agreed.SequenceEqual(ConfigReload.GetAgreedSettings(before));
        if (isSame && (next.ReloadProblem, exposure) == (published?.ReloadProblem, published?.Exposure))
            return;
        var revision = (published?.Revision ?? 0) + 1;
        actors.Profile.Set(
            new(revision, next.Tags, agreed)
            {
                ReloadProblem = next.ReloadProblem,
                Exposure = exposure,
                CertificateProblem = published?.CertificateProblem,
            }
        );

        bool HasChanged(string section) => changed.Exists(path => ConfigReload.IsInSection(path, section));
    }
}
