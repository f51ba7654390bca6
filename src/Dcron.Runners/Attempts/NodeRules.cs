using Dcron.Runners.Limits;
using Dcron.Runners.Policy;
using Dcron.Runners.Secrets;

namespace Dcron.Runners.Attempts;

/// <summary>The node-local policies that apply to every attempt.</summary>
public sealed record NodeRules(
    ExecutionPolicy Policy,
    SecretSources Secrets,
    AttemptLimits Limits,
    InheritedVariables InheritedVariables
)
{
    public static NodeRules Default { get; } = Create(new RunnerOptions(), _ => null, _ => { });

    public static NodeRules Create(RunnerOptions options, Func<string, string?> environment, Action<string> warn)
    {
        var secrets = new SecretSources(options, environment);
        var allow = new ExecutionPolicy(options, [.. options.ProtectedPaths, .. secrets.Folders]);
        return new NodeRules(
            allow,
            secrets,
            options.Limits.WithCgroupsIfAvailable(options.ParentCgroup, warn),
            new InheritedVariables(options)
        );
    }
}
