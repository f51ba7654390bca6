using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>An executable command, with a usage example for <c>--help</c>.</summary>
internal sealed class Verb : Command
{
    public Verb(
        string name,
        string description,
        string example,
        GlobalOptions options,
        Func<ParseResult, Session, CancellationToken, Task> action
    )
        : base(name, description)
    {
        Example = example;
        SetAction(
            async (parsed, cancel) =>
            {
                var session = options.OpenSession(parsed);
                // Skip disposal in the real process: it runs code that is not precompiled, and exiting closes the
                // connections anyway.
                using var owned = options.Terminal.ExitsAfterCommand ? null : session;
                try
                {
                    await LabelSyntax.WarnIfSelectorSyntaxAsync(parsed, session, cancel);
                    await action(parsed, session, cancel);
                    return 0;
                }
                catch (Failure failure) when (failure.HttpStatus == 404)
                {
                    if (await JobName.FindNotFoundHintAsync(failure, parsed, session, cancel) is not { } hint)
                        throw;
                    throw new Failure(failure.ExitCode, failure.Message, [.. failure.Details, hint])
                    {
                        HttpStatus = failure.HttpStatus,
                    };
                }
            }
        );
    }

    public string Example { get; }
}

/// <summary>Builds command groups, such as <c>dcron job</c>.</summary>
internal static class CommandGroup
{
    public static Command Create(string name, string description, params ReadOnlySpan<Command> verbs)
    {
        var noun = new Command(name, description);
        foreach (var verb in verbs)
            noun.Add(verb);
        return noun;
    }

    /// <summary>Hides a legacy command name. It keeps working, but only <c>dcron help all</c> lists it.</summary>
    public static Command AsLegacyAlias(this Command command)
    {
        command.Hidden = true;
        return command;
    }
}
