using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Executions;

/// <summary>
/// The details of a manual run as shown to users: its requester and its overrides, with secret values masked.
/// </summary>
/// <param name="Forced">Whether the run ignores the overlap policy.</param>
public sealed record RunRequest(bool Forced, RunOverrides Overrides)
{
    public static readonly RunRequest None = new(false, RunOverrides.None);

    /// <summary>The requester's name, or empty if none was given.</summary>
    public string By { get; init; } = "";

    /// <summary><see cref="OpenExecution.InPlaceOf"/>, if the requester specified it.</summary>
    public string? InPlaceOf { get; init; }
}

/// <summary>
/// A manual run's changes to the job's work. They are stored with the execution for retries and moves to another node.
/// </summary>
/// <param name="Environment">Variables that are added to the job's own and take precedence.</param>
/// <param name="Arguments">Appended to the job's arguments. A shell command receives them as positional
/// parameters.</param>
public sealed record RunOverrides(
    ImmutableSortedDictionary<string, string> Environment,
    ImmutableArray<string> Arguments
)
{
    public static readonly RunOverrides None = new(ImmutableSortedDictionary<string, string>.Empty, []);

    /// <summary>A placeholder for overrides that are too large for a job's view.</summary>
    public static readonly RunOverrides TooLargePlaceholder = None with { Arguments = ["(too long to be shown here)"] };

    /// <summary>The variables that were secret inputs when the run was accepted. They stay masked even if the job is
    /// edited or deleted.</summary>
    public ImmutableArray<string> SecretInputs { get; init; } = [];

    /// <summary>Restricts the run to these nodes of the job's target. Empty allows all. Needs storage format
    /// 5.</summary>
    public ImmutableArray<string> Nodes { get; init; } = [];

    public bool IsEmpty => !ChangesWork && Nodes.IsEmpty;

    public bool ChangesWork => !Environment.IsEmpty || !Arguments.IsEmpty;

    public RunOverrides WithOnlyInputVariables() =>
        this with
        {
            Environment = Environment.RemoveRange(Environment.Keys.Where(name => !JobInput.IsInputVariableName(name))),
            Arguments = [],
            Nodes = [],
        };

    /// <summary>Whether the job's arguments and its variables other than inputs stay as they are defined.</summary>
    public bool SetsOnlyInputs => Arguments.IsEmpty && Environment.Keys.All(JobInput.IsInputVariableName);

    /// <summary>Sets <see cref="SecretInputs"/> from the inputs that the job declares.</summary>
    public RunOverrides WithSecretInputsFromJob(JobDefinition job)
    {
        var secrets = job.Inputs.Where(input => input.Kind == InputKind.Secret).Select(input => input.Variable);
        return this with { SecretInputs = [.. secrets.Where(Environment.ContainsKey)] };
    }

    /// <summary>Why these overrides cannot be applied to the work, or null if they can.</summary>
    public string? WhyNotApplicable(WorkSpec work) =>
        !ChangesWork || work is ShellWork
            ? null
            : $"only shell jobs accept environment variables and arguments, and this job's type is {work.Kind}; run it without them";

    /// <summary>Applies the overrides to shell work. Other work is returned unchanged, because the job's type may have
    /// been edited since.</summary>
    public WorkSpec Apply(WorkSpec work) =>
        !ChangesWork || work is not ShellWork shell
            ? work
            : shell with
            {
                Environment = shell.Environment.SetItems(Environment),
                Arguments = shell.Arguments.AddRange(Arguments),
            };

    /// <summary>A copy for display, which masks secret inputs and variables whose names suggest a secret.</summary>
    public RunOverrides WithSecretsMasked()
    {
        if (!Environment.Keys.Any(IsSecret))
            return this;
        var masked = Environment.Keys.Where(IsSecret).Select(name => KeyValuePair.Create(name, SecretNames.Mask));
        return this with { Environment = Environment.SetItems(masked) };
    }

    public RunOverrides WithAllValuesMasked() =>
        this with
        {
            Environment = Environment.SetItems(
                Environment.Keys.Select(name => KeyValuePair.Create(name, SecretNames.Mask))
            ),
            Arguments = [.. Arguments.Select(_ => SecretNames.Mask)],
        };

    public bool Equals(RunOverrides? other) =>
        other is not null
        && Environment.SequenceEqual(other.Environment)
        && Arguments.SequenceEqual(other.Arguments)
        && Nodes.SequenceEqual(other.Nodes)
        && SecretInputs.SequenceEqual(other.SecretInputs);

    public override int GetHashCode() => HashCode.Combine(Environment.Count, Arguments.Length);

    private bool IsSecret(string variable) => SecretInputs.Contains(variable) || SecretNames.IsSecret(variable);
}
