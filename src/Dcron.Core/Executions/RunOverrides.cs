using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Executions;

/// <summary>
/// What is to be said of one run by hand, to whoever looks: who asked, and how it differs from the job as it is, without what is a secret by its name.
/// </summary>
/// <param name="Forced">Asked for whatever the overlap policy says.</param>
public sealed record RunRequest(bool Forced, RunOverrides Overrides)
{
    public static readonly RunRequest None = new(false, RunOverrides.None);

    /// <summary>Who asked; empty: not said.</summary>
    public string By { get; init; } = "";

    /// <summary>As in <see cref="OpenExecution.InPlaceOf"/>, where a person asked for it.</summary>
    public string? InPlaceOf { get; init; }
}

/// <summary>What one run by hand changes of the job's work. Kept with the execution, since a retry and a move to another node need it again.</summary>
/// <param name="Environment">Added to the job's own variables, and stronger than they are.</param>
/// <param name="Arguments">Given after the job's own arguments; to a command, as its positional parameters.</param>
public sealed record RunOverrides(ImmutableSortedDictionary<string, string> Environment, ImmutableArray<string> Arguments)
{
    public static readonly RunOverrides None = new(ImmutableSortedDictionary<string, string>.Empty, []);

    /// <summary>Stands in for overrides that are too large for a job's view.</summary>
    public static readonly RunOverrides Omitted = None with { Arguments = ["(too long to be shown here)"] };

    /// <summary>The variables that were inputs of the kind secret when the run was accepted. Editing or deleting the job does not reveal them.</summary>
    public ImmutableArray<string> SecretInputs { get; init; } = [];

    public bool IsEmpty => Environment.IsEmpty && Arguments.IsEmpty;

    /// <summary>Without arguments, and without the variables that are no inputs.</summary>
    public RunOverrides OnlyInputs() =>
        this with { Environment = Environment.RemoveRange(Environment.Keys.Where(name => !JobInput.IsVariable(name))), Arguments = [] };

    /// <summary>Sets <see cref="SecretInputs"/> from the inputs that the job declares.</summary>
    public RunOverrides WithSecretsOf(JobDefinition job) => this with
    {
        SecretInputs = [.. job.Inputs.Where(input => input.Kind == InputKind.Secret).Select(input => input.Variable).Where(Environment.ContainsKey)],
    };

    /// <summary>Why this work cannot be overridden; null: it can.</summary>
    public string? WhyNot(WorkSpec work) => IsEmpty || work is ShellWork
        ? null
        : $"only shell jobs accept environment variables and arguments, and this job's type is {work.Kind}; run it without them";

    /// <summary>The work as this run does it. Work of another kind, which the job may have been given since, is as it is.</summary>
    public WorkSpec Apply(WorkSpec work) => IsEmpty || work is not ShellWork shell
        ? work
        : shell with { Environment = shell.Environment.SetItems(Environment), Arguments = shell.Arguments.AddRange(Arguments) };

    /// <summary>For people to read: secret inputs, and variables that are secrets by their name, keep the name only.</summary>
    public RunOverrides Masked() => Environment.Keys.Any(IsSecret)
        ? this with { Environment = Environment.SetItems(Environment.Keys.Where(IsSecret).Select(name => KeyValuePair.Create(name, SecretNames.Mask))) }
        : this;

    public bool Equals(RunOverrides? other) =>
        other is not null && Environment.SequenceEqual(other.Environment) && Arguments.SequenceEqual(other.Arguments)
        && SecretInputs.SequenceEqual(other.SecretInputs);

    public override int GetHashCode() => HashCode.Combine(Environment.Count, Arguments.Length);

    private bool IsSecret(string variable) => SecretInputs.Contains(variable) || SecretNames.Includes(variable);
}
