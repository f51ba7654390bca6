using System.CommandLine.Parsing;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Pbm;

/// <summary><c>dcron pbm</c>: Petabridge.Cmd-style operator commands, as an interactive shell or a single
/// command.</summary>
internal static class PbmVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var words = new Argument<string[]>("COMMAND")
        {
            Description =
                "A node's HOST:PORT or URL, a command such as 'cluster show', or both. Omit the command to open the interactive shell.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var verb = new Verb(
            "pbm",
            "Opens an interactive operations shell with Petabridge.Cmd-style commands, or runs a single command.",
            "dcron pbm 127.0.0.1:8080 cluster show",
            options,
            async (parsed, session, cancel) =>
            {
                var given = GetCommandWords(parsed, options);
                var host = given.Count > 0 && given[0].Contains(':') ? given[0] : null;
                var url = host is null || host.Contains("://", StringComparison.Ordinal) ? host : "http://" + host;
                using var named = url is null ? null : options.OpenSession(parsed, [url]);
                var at = named ?? session;
                var command = host is null ? given : given[1..];
                var line = string.Join(' ', command.Select(QuoteIfNeeded));
                if (command.Count > 0)
                    await new OpsCommandClient(at.Api).RunAsync(line, at.Terminal.Out, cancel);
                else if (at.Terminal is { CanPrompt: true, OutIsTerminal: true })
                    await RunInteractiveShellAsync(at, cancel);
                else
                    await RunScriptFromStdinAsync(at, cancel);
            }
        )
        {
            words,
        };
        // Switches such as -j are parsed by the server.
        verb.TreatUnmatchedTokensAsErrors = false;
        return verb;
    }

    // Returns the arguments in order, including unknown options but not the global ones.
    private static List<string> GetCommandWords(ParseResult parsed, GlobalOptions options)
    {
        Option[] own =
        [
            options.EndpointOption,
            options.ContextOption,
            options.OutputFormatOption,
            options.RequestTimeoutOption,
        ];
        var taken = own.SelectMany(option => parsed.GetResult(option)?.Tokens ?? [])
            .ToHashSet(ReferenceEqualityComparer.Instance);
        var arguments = parsed
            .Tokens.SkipWhile(token => token.Type != TokenType.Command)
            .Where(token => token.Type == TokenType.Argument && !taken.Contains(token));
        return [.. arguments.Select(token => token.Value)];
    }

    private static string QuoteIfNeeded(string word)
    {
        var isPlain =
            word.Length > 0
            && word.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.' or ':' or '/' or '@' or '=' or ',');
        if (isPlain)
            return word;
        var escaped = word.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal);
        return $"\"{escaped}\"";
    }

    private static async Task RunInteractiveShellAsync(Session session, CancellationToken cancel)
    {
        using var keys = new ConsoleKeyboard();
        await new PbmPrompt(session.Terminal, session.Api, keys).RunAsync(cancel);
    }

    // Runs standard input as a script, and stops at the first failed line.
    private static async Task RunScriptFromStdinAsync(Session session, CancellationToken cancel)
    {
        var ops = new OpsCommandClient(session.Api);
        var lines = InputFile.ReadText("-", session.Terminal).Split('\n').Select(line => line.Trim());
        foreach (var line in lines.Where(line => line.Length > 0 && !line.StartsWith('#')))
            await ops.RunAsync(line, session.Terminal.Out, cancel);
    }
}
