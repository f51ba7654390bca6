namespace Dcron.Cli.Commands;

/// <summary>Aliases known from other tools, added centrally so that all commands have the same ones.</summary>
internal static class Aliases
{
    private static readonly Dictionary<string, string> VerbAliases = new()
    {
        ["list"] = "ls",
        ["show"] = "get",
        ["delete"] = "rm",
        ["remove"] = "rm",
    };

    // The command names of release 0.3.0, by current name.
    private static readonly Dictionary<string, string> LegacyNamesByCommand = new()
    {
        ["report"] = "night",
        ["bulk"] = "change",
    };

    // These commands accept --since as an alias of --from. In other commands, --from is a URL, a future time, or the
    // start of a range to run.
    private static readonly string[] CommandsWithSinceAlias = ["list", "why", "audit"];

    public static void AddTo(Command command)
    {
        if (command is Verb && VerbAliases.TryGetValue(command.Name, out var alias))
            command.Aliases.Add(alias);
        if (LegacyNamesByCommand.TryGetValue(command.Name, out var released))
            command.Aliases.Add(released);
        foreach (var option in command.Options)
        {
            if (option.Name == "--label")
                option.Aliases.Add("-l");
            if (option.Name == "--from" && CommandsWithSinceAlias.Contains(command.Name))
                option.Aliases.Add("--since");
        }

        foreach (var child in command.Subcommands)
            AddTo(child);
    }
}
