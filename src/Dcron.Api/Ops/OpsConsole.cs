using System.Collections.Immutable;
using Dcron.Application.Dkron;
using Dcron.Core.Identity;

namespace Dcron.Api.Ops;

/// <summary>Parses ops command lines.</summary>
internal sealed class OpsConsole(ImmutableArray<OpsPalette> palettes)
{
    private const string Help = "help";

    public ImmutableArray<OpsPalette> Palettes { get; } = palettes;

    /// <summary>Parses a line such as <c>dcron pause nightly -r 'the disk is full'</c>.</summary>
    /// <exception cref="OpsRefusedException">The command is unknown, or its arguments are invalid.</exception>
    public (OpsCommand Command, OpsValues Values) Read(string line)
    {
        var words = WordsOf(line);
        if (words is [] or [Help, ..]) return (HelpOn(words.ElementAtOrDefault(1)), new OpsValues(ImmutableDictionary<string, string>.Empty));
        var palette = PaletteOf(words[0]);
        if (words.Length == 1)
            throw new OpsRefusedException($"'{palette.Name}' requires a command: {string.Join(", ", palette.Commands.Select(c => c.Name))}.");
        var command = palette.Commands.FirstOrDefault(c => c.Name == words[1])
            ?? throw new OpsRefusedException($"'{palette.Name}' has no command '{words[1]}'{Near(words[1], palette.Commands.Select(c => c.Name))}.");
        return (command, ValuesOf(palette, command, words.AsSpan()[2..]));
    }

    private static ImmutableArray<string> WordsOf(string line)
    {
        try
        {
            var words = ShellWords.Split(line, out var cutAt);
            return cutAt is null ? words : throw new OpsRefusedException($"Unexpected '{cutAt}'. Put it in quotes if it is part of a value.");
        }
        catch (FormatException e)
        {
            throw new OpsRefusedException($"Cannot parse the command: {e.Message}.");
        }
    }

    private OpsPalette PaletteOf(string name) =>
        Palettes.FirstOrDefault(p => p.Name == name)
            ?? throw new OpsRefusedException($"Unknown command group '{name}'{Near(name, Palettes.Select(p => p.Name))}.");

    private static string Near(string word, IEnumerable<string> known)
    {
        var all = known.ToList();
        return NearestWord.Of(word, all) is { } near ? $"; did you mean '{near}'?" : $"; available: {string.Join(", ", all)}";
    }

    private static OpsValues ValuesOf(OpsPalette palette, OpsCommand command, ReadOnlySpan<string> words)
    {
        var values = new Dictionary<string, string>();
        for (var i = 0; i < words.Length; i++)
        {
            var word = words[i];
            var named = command.Arguments.FirstOrDefault(a => a.Switch.Equals(word, StringComparison.OrdinalIgnoreCase) || "--" + a.Name == word);
            if (named is not null && ++i == words.Length) throw Wrong($"Option {word} requires a value");
            if (named is null && word.StartsWith('-')) throw Wrong($"Unknown option {word}");
            var argument = named ?? command.Arguments.FirstOrDefault(a => !values.ContainsKey(a.Name)) ?? throw Wrong($"Unexpected argument '{word}'");
            if (!values.TryAdd(argument.Name, words[i])) throw Wrong($"Option {word} is given twice");
        }

        foreach (var argument in command.Arguments)
            if (argument.Required && !values.ContainsKey(argument.Name)) throw Wrong($"Missing argument '{argument.Name}'");
        return new OpsValues(values);

        OpsRefusedException Wrong(string what) => new($"{what}. Usage: {Usage(palette, command)}");
    }

    private static string Usage(OpsPalette palette, OpsCommand command) =>
        string.Join(' ', command.Arguments.Select(a => a.Required ? $"{a.Switch} {a.Name.ToUpperInvariant()}" : $"[{a.Switch} {a.Name.ToUpperInvariant()}]").Prepend($"{palette.Name} {command.Name}"));

    private OpsCommand HelpOn(string? name)
    {
        IEnumerable<OpsPalette> wanted = name is null ? Palettes : [PaletteOf(name)];
        var lines = new List<string>();
        foreach (var palette in wanted)
        {
            lines.Add($"{palette.Name}: {palette.Description}");
            var usages = palette.Commands.Select(command => (Usage: Usage(palette, command), Command: command)).ToList();
            var width = usages.Max(u => u.Usage.Length) + 2;
            lines.AddRange(usages.Select(u => "  " + u.Usage.PadRight(width) + u.Command.Description));
        }

        return OpsCommand.Of(Help, "", (_, _) => Task.FromResult<IEnumerable<string>>(lines)).Needs(Right.See);
    }
}
