using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Nodes;

/// <summary>Who belongs to the cluster: invitations, certificates, revocation, a new authority.</summary>
internal static class NodeCertificates
{
    public static Verb Invite(GlobalOptions options)
    {
        var roles = new Option<string?>("--roles") { Description = "Some of scheduler,executor,api; else all that the store allows.", HelpName = "ROLES" };
        var lasts = new Option<string>("--for") { Description = "How long the line is good.", HelpName = "DURATION", DefaultValueFactory = _ => "1h" };
        return new Verb(
            "invite",
            "Prints the line by which one more machine joins the cluster.",
            "dcron node invite --roles executor --for 15m",
            options,
            async (parsed, session, cancel) =>
            {
                var body = JsonOutput.Text(json =>
                {
                    json.WriteStartObject();
                    if (parsed.GetValue(roles) is { } given) json.WriteString("roles", given);
                    json.WriteString("for", parsed.GetValue(lasts));
                    json.WriteEndObject();
                });
                var made = await session.Api.SendAsync(HttpMethod.Post, "api/invitations", body, cancel);
                session.Print(made, [made.Text("token")], () =>
                {
                    session.Terminal.Note($"Run this on the next machine within {parsed.GetValue(lasts)}. It lets one node in, as {Roles(made)}.");
                    Notes(session.Terminal, made);
                    session.Terminal.Out.WriteLine(made.Text("command"));
                });
            })
        { roles, lasts };
    }

    public static Verb List(GlobalOptions options) => new(
        "certificates",
        "Lists the nodes that have a certificate, also those that are off or revoked.",
        "dcron node certificates",
        options,
        async (_, session, cancel) =>
        {
            var list = await session.Api.GetAsync("api/certificates", cancel);
            session.Print(list, Names(list), () => Print(session.Terminal, list));
        });

    public static Verb Revoke(GlobalOptions options)
    {
        var name = new Argument<string>("NAME") { Description = "The node's name, as 'dcron node certificates' has it." }.Suggest(options, "api/certificates");
        var consent = new Confirmation();
        return new Verb(
            "revoke",
            "Puts a node out of the cluster for good: nobody takes its certificate any more.",
            "dcron node revoke worker-3",
            options,
            async (parsed, session, cancel) =>
            {
                var node = parsed.GetRequiredValue(name);
                var path = NodeName.Path(node) + "/revoke";
                consent.Get(parsed, session.Terminal, $"Revoke node {node}? What it runs is lost, and it comes back only by a new invitation.");
                var done = await session.Api.SendAsync(HttpMethod.Post, path, body: null, cancel);
                session.Print(done, [node], () => session.Terminal.Out.WriteLine($"revoked {node}"));
                Notes(session.Terminal, done);
            })
        { name, consent.Option };
    }

    public static Verb Rotate(GlobalOptions options)
    {
        var consent = new Confirmation();
        return new Verb(
            "rotate-authority",
            "Rolls in a new authority, without a stop. Tokens go on working.",
            "dcron node rotate-authority",
            options,
            async (parsed, session, cancel) =>
            {
                consent.Get(parsed, session.Terminal, "Replace the authority? Browsers and programs that were given its certificate need the new one.");
                var list = await session.Api.SendAsync(HttpMethod.Post, "api/authority/rotate", body: null, cancel);
                session.Print(list, Names(list), () => session.Terminal.Out.WriteLine($"{list.Text("rotation")} 'dcron node certificates' shows how far."));
            })
        { consent.Option };
    }

    private static void Print(Terminal terminal, JsonElement list)
    {
        var grid = new Grid("Name", "Address", "Roles", "State", "Expires", "Issuer");
        foreach (var node in list.Items("items"))
            grid.Add(node.Text("name"), node.Text("address"), Roles(node), node.Text("state"), node.Text("expiresAt"), node.Text("issuer"));
        if (grid.Count > 0) grid.Print(terminal);
        else terminal.Note("No node has a certificate: this cluster is open. 'dcrond init' makes one that is not.");
        if (list.Text("rotation") is { Length: > 0 } rotation) terminal.Note(rotation);
    }

    private static IEnumerable<string> Names(JsonElement list) => list.Items("items").Select(node => node.Text("name"));

    private static string Roles(JsonElement of) => string.Join(',', of.Items("roles"));

    private static void Notes(Terminal terminal, JsonElement answer)
    {
        foreach (var note in answer.Items("notes")) terminal.Note(note.ToString());
    }
}
