using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>Turns an invalid command line into a one-line error, with a suggestion if possible.</summary>
internal static class UsageErrors
{
    /// <exception cref="Failure">The command line has a parse error or an unknown option.</exception>
    public static void ThrowIfInvalid(ParseResult parsed)
    {
        if (parsed.Action is ParseErrorAction || (parsed.Action is Help && FindUnknownCommand(parsed) is not null))
            throw CreateFailure(parsed, DescribeParseError(parsed));
        if (FindUnknownOption(parsed) is { } unknown)
            throw CreateFailure(parsed, DescribeUnknownOption(parsed, unknown));
    }

    public static Failure CreateFailure(ParseResult parsed, string message) =>
        Failure.CreateUsageError(
            $"{(message.EndsWith('?') ? message : message.TrimEnd('.') + ".")} Run '{GetCommandPath(parsed)} --help' for usage."
        );

    /// <summary>The values given before <c>--</c>. The argument must be the command's last.</summary>
    public static IEnumerable<string> GetValuesBeforeDoubleDash(ParseResult parsed, Argument<string[]> argument) =>
        (parsed.GetValue(argument) ?? []).SkipLast(
            parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Skip(1).Count()
        );

    /// <summary>For commands that pass the arguments after <c>--</c> to a job, where a misparsed argument would run
    /// something unintended.</summary>
    /// <exception cref="Failure">There is an unexpected argument before <c>--</c>, or an option has consumed the next
    /// option as its value.</exception>
    public static void RequireDoubleDashBeforeValues(ParseResult parsed, Argument<string[]> argument, string hint)
    {
        // With an empty shell variable, '--key $KEY --dry-run' would otherwise start a real run.
        foreach (var (option, value) in parsed.Tokens.Zip(parsed.Tokens.Skip(1)))
        {
            var isOptionValue = option.Type == TokenType.Option && value.Type == TokenType.Argument;
            if (!isOptionValue || !value.Value.StartsWith("--", StringComparison.Ordinal))
                continue;
            var next = RedactValue(value.Value);
            throw CreateFailure(parsed, $"Option '{option.Value}' requires a value, but is followed by '{next}'");
        }

        if (GetValuesBeforeDoubleDash(parsed, argument).FirstOrDefault() is { } stray)
            throw CreateFailure(parsed, $"Unexpected argument '{RedactValue(stray)}'. {hint}");
    }

    private static string DescribeParseError(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var available =
            command is RootCommand
                ? "status, job, run, logs, why, report, alert, and more in 'dcron help all'"
                : string.Join(", ", command.Subcommands.Where(child => !child.Hidden).Select(child => child.Name));
        if (FindUnknownCommand(parsed) is { } unknown)
        {
            var hint = FindSimilarCommand(parsed, unknown) is { } similar
                ? $"Did you mean '{similar}'?"
                : $"Available commands: {available}";
            return $"Unknown command '{RedactValue(unknown)}' for '{GetCommandPath(parsed)}'. {hint}";
        }

        if (command.Subcommands.Count > 0 && parsed.UnmatchedTokens.Count == 0)
            return $"'{GetCommandPath(parsed)}' requires a command: {available}";
        if (parsed.UnmatchedTokens is [var first, ..] && LooksLikeOption(first))
            return DescribeUnknownOption(parsed, first);
        var errors = string.Join(' ', parsed.Errors.Select(RewordError).Distinct());
        return parsed.UnmatchedTokens.Aggregate(errors, (text, word) =>
            text.Replace($"'{word}'", $"'{RedactValue(word)}'")
        );
    }

    private static string? FindUnknownCommand(ParseResult parsed) =>
        parsed.CommandResult.Command.Subcommands.Count > 0
            ? parsed.UnmatchedTokens.FirstOrDefault(token => !token.StartsWith('-'))
            : null;

    private static string RewordError(ParseError error)
    {
        var option = error.SymbolResult as OptionResult ?? error.SymbolResult?.Parent as OptionResult;
        if (option is { IdentifierToken.Value: var typed } given)
        {
            if (given.Tokens.Count > 1 && given.Option.Arity.MaximumNumberOfValues == 1)
                return $"Option '{typed}' can be given only once.{(given.Option.Name == LabelSyntax.OptionName ? " " + LabelSyntax.SyntaxRuleMessage : "")}";

            // The parser lists the accepted values on indented lines.
            var lines = error.Message.Split('\t', StringSplitOptions.TrimEntries);
            if (given.Tokens is [var value] && lines.Length > 1)
                return $"Invalid value '{value.Value}' for option '{typed}'. Valid values: {string.Join(", ", lines[1..].Select(line => line.Trim('\'')))}.";
        }

        return error.Message.ReplaceLineEndings(" ").Replace("\t", "");
    }

    // A correctly spelled command may be at the wrong level, as in 'dcron job logs' or 'dcron ls'.
    private static string? FindSimilarCommand(ParseResult parsed, string typed)
    {
        var root = parsed.RootCommandResult.Command;
        var command = parsed.CommandResult.Command;
        if (command == root && typed is ("service" or "init" or "join"))
            return $"dcrond {typed}";
        // The word order of kubectl, as in 'dcron get jobs'.
        if (command == root && parsed.UnmatchedTokens is ["get" or "show" or "list" or "ls", var plural, ..])
        {
            var nouns = root.Subcommands.Where(child => child.Subcommands.Any(verb => verb.Name == "list"));
            if (nouns.FirstOrDefault(child => child.Name + "s" == plural) is { } noun)
                return $"dcron {noun.Name} list";
        }

        var owner = command == root ? root.Subcommands.First(child => child.Name == "job") : root;
        var verbs = owner.Subcommands.OfType<Verb>();
        var misplaced = verbs.FirstOrDefault(verb => verb.Name == typed || verb.Aliases.Contains(typed));
        if (misplaced is not null && (command == root || command.Name is "job" or "execution"))
            return command == root ? $"dcron job {misplaced.Name}" : $"dcron {misplaced.Name}";

        return Typos.FindClosestMatch(typed, [.. command.Subcommands.Select(child => child.Name)]) is not { } similar
                ? null
            : command == root && similar is ("silence" or "channel") ? $"dcron alert {similar}"
            : $"{GetCommandPath(parsed)} {similar}";
    }

    private static string DescribeUnknownOption(ParseResult parsed, string typed)
    {
        var shared = parsed.RootCommandResult.Command.Options.Where(option => option.Recursive);
        var known = parsed.CommandResult.Command.Options.Concat(shared).Select(option => option.Name.TrimStart('-'));
        var similar = Typos.FindClosestMatch(typed.Split('=')[0].TrimStart('-'), [.. known]);
        return $"Unknown option '{RedactValue(typed)}'.{(similar is null ? "" : $" Did you mean '--{similar}'?")}";
    }

    // The parser treats an unknown option as an argument, so 'job delete a --dry-run' would delete a. However,
    // '-backup' is a valid job name.
    private static string? FindUnknownOption(ParseResult parsed)
    {
        if (parsed.Action is { ClearsParseErrors: true } || !parsed.CommandResult.Command.TreatUnmatchedTokensAsErrors)
            return null;
        var arguments = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(child => child.Tokens);
        return parsed
            .Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)
            .Where(token => token.Type == TokenType.Argument && LooksLikeOption(token.Value))
            .FirstOrDefault(token => arguments.Any(own => ReferenceEquals(own, token)))
            ?.Value;
    }

    // A misplaced argument, such as --url=URL, may hold a credential, and errors reach CI logs.
    private static string RedactValue(string word) =>
        word.IndexOfAny(['=', ':']) is >= 0 and var at && at < word.Length - 1 ? word[..(at + 1)] + "..." : word;

    private static bool LooksLikeOption(string word) => word is ['-', '-', _, ..] or ['-', >= 'A'];

    private static string GetCommandPath(ParseResult parsed) =>
        string.Join(' ', GetCommandNamesUpToRoot(parsed.CommandResult).Reverse());

    private static IEnumerable<string> GetCommandNamesUpToRoot(CommandResult result)
    {
        for (var at = result; at is not null; at = at.Parent as CommandResult)
            yield return at.Command is RootCommand ? "dcron" : at.Command.Name;
    }
}
