// Stand-ins for the members of Petabridge.Cmd that the adapter uses. The GitHub workflow builds with the real package.
namespace Petabridge.Cmd;

internal sealed record Command(string Name, IReadOnlyList<Tuple<string, string>> Arguments);

internal record CommandResponse(string Msg, bool Final = true)
{
    public static readonly CommandResponse Empty = new("");
}

internal sealed record ErroredCommandResponse(string Msg) : CommandResponse(Msg);

internal sealed record CommandPalette(string ModuleName, IEnumerable<CommandDefinition> Commands);

internal sealed class CommandDefinition;

internal sealed class CommandDefinitionBuilder
{
    public CommandDefinitionBuilder WithName(string name) => this;

    public CommandDefinitionBuilder WithDescription(string description) => this;

    public CommandDefinitionBuilder WithArgument(Func<ArgumentBuilder, ArgumentBuilder> define) => this;

    public CommandDefinition Build() => new();
}

internal sealed class ArgumentBuilder
{
    public ArgumentBuilder WithName(string name) => this;

    public ArgumentBuilder WithDescription(string description) => this;

    public ArgumentBuilder IsMandatory(bool isMandatory) => this;

    public ArgumentBuilder WithSwitch(string option) => this;
}
