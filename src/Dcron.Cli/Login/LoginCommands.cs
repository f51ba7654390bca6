using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Contexts;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Trust;

namespace Dcron.Cli.Login;

/// <summary><c>dcron login</c> and <c>dcron logout</c>. The user copies a token from the browser to the terminal.
/// Unlike in a device code flow, the token carries the CA fingerprint that verifies the node, and a user cannot be
/// tricked into approving another person's terminal.</summary>
internal static class LoginCommands
{
    public static Verb BuildLoginVerb(GlobalOptions options)
    {
        var url = new Argument<string?>("URL")
        {
            Description = "URL of the web UI. Default: the current endpoint.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new Verb(
            "login",
            "Signs you in for up to 12 hours with a token from the web UI. The token is saved in a context, which becomes the current one.",
            "dcron login https://dcron.example.org",
            options,
            (parsed, session, cancel) =>
                LoginAsync(
                    options,
                    parsed,
                    parsed.GetValue(url) ?? parsed.GetValue(options.EndpointOption),
                    session,
                    cancel
                )
        )
        {
            url,
        };
    }

    public static Verb BuildLogoutVerb(GlobalOptions options) =>
        new(
            "logout",
            "Ends the session started by 'dcron login'.",
            "dcron logout",
            options,
            async (parsed, session, cancel) =>
            {
                if (parsed.GetValue(options.EndpointOption) is not null)
                    throw Failure.CreateUsageError(
                        "Logins are stored in contexts. Use --context instead of --endpoint."
                    );
                var file = ContextCommands.OpenContextFile(session.Terminal);
                var name = parsed.GetValue(options.ContextOption) ?? file.CurrentContextName;
                if (name is null || ParseLoginToken(file.FindToken(name)) is not { } token)
                    throw Failure.CreateUsageError(
                        "Not signed in with this context. See 'dcron context list'. To revoke an API token, use 'dcron token revoke'."
                    );
                using var tokenSession = options.OpenSession(parsed, file.GetEndpoints(name), token.Text);
                try
                {
                    await tokenSession.Api.RevokeTokenAsync(token.Id, cancel);
                }
                catch (Failure refused) when (refused.HttpStatus == 401)
                {
                    // The server no longer accepts the token, so the session has already ended.
                }

                session.Terminal.PrintNote($"signed out of {name}");
            }
        );

    private static async Task LoginAsync(
        GlobalOptions options,
        ParseResult parsed,
        string? url,
        Session session,
        CancellationToken cancel
    )
    {
        var terminal = session.Terminal;
        var file = ContextCommands.OpenContextFile(session.Terminal);
        var address = GlobalOptions.ParseNodeUrl(url ?? session.Api.Connection.Endpoint, "the address");
        var endpoint = address.AbsoluteUri.TrimEnd('/');
        var name = parsed.GetValue(options.ContextOption) ?? ChooseContextName(file, address);
        if (!CanReplaceToken(file, name))
            throw Failure.CreateUsageError(
                $"Signing in would replace the API token in context '{name}'. Omit --context, or specify another context."
            );

        terminal.PrintNote($"Open {endpoint}/me in a browser on any machine and choose 'Show a login token'.");
        var token = ReadLoginToken(terminal);
        using var tokenSession = options.OpenSession(parsed, [endpoint], token.Text);
        var answer = await tokenSession.Api.WhoAmIAsync(cancel);
        var me = answer.Value;
        // Reload the file, which may have changed while the user was in the browser.
        file = ContextCommands.OpenContextFile(terminal);
        var known = file.GetEndpoints(name);
        var others = known.Where(one => !IsSameUrl(one, address));
        var isKnown = known.Any(one => IsSameUrl(one, address));
        file.AddOrUpdateContext(name, isKnown ? [endpoint, .. others] : [endpoint], token.Text);
        file.SetCurrentContext(name);
        file.Save();

        var role = me.Role + (me.Labels.ToDisplayText() is { Length: > 0 } labels ? $" of jobs with {labels}" : "");
        var message = $"signed in as {me.Name}, {role}, until {me.ExpiresAt:u}; context {name} is in use";
        session.PrintMessage(answer, name, message);
        foreach (var variable in new[] { GlobalOptions.EndpointVariable, GlobalOptions.TokenVariable })
            if (terminal.GetEnvironmentVariable(variable) is { Length: > 0 })
                terminal.PrintNote($"{variable} is set and overrides the context. Unset it, or use --context {name}.");
    }

    private static Token ReadLoginToken(Terminal terminal)
    {
        var text = terminal.CanPrompt
            ? SecretPrompt.ReadWithoutEcho(terminal, "Paste the token (input is hidden):")
            : InputFile.ReadText("-", terminal);
        if (!Token.TryParse(text, out _, out var problem))
            throw Failure.CreateUsageError(problem);
        return ParseLoginToken(text)
            ?? throw Failure.CreateUsageError(
                "Not a login token. To save an API token, run 'dcron context add NAME URL --token-file FILE'."
            );
    }

    private static string ChooseContextName(ContextFile file, Uri address)
    {
        var host = address.Host.Trim('[', ']').Replace(':', '-');
        var known = file
            .Contexts.Select(one => one.Name)
            .Where(name => file.GetEndpoints(name).Any(url => IsSameUrl(url, address)) && CanReplaceToken(file, name));
        var fresh = Enumerable
            .Range(1, file.Contexts.Count + 1)
            .Select(n => n == 1 ? host : $"{host}-{n}")
            .Where(name => file.FindEndpoint(name) is null);
        return known.OrderBy(name => name != file.CurrentContextName).Concat(fresh).First();
    }

    private static bool IsSameUrl(string url, Uri address) => url.TrimEnd('/') + "/" == address.AbsoluteUri;

    // Never overwrite an API token: the context from 'dcrond init' may hold the only copy of the administrator token.
    private static bool CanReplaceToken(ContextFile file, string name) =>
        file.FindToken(name) is not { } text || ParseLoginToken(text) is not null;

    private static Token? ParseLoginToken(string? text) =>
        Token.TryParse(text, out var token, out _) && token.Kind == "cli" ? token : null;
}
