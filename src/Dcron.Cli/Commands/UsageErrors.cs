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
            if (
                option.Type == TokenType.Option
                && value.Type == TokenType.Argument
                && value.Value.StartsWith("--", StringComparison.Ordinal)
            )
                throw CreateFailure(
                    parsed,
                    $"Option '{option.Value}' requires a value, but is followed by '{RedactValue(value.Value)}'"
                );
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
        return parsed.UnmatchedTokens is [var first, ..] && LooksLikeOption(first)
            ? DescribeUnknownOption(parsed, first)
            : parsed.UnmatchedTokens.Aggregate(
                string.Join(' ', parsed.Errors.Select(RewordError).Distinct()),
                (text, token) => text.Replace($"'{token}'", $"'{RedactValue(token)}'")
            );
    }

    private static string? FindUnknownCommand(ParseResult parsed) =>
        parsed.CommandResult.Command.Subcommands.Count > 0
            ? parsed.UnmatchedTokens.FirstOrDefault(token => !token.StartsWith('-'))
            : null;

    private static string RewordError(ParseError error)
    {
        if (
            (error.SymbolResult as OptionResult ?? error.SymbolResult?.Parent as OptionResult) is
            { IdentifierToken.Value: var typed } given
        )
        {
            if (given.Tokens.Count > 1 && given.Option.Arity.MaximumNumberOfValues == 1)
                return $"Option '{typed}' can be given only once.{(given.Option.Name == LabelSyntax.OptionName ? " " + LabelSyntax.SyntaxRuleMessage : "")}";

            // The parser lists the accepted values on indented lines.
            if (
                given.Tokens is [var value]
                && error.Message.Split('\t', StringSplitOptions.TrimEntries) is [_, _, ..] lines
            )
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
        if (
            command == root
            && parsed.UnmatchedTokens is ["get" or "show" or "list" or "ls", var plural, ..]
            && root.Subcommands.FirstOrDefault(child =>
                child.Name + "s" == plural && child.Subcommands.Any(verb => verb.Name == "list")
            )
                is { } noun
        )
        {
            return $"dcron {noun.Name} list";
        }

        var owner = command == root ? root.Subcommands.First(child => child.Name == "job") : root;
        if (
            owner.Subcommands.FirstOrDefault(child =>
                child is Verb && (child.Name == typed || child.Aliases.Contains(typed))
            )
                is { } misplaced
            && (command == root || command.Name is "job" or "execution")
        )
        {
            return command == root ? $"dcron job {misplaced.Name}" : $"dcron {misplaced.Name}";
        }

        return Typos.FindClosestMatch(typed, [.. command.Subcommands.Select(child => child.Name)]) is not { } similar
                ? null
            : command == root && similar is ("silence" or "channel") ? $"dcron alert {similar}"
            : $"{GetCommandPath(parsed)} {similar}";
    }

    private static string DescribeUnknownOption(ParseResult parsed, string typed)
    {
        var known = parsed.CommandResult.Command.Options.Concat(
            parsed.RootCommandResult.Command.Options.Where(option => option.Recursive)
        );
        var similar = Typos.FindClosestMatch(
            typed.Split('=')[0].TrimStart('-'),
            [.. known.Select(option => option.Name.TrimStart('-'))]
        );
        return $"Unknown option '{RedactValue(typed)}'.{(similar is null ? "" : $" Did you mean '--{similar}'?")}";
    }

    // The parser treats an unknown option as an argument, so 'job delete a --dry-run' would delete a. However,
    // '-backup' is a valid job name.
    private static string? FindUnknownOption(ParseResult parsed)
    {
        if (parsed.Action is { ClearsParseErrors: true } || !parsed.CommandResult.Command.TreatUnmatchedTokensAsErrors)
            return null;
        foreach (var token in parsed.Tokens)
        {
            if (token.Type == TokenType.DoubleDash)
                break;
            if (
                token.Type == TokenType.Argument
                && LooksLikeOption(token.Value)
                && parsed.CommandResult.Children.Any(child =>
                    child is ArgumentResult && child.Tokens.Any(own => ReferenceEquals(own, token))
                )
            )
            {
                return token.Value;
            }
        }

        return null;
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
