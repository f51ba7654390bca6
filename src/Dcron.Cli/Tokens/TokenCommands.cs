using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Trust;

namespace Dcron.Cli.Tokens;

internal static class TokenCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "token",
            "Creates, lists and revokes API tokens.",
            TokenCreate.Build(options),
            BuildListVerb(options),
            BuildRevokeVerb(options)
        );

    public static Verb BuildWhoAmIVerb(GlobalOptions options) =>
        new(
            "whoami",
            "Shows your authenticated identity and permissions.",
            "dcron whoami",
            options,
            async (_, session, cancel) =>
            {
                var answer = await session.Api.WhoAmIAsync(cancel);
                session.Print(
                    answer,
                    caller => [caller.Name],
                    caller =>
                    {
                        var facts = new KeyValueList();
                        facts.Add("Name", $"{caller.Name} ({caller.Kind})");
                        facts.Add("Role", caller.Role);
                        facts.Add("Jobs", caller.Labels.ToDisplayText() is { Length: > 0 } labels ? labels : "all");
                        facts.Add("Expires", FormatTime(caller.ExpiresAt));
                        facts.Print(session.Terminal);
                    }
                );
            }
        );

    private static string FormatTime(DateTimeOffset? time) => time is { } at ? Instants.Format(at) : "never";

    private static Verb BuildListVerb(GlobalOptions options)
    {
        var all = new Option<bool>("--all") { Description = "Include recently revoked and expired tokens." };
        return new Verb(
            "list",
            "Lists your tokens and sessions, and when each was last used. Administrators see those of all users.",
            "dcron token list --all",
            options,
            async (parsed, session, cancel) =>
            {
                var tokens = (await session.Api.ListTokensAsync(cancel))
                    .Where(token => parsed.GetValue(all) || token.Value.State == "valid")
                    .ToList();
                session.PrintArray(tokens, tokens.Select(token => token.Value.Id), shown =>
                    PrintTokens(session.Terminal, shown)
                );
            }
        )
        {
            all,
        };
    }

    private static Verb BuildRevokeVerb(GlobalOptions options)
    {
        var name = new Argument<string>("token") { Description = "Token name, token ID, or the token itself." };
        var consent = new Confirmation();
        return new Verb(
            "revoke",
            "Revokes a token immediately, and closes its sessions and open connections.",
            "dcron token revoke deploy",
            options,
            async (parsed, session, cancel) =>
            {
                var named = ToNameOrId(parsed.GetRequiredValue(name));
                consent.Confirm(parsed, session.Terminal, $"Revoke token {named}?");
                var answer = await session.Api.RevokeTokenAsync(named, cancel);
                var revoked = answer.Value.Revoked;
                session.Print(answer.Json, revoked.Select(token => token.Id), () =>
                {
                    foreach (var token in revoked)
                        session.Terminal.Out.WriteLine($"revoked {token.Name} ({token.Kind} {token.Id})");
                });
                if (string.Join(", ", answer.Value.Unreached) is { Length: > 0 } nodes)
                    session.Terminal.PrintNote(
                        $"Warning: not confirmed by {nodes}. The token may allow read access there for up to 10 more minutes."
                    );
            }
        )
        {
            name,
            consent.Option,
        };
    }

    // Reduce a full token to its ID, so that the secret never appears in a URL.
    private static string ToNameOrId(string given)
    {
        if (Token.TryParse(given, out var whole, out _))
            return whole.Id;
        return given.Length is > 0 and <= 64 && char.IsAsciiLetterOrDigit(given[0])
            ? given
            : throw Failure.CreateUsageError(
                "Expected a token name, a token ID or a complete token. Run 'dcron token list' to see the tokens."
            );
    }

    private static void PrintTokens(Terminal terminal, List<TokenResponse> tokens)
    {
        var grid = new Grid("Name", "Id", "Kind", "Role", "Labels", "State", "Expires", "Last used", "Made by")
        {
            Fit = new("Made by", "Last used", "Kind", "Expires") { Shortened = ["Labels"] },
        };
        foreach (var one in tokens)
        {
            var labels = one.Labels.ToDisplayText();
            var expires = FormatTime(one.ExpiresAt);
            var lastUsed = FormatTime(one.LastUsedAt);
            grid.AddRow(one.Name, one.Id, one.Kind, one.Role, labels, one.State, expires, lastUsed, one.CreatedBy);
        }

        if (grid.RowCount == 0)
            terminal.PrintNote("No tokens found. Create one with 'dcron token create NAME --role viewer'.");
        else
            grid.Print(terminal);
    }
}
