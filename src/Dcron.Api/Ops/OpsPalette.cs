namespace Dcron.Api.Ops;

/// <summary>A group of ops commands, defined once for all clients. The term comes from Petabridge.Cmd.</summary>
public sealed record OpsPalette(string Name, string Description, ImmutableArray<OpsCommand> Commands);

/// <param name="Handler">Streams the output lines. Throws <see cref="OpsRefusedException"/> if the command cannot be
/// executed.</param>
public sealed record OpsCommand(
    string Name,
    string Description,
    ImmutableArray<OpsArgument> Arguments,
    Func<OpsArgumentValues, CancellationToken, IAsyncEnumerable<string>> Handler
)
{
    public bool RunsUntilCancelled { get; init; }

    /// <summary>Defaults to the highest permission.</summary>
    public Right RequiredPermission { get; private init; } = Right.Administer;

    public OpsCommand WithRequiredPermission(Right right) => this with { RequiredPermission = right };

    /// <summary>Creates a command that returns all of its output at once.</summary>
    public static OpsCommand Create(
        string name,
        string description,
        Func<OpsArgumentValues, CancellationToken, Task<IEnumerable<string>>> answer,
        params ImmutableArray<OpsArgument> arguments
    ) => new(name, description, arguments, (values, cancel) => StreamLinesAsync(answer(values, cancel)));

    private static async IAsyncEnumerable<string> StreamLinesAsync(Task<IEnumerable<string>> answer)
    {
        foreach (var line in await answer)
            yield return line;
    }
}

/// <param name="ShortOption">An option such as <c>-j</c>, followed by the value. Values without one are matched by
/// position.</param>
public sealed record OpsArgument(string Name, string ShortOption, string Description, bool Required = true);

/// <summary>The argument values of one command invocation.</summary>
public sealed class OpsArgumentValues(IReadOnlyDictionary<string, string> values)
{
    /// <summary>The value of a required argument.</summary>
    public string this[string name] => values[name];

    public string? GetOptional(string name) => values.GetValueOrDefault(name);

    /// <exception cref="OpsRefusedException">The value is not a number from 1 to <paramref name="most"/>.</exception>
    public int GetNumber(string name, int otherwise, int most)
    {
        if (GetOptional(name) is not { } text)
            return otherwise;
        return int.TryParse(text, out var number) && number >= 1 && number <= most
            ? number
            : throw new OpsRefusedException($"{name} must be a number from 1 to {most}, not '{text}'.");
    }
}

/// <summary>An ops command is invalid or cannot be executed. The message gives the cause and the remedy.</summary>
public sealed class OpsRefusedException(string message) : RefusalException(ProblemKind.OpsRefused, message);
