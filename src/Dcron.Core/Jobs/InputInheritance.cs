using Dcron.Core.Definitions;
using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

/// <summary>How reruns and dependent jobs get the values of an earlier run. A value that cannot be inherited blocks the
/// run: falling back to the default could turn a dry run into a real one.</summary>
public static class InputInheritance
{
    // The length is limited because a job's state holds the inputs of up to 150 pending due times, and must fit into
    // one message.
    private const int MaxTotalLength = 2000;
    private const int MaxShortValueLength = 100;

    /// <summary>Adds the values of the <paramref name="replaced"/> run that the request does not set.</summary>
    /// <param name="replaced">The original run's values as the caller sees them, possibly masked. Null if the run is
    /// not recorded.</param>
    public static (RunOverrides Values, string? Refusal) ResolveRerunValues(
        JobDefinition job,
        RunOverrides? replaced,
        RunOverrides requested
    )
    {
        var declared = job.Inputs.Select(input => input.Variable).ToList();
        if (replaced is null || replaced == RunOverrides.TooLargePlaceholder)
        {
            var unknown = declared.Where(variable => !requested.Environment.ContainsKey(variable)).ToList();
            if (unknown.Count == 0)
                return (requested, null);
            return (
                requested,
                $"the original run's values were not recorded; specify {FormatNames(unknown)} explicitly"
            );
        }

        if (replaced.WhyNotApplicable(job.Work) is not null)
            return (requested, null);
        var inherited = replaced
            .Environment.Where(one =>
                !requested.Environment.ContainsKey(one.Key)
                && (!JobInput.IsInputVariableName(one.Key) || declared.Contains(one.Key))
            )
            .ToList();
        var masked = inherited.Where(one => one.Value == SecretNames.Mask).Select(one => one.Key).ToList();
        if (masked.Count > 0)
        {
            const string Problem = "the original run had masked values, which a rerun cannot inherit";
            return (requested, $"{Problem}; specify {FormatNames(masked)} again");
        }

        var arguments = requested.Arguments.IsEmpty ? replaced.Arguments : requested.Arguments;
        return (new RunOverrides(requested.Environment.SetItems(inherited), arguments), null);
    }

    /// <summary>The upstream inputs that the job declares, or null if there are none.</summary>
    public static RunOverrides? SelectDeclaredInputs(JobDefinition job, RunOverrides? upstream)
    {
        if (upstream is null)
            return null;
        var undeclared = upstream.Environment.Keys.Except(job.Inputs.Select(input => input.Variable));
        var values = upstream.Environment.RemoveRange(undeclared);
        return values.IsEmpty ? null : (upstream with { Environment = values }).WithSecretInputsFromJob(job);
    }

    /// <summary>Why a dependent job cannot run with the inputs from <see cref="SelectDeclaredInputs"/>, or null if it
    /// can.</summary>
    internal static string? WhyNotInheritable(JobDefinition job, RunOverrides? inherited)
    {
        if (inherited is null)
            return null;
        var masked = inherited.Environment.Where(one => one.Value == SecretNames.Mask).Select(one => one.Key).ToList();
        return masked.Count > 0
            ? $"{FormatNames(masked)} cannot be passed on (secret, too long, or from a deleted job)"
            : InputRules.WhyInvalid(job.Inputs, inherited.Environment);
    }

    /// <summary>Merges the inputs that are passed to dependent jobs. The later value wins. Secrets are masked, because
    /// a dependent job may belong to another team. Null if there are no inputs.</summary>
    internal static RunOverrides? Merge(RunOverrides? earlier, RunOverrides? later)
    {
        if (later?.WithOnlyInputVariables().WithSecretsMasked() is not { IsEmpty: false } added)
            return earlier;
        var all = added;
        if (earlier is not null)
            all = earlier with { Environment = earlier.Environment.SetItems(added.Environment) };
        return all.Environment.Values.Sum(value => value.Length) <= MaxTotalLength
            ? all
            : MaskMatchingValues(all, value => value.Length > MaxShortValueLength);
    }

    internal static RunOverrides? MaskAllValues(RunOverrides? inputs) =>
        inputs is null ? null : MaskMatchingValues(inputs, _ => true);

    private static RunOverrides MaskMatchingValues(RunOverrides inputs, Func<string, bool> hides)
    {
        var hidden = inputs.Environment.Where(one => hides(one.Value));
        var masked = hidden.Select(one => KeyValuePair.Create(one.Key, SecretNames.Mask));
        return inputs with { Environment = inputs.Environment.SetItems(masked) };
    }

    private static string FormatNames(List<string> variables) => string.Join(", ", variables.Select(FormatName));

    private static string FormatName(string name) =>
        JobInput.IsInputVariableName(name) ? $"input '{JobInput.ToInputName(name)}'" : $"variable {name}";
}
