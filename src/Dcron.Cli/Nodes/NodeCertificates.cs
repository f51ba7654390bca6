using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Nodes;

/// <summary>The commands for node certificates, revocation and CA rotation.</summary>
internal static class NodeCertificates
{
    public static Verb BuildListVerb(GlobalOptions options) =>
        new(
            "certificates",
            "Lists node certificates, including those of offline and revoked nodes.",
            "dcron node certificates",
            options,
            async (_, session, cancel) =>
                session.Print(await session.Api.GetCertificatesAsync(cancel), GetNodeNames, list =>
                    PrintCertificates(session.Terminal, list)
                )
        );

    public static Verb BuildRevokeVerb(GlobalOptions options)
    {
        var name = new Argument<string>("NAME")
        {
            Description = "Node name, as shown by 'dcron node certificates'.",
        }.WithSuggestions(options, async (api, _, cancel) =>
            GetNodeNames((await api.GetCertificatesAsync(cancel)).Value)
        );
        var consent = new Confirmation();
        return new Verb(
            "revoke",
            "Revokes a node's certificate, which permanently removes the node from the cluster.",
            "dcron node revoke worker-3",
            options,
            async (parsed, session, cancel) =>
            {
                var node = NodeName.Validate(parsed.GetRequiredValue(name));
                consent.Confirm(
                    parsed,
                    session.Terminal,
                    $"Revoke node {node}? Its running attempts will be lost, and it will need a new invitation to rejoin."
                );
                var done = await session.Api.RevokeNodeAsync(node, cancel);
                session.PrintMessage(done, node, $"revoked {node}");
                foreach (var note in done.Value.Notes)
                    session.Terminal.PrintNote(note);
            }
        )
        {
            name,
            consent.Option,
        };
    }

    public static Verb BuildRotateCaVerb(GlobalOptions options)
    {
        var consent = new Confirmation();
        return new Verb(
            "rotate-authority",
            "Rotates the certificate authority (CA) without downtime. Existing tokens stay valid.",
            "dcron node rotate-authority",
            options,
            async (parsed, session, cancel) =>
            {
                consent.Confirm(
                    parsed,
                    session.Terminal,
                    "Rotate the CA? Browsers and clients that trust the current CA certificate will need the new one."
                );
                var answer = await session.Api.RotateAuthorityAsync(cancel);
                const string hint = "Run 'dcron node certificates' to see the progress.";
                session.Print(answer, GetNodeNames, list => session.Terminal.Out.WriteLine($"{list.Rotation} {hint}"));
            }
        )
        {
            consent.Option,
        };
    }

    private static void PrintCertificates(Terminal terminal, CertificatesResponse list)
    {
        var grid = new Grid("Name", "Address", "Roles", "State", "Expires", "Issuer")
        {
            Fit = new("Issuer", "Address", "Roles"),
        };
        foreach (var node in list.Items)
            grid.AddRow(node.Name, node.Address, string.Join(',', node.Roles), node.State, node.ExpiresAt, node.Issuer);
        if (grid.RowCount > 0)
            grid.Print(terminal);
        else
            terminal.PrintNote(
                "No node has a certificate, so authentication is disabled. Use 'dcrond init' to create a secured cluster."
            );
        if (list.Rotation is { Length: > 0 } rotation)
            terminal.PrintNote(rotation);
    }

    private static IEnumerable<string> GetNodeNames(CertificatesResponse list) => list.Items.Select(node => node.Name);
}
