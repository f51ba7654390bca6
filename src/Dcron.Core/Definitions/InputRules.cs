using Dcron.Core.Work;

namespace Dcron.Core.Definitions;

/// <summary>Validates the inputs of a run and applies their defaults.</summary>
public static class InputRules
{
    /// <summary>Lists all problems with the inputs among a run's variables. Null if there are none.</summary>
    public static string? WhyInvalid(
        ImmutableArray<JobInput> inputs,
        ImmutableSortedDictionary<string, string> variables
    )
    {
        var unknown = variables
            .Keys.Where(JobInput.IsInputVariableName)
            .Except(inputs.Select(input => input.Variable))
            .Select(JobInput.ToInputName);
        List<string> problems =
        [
            .. unknown.Select(name =>
                $"the job has no input '{name}' ({SuggestInput(name, [.. inputs.Select(input => input.Name)])})"
            ),
            .. from input in inputs
            let wrong = variables.TryGetValue(input.Variable, out var value) ? input.WhyInvalidValue(value)
            : input.Default is null ? "has to be given"
            : null
            where wrong is not null
            select $"input '{input.Name}' {wrong}",
        ];
        return problems.Count == 0 ? null : string.Join("; ", problems);
    }

    internal static WorkSpec WithDefaults(ImmutableArray<JobInput> inputs, WorkSpec work)
    {
        var defaults = inputs
            .Where(input => input.Default is not null)
            .Select(input => KeyValuePair.Create(input.Variable, input.Default!));
        return work is ShellWork shell ? shell with { Environment = shell.Environment.SetItems(defaults) } : work;
    }

    private static string SuggestInput(string name, List<string> known)
    {
        if (known.Count == 0)
            return "it has none";

        return NearestWord.Find(name, known) is { } near
            ? $"did you mean '{near}'?"
            : $"it has {string.Join(", ", known)}";
    }
}
