using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Contracts.Responses;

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
                session.Print(await session.Api.InviteNodeAsync(parsed.GetValue(roles), parsed.GetValue(lasts), cancel), made => [made.Token], made =>
                {
                    session.Terminal.Note(
                        $"Run this on the next machine within {parsed.GetValue(lasts)}. It lets one node in, as {string.Join(',', made.Roles)}.");
                    foreach (var note in made.Notes) session.Terminal.Note(note);
                    session.Terminal.Out.WriteLine(made.Command);
                });
            })
        { roles, lasts };
    }

    public static Verb List(GlobalOptions options) => new(
        "certificates",
        "Lists the nodes that have a certificate, also those that are off or revoked.",
        "dcron node certificates",
        options,
        async (_, session, cancel) => session.Print(await session.Api.GetCertificatesAsync(cancel), Names, list => Print(session.Terminal, list)));

    public static Verb Revoke(GlobalOptions options)
    {
        var name = new Argument<string>("NAME") { Description = "The node's name, as 'dcron node certificates' has it." }
            .Suggest(options, async (api, _, cancel) => Names((await api.GetCertificatesAsync(cancel)).Value));
        var consent = new Confirmation();
        return new Verb(
            "revoke",
            "Puts a node out of the cluster for good: nobody takes its certificate any more.",
            "dcron node revoke worker-3",
            options,
            async (parsed, session, cancel) =>
            {
                var node = NodeName.Checked(parsed.GetRequiredValue(name));
                consent.Get(parsed, session.Terminal, $"Revoke node {node}? What it runs is lost, and it comes back only by a new invitation.");
                var done = await session.Api.RevokeNodeAsync(node, cancel);
                session.Say(done, node, $"revoked {node}");
                foreach (var note in done.Value.Notes) session.Terminal.Note(note);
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
                var answer = await session.Api.RotateAuthorityAsync(cancel);
                session.Print(answer, Names, list => session.Terminal.Out.WriteLine($"{list.Rotation} 'dcron node certificates' shows how far."));
            })
        { consent.Option };
    }

    private static void Print(Terminal terminal, CertificatesResponse list)
    {
        var grid = new Grid("Name", "Address", "Roles", "State", "Expires", "Issuer");
        foreach (var node in list.Items)
            grid.Add(node.Name, node.Address, string.Join(',', node.Roles), node.State, node.ExpiresAt, node.Issuer);
        if (grid.Count > 0) grid.Print(terminal);
        else terminal.Note("No node has a certificate: this cluster is open. 'dcrond init' makes one that is not.");
        if (list.Rotation is { Length: > 0 } rotation) terminal.Note(rotation);
    }

    private static IEnumerable<string> Names(CertificatesResponse list) => list.Items.Select(node => node.Name);
}
