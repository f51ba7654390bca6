using System.Collections.Immutable;
using Dcron.Application.Errors;
using Dcron.Contracts.Errors;
using Dcron.Core.Identity;

namespace Dcron.Api.Ops;

/// <summary>A group of commands for whoever operates the cluster, as Petabridge.Cmd calls it. Defined once here, whatever client asks.</summary>
public sealed record OpsPalette(string Name, string Description, ImmutableArray<OpsCommand> Commands);

/// <param name="Run">Gives the lines of the answer as they come. Throws <see cref="OpsRefusedException"/> where it cannot be done.</param>
public sealed record OpsCommand(string Name, string Description, ImmutableArray<OpsArgument> Arguments,
    Func<OpsValues, CancellationToken, IAsyncEnumerable<string>> Run)
{
    /// <summary>It goes on until the one who asked leaves.</summary>
    public bool IsEndless { get; init; }

    /// <summary>The most there is, where the command does not say that it needs less.</summary>
    public Right Right { get; private init; } = Right.Administer;

    public OpsCommand Needs(Right right) => this with { Right = right };

    /// <summary>A command whose answer comes at once.</summary>
    public static OpsCommand Of(string name, string description, Func<OpsValues, CancellationToken, Task<IEnumerable<string>>> answer, params ImmutableArray<OpsArgument> arguments) =>
        new(name, description, arguments, (values, cancel) => OnceAsync(answer(values, cancel)));

    private static async IAsyncEnumerable<string> OnceAsync(Task<IEnumerable<string>> answer)
    {
        foreach (var line in await answer) yield return line;
    }
}

/// <param name="Switch">Such as <c>-j</c>; the value follows it. Without it, values count by their place.</param>
public sealed record OpsArgument(string Name, string Switch, string Description, bool Required = true);

/// <summary>What a call gives for the arguments of its command.</summary>
public sealed class OpsValues(IReadOnlyDictionary<string, string> values)
{
    /// <summary>The value of an argument that is required.</summary>
    public string this[string name] => values[name];

    /// <summary>Null: it was left out.</summary>
    public string? Find(string name) => values.GetValueOrDefault(name);

    /// <exception cref="OpsRefusedException">It is no number from 1 to <paramref name="most"/>.</exception>
    public int Number(string name, int otherwise, int most)
    {
        if (Find(name) is not { } text) return otherwise;
        return int.TryParse(text, out var number) && number >= 1 && number <= most ? number : throw new OpsRefusedException($"{name} must be a number from 1 to {most}, not '{text}'.");
    }
}

/// <summary>The command is none, or cannot be carried out now; the message says why, and what to do.</summary>
public sealed class OpsRefusedException(string message) : RefusalException(ProblemKind.OpsRefused, message);
