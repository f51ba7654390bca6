using Dcron.Runners.Limits;

namespace Dcron.Runners.Policy;

/// <summary>The settings under <c>dcron.executor</c> that govern how work runs. The defaults allow everything and limit
/// nothing.</summary>
public sealed record RunnerOptions
{
    /// <summary>The node's allow-lists by name, such as <c>urls</c>. A missing list allows everything.</summary>
    public IReadOnlyDictionary<string, string[]> AllowListsByName { get; init; } = new Dictionary<string, string[]>();

    /// <summary>Additional allow-lists for jobs with a given label.</summary>
    public IReadOnlyList<(string Label, IReadOnlyDictionary<string, string[]> Lists)> AllowListsByLabel { get; init; } =
    [];

    /// <summary>The node's files and directories that no job may reference.</summary>
    public IReadOnlyList<string> ProtectedPaths { get; init; } = [];

    public bool AreOutputFilesPrivate { get; init; }

    public bool HidesOutputFilesUntilComplete { get; init; }

    /// <summary>Maximum bytes per output file, or 0 for no limit.</summary>
    public long MaxOutputFileBytes { get; init; } = 1L << 30;

    public IReadOnlyList<string> InheritedVariablePatterns { get; init; } = [AllowRule.Wildcard];

    /// <summary>Patterns of the variables that hold the node's own credentials. Jobs never inherit them.</summary>
    public IReadOnlyList<string> CredentialVariables { get; init; } = [];

    public string SecretsFolder { get; init; } = "secrets";

    /// <summary>For each secret, the labels of the jobs that may use it.</summary>
    public IReadOnlyList<(string Secret, string[] Labels)> SecretRules { get; init; } = [];

    public bool SecretsRequireRule { get; init; }

    public AttemptLimits Limits { get; init; } = AttemptLimits.None;

    /// <summary>The parent cgroup of attempts: a directory, <c>auto</c> or <c>off</c>.</summary>
    public string ParentCgroup { get; init; } = "auto";
}
