namespace Dcron.Api.Ops;

/// <summary>Parses ops command lines.</summary>
internal sealed class OpsConsole(ImmutableArray<OpsPalette> palettes)
{
    private const string HelpCommandName = "help";

    public ImmutableArray<OpsPalette> Palettes { get; } = palettes;

    /// <summary>Parses a line such as <c>dcron pause nightly -r 'the disk is full'</c>.</summary>
    /// <exception cref="OpsRefusedException">The command is unknown, or its arguments are invalid.</exception>
    public (OpsCommand Command, OpsArgumentValues Values) Parse(string line)
    {
        var words = SplitWords(line);
        if (words is [] or [HelpCommandName, ..])
            return (CreateHelpCommand(words.ElementAtOrDefault(1)), new(ImmutableDictionary<string, string>.Empty));
        var palette = GetPalette(words[0]);
        var names = palette.Commands.Select(c => c.Name);
        if (words.Length == 1)
            throw new OpsRefusedException($"'{palette.Name}' requires a command: {string.Join(", ", names)}.");
        var command = palette.Commands.FirstOrDefault(c => c.Name == words[1])
            ?? throw new OpsRefusedException(
                $"'{palette.Name}' has no command '{words[1]}'{FormatSuggestion(words[1], names)}."
            );
        return (command, ParseArguments(palette, command, words.AsSpan()[2..]));
    }

    private static ImmutableArray<string> SplitWords(string line)
    {
        try
        {
            var words = ShellWords.Split(line, out var cutAt);
            return cutAt is null
                ? words
                : throw new OpsRefusedException($"Unexpected '{cutAt}'. Put it in quotes if it is part of a value.");
        }
        catch (FormatException e)
        {
            throw new OpsRefusedException($"Cannot parse the command: {e.Message}.");
        }
    }

    private OpsPalette GetPalette(string name) =>
        Palettes.FirstOrDefault(p => p.Name == name)
        ?? throw new OpsRefusedException(
            $"Unknown command group '{name}'{FormatSuggestion(name, Palettes.Select(p => p.Name))}."
        );

    private static string FormatSuggestion(string word, IEnumerable<string> known)
    {
        var all = known.ToList();
        return NearestWord.Find(word, all) is { } near
            ? $"; did you mean '{near}'?"
            : $"; available: {string.Join(", ", all)}";
    }

    private static OpsArgumentValues ParseArguments(OpsPalette palette, OpsCommand command, ReadOnlySpan<string> words)
    {
        var values = new Dictionary<string, string>();
        for (var i = 0; i < words.Length; i++)
        {
            var word = words[i];
            var named = command.Arguments.FirstOrDefault(a =>
                a.ShortOption.Equals(word, StringComparison.OrdinalIgnoreCase) || "--" + a.Name == word
            );
            if (named is not null && ++i == words.Length)
                throw UsageError($"Option {word} requires a value");
            if (named is null && word.StartsWith('-'))
                throw UsageError($"Unknown option {word}");
            var argument = named
                ?? command.Arguments.FirstOrDefault(a => !values.ContainsKey(a.Name))
                ?? throw UsageError($"Unexpected argument '{word}'");
            if (!values.TryAdd(argument.Name, words[i]))
                throw UsageError($"Option {word} is given twice");
        }

        foreach (var argument in command.Arguments)
            if (argument.Required && !values.ContainsKey(argument.Name))
                throw UsageError($"Missing argument '{argument.Name}'");
        return new OpsArgumentValues(values);

        OpsRefusedException UsageError(string what) => new($"{what}. Usage: {FormatUsage(palette, command)}");
    }

    private static string FormatUsage(OpsPalette palette, OpsCommand command) =>
        string.Join(' ', command.Arguments.Select(FormatArgument).Prepend($"{palette.Name} {command.Name}"));

    private static string FormatArgument(OpsArgument argument)
    {
        var usage = $"{argument.ShortOption} {argument.Name.ToUpperInvariant()}";
        return argument.Required ? usage : $"[{usage}]";
    }

    private OpsCommand CreateHelpCommand(string? name)
    {
        IEnumerable<OpsPalette> wanted = name is null ? Palettes : [GetPalette(name)];
        var lines = new List<string>();
        foreach (var palette in wanted)
        {
            lines.Add($"{palette.Name}: {palette.Description}");
            var usages = palette
                .Commands.Select(command => (Usage: FormatUsage(palette, command), Command: command))
                .ToList();
            var width = usages.Max(u => u.Usage.Length) + 2;
            lines.AddRange(usages.Select(u => "  " + u.Usage.PadRight(width) + u.Command.Description));
        }

        return OpsCommand
            .Create(HelpCommandName, "", (_, _) => Task.FromResult<IEnumerable<string>>(lines))
            .WithRequiredPermission(Right.See);
    }
}
