using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Primitives;
using Dcron.Core.Trust;

namespace Dcron.Cli.Tokens;

internal static class TokenCommands
{
    public static Command Build(GlobalOptions options) =>
        Noun.Of("token", "Makes, lists and revokes API tokens.", TokenCreate.Build(options), List(options), Revoke(options));

    public static Verb WhoAmI(GlobalOptions options) => new(
        "whoami",
        "Shows who the server takes you for, and what you may do.",
        "dcron whoami",
        options,
        async (_, session, cancel) =>
        {
            var caller = await session.Api.GetAsync("api/whoami", cancel);
            session.Print(caller, [caller.Text("name")], () =>
            {
                var facts = new Facts();
                facts.Add("Name", $"{caller.Text("name")} ({caller.Text("kind")})");
                facts.Add("Role", caller.Text("role"));
                facts.Add("Jobs", caller.Pairs("labels") is { Length: > 0 } labels ? labels : "all");
                facts.Add("Expires", When(caller, "expiresAt"));
                facts.Print(session.Terminal);
            });
        });

    private static string When(JsonElement token, string name) => token.Time(name) is { } at ? Instants.Text(at) : "never";

    private static Verb List(GlobalOptions options)
    {
        var all = new Option<bool>("--all") { Description = "Also those that were revoked or have expired lately." };
        return new Verb(
            "list",
            "Lists your tokens and sessions, for an administrator everybody's, with when each was last used.",
            "dcron token list --all",
            options,
            async (parsed, session, cancel) =>
            {
                var answer = await session.Api.GetAsync("api/tokens", cancel);
                var tokens = answer.Items("items").Where(token => parsed.GetValue(all) || token.Text("state") == "valid").ToList();
                session.Print(json => Write(json, tokens), tokens.Select(token => token.Text("id")), () => Print(session.Terminal, tokens));
            })
        { all };
    }

    private static Verb Revoke(GlobalOptions options)
    {
        var (name, consent) = (new Argument<string>("token") { Description = "Its name or id, or the token itself." }, new Confirmation());
        return new Verb(
            "revoke",
            "Ends a token at once, with its sessions and what they have open.",
            "dcron token revoke deploy",
            options,
            async (parsed, session, cancel) =>
            {
                var named = NameOf(parsed.GetRequiredValue(name));
                consent.Get(parsed, session.Terminal, $"Revoke token {named}?");
                var answer = await session.Api.SendAsync(HttpMethod.Delete, "api/tokens/" + Uri.EscapeDataString(named), null, cancel);
                var revoked = answer.Items("revoked").ToList();
                session.Print(answer, revoked.Select(token => token.Text("id")), () =>
                {
                    foreach (var token in revoked) session.Terminal.Out.WriteLine($"revoked {token.Text("name")} ({token.Text("kind")} {token.Text("id")})");
                });
                if (string.Join(", ", answer.Items("unreached")) is { Length: > 0 } nodes)
                    session.Terminal.Note($"Warning: not confirmed by {nodes}: there it may be good for reading for up to 10 minutes more.");
            })
        { name, consent.Option };
    }

    // A secret does not belong into an address.
    private static string NameOf(string given)
    {
        if (Token.TryParse(given, out var whole, out _)) return whole.Id;
        return given.Length is > 0 and <= 64 && char.IsAsciiLetterOrDigit(given[0])
            ? given
            : throw Failure.WrongCall("That is neither the name nor the id of a token, nor a whole one; 'dcron token list' shows them.");
    }

    private static void Write(Utf8JsonWriter json, List<JsonElement> tokens)
    {
        json.WriteStartArray();
        foreach (var token in tokens) token.WriteTo(json);
        json.WriteEndArray();
    }

    private static void Print(Terminal terminal, List<JsonElement> tokens)
    {
        var grid = new Grid("Name", "Id", "Kind", "Role", "Labels", "State", "Expires", "Last used", "Made by");
        foreach (var token in tokens)
        {
            grid.Add(
                token.Text("name"), token.Text("id"), token.Text("kind"), token.Text("role"), token.Pairs("labels"), token.Text("state"),
                When(token, "expiresAt"), When(token, "lastUsedAt"), token.Text("createdBy"));
        }

        if (grid.Count == 0) terminal.Note("There are no tokens; 'dcron token create NAME --role viewer' makes one.");
        else grid.Print(terminal);
    }
}
