using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Nodes;

/// <summary>The commands that create, list and revoke invitations.</summary>
internal static class NodeInvitations
{
    public static Verb BuildInviteVerb(GlobalOptions options)
    {
        var roles = new Option<string?>("--roles")
        {
            Description = "Any of scheduler,executor,api. Default: all that the store supports.",
            HelpName = "ROLES",
        };
        var validFor = new Option<string>("--for")
        {
            Description = "How long the invitation is valid.",
            HelpName = "DURATION",
            DefaultValueFactory = _ => "1h",
        };
        var uses = new Option<int?>("--uses")
        {
            Description = "How many nodes may join with it. More than 1 admits only executors. Default: 1.",
            HelpName = "COUNT",
        };
        return new Verb(
            "invite",
            "Creates an invitation and prints the command that joins a new node to the cluster.",
            "dcron node invite --roles executor --for 15m",
            options,
            async (parsed, session, cancel) =>
            {
                session.Print(
                    await session.Api.InviteNodesAsync(
                        parsed.GetValue(roles),
                        parsed.GetValue(validFor),
                        parsed.GetValue(uses),
                        cancel
                    ),
                    made => [made.Token],
                    made =>
                    {
                        session.Terminal.PrintNote(
                            made.Uses > 1
                                ? $"Run this on up to {made.Uses} new executors within {parsed.GetValue(validFor)}. "
                                    + $"To end it earlier: dcron node revoke-invitation {made.Id}"
                                : $"Run this on the new machine within {parsed.GetValue(validFor)}. "
                                    + $"It joins one node with the roles {string.Join(',', made.Roles)}."
                        );
                        foreach (var note in made.Notes)
                            session.Terminal.PrintNote(note);
                        session.Terminal.Out.WriteLine(made.Command);
                    }
                );
            }
        )
        {
            roles,
            validFor,
            uses,
        };
    }

    public static Verb BuildListVerb(GlobalOptions options) =>
        new(
            "invitations",
            "Lists the invitations that can still admit a node.",
            "dcron node invitations",
            options,
            async (_, session, cancel) =>
            {
                var open = await session.Api.ListInvitationsAsync(cancel);
                session.PrintArray(open, open.Select(one => one.Value.Id), all =>
                    PrintInvitations(session.Terminal, all)
                );
            }
        );

    public static Verb BuildRevokeVerb(GlobalOptions options)
    {
        var id = new Argument<string>("ID")
        {
            Description = "Invitation ID, as shown by 'dcron node invitations'.",
        }.WithSuggestions(options, async (api, _, cancel) =>
            (await api.ListInvitationsAsync(cancel)).Select(one => one.Value.Id)
        );
        return new Verb(
            "revoke-invitation",
            "Revokes an invitation. The nodes that have joined with it stay in the cluster.",
            "dcron node revoke-invitation k3Xb7Qm2Tz9w",
            options,
            async (parsed, session, cancel) =>
            {
                // A token that was pasted instead must not end up in a URL.
                var given = parsed.GetRequiredValue(id);
                if (given.Length == 0 || !given.All(char.IsAsciiLetterOrDigit))
                    throw Failure.CreateUsageError(
                        "This is not an invitation ID. Run 'dcron node invitations' to list them."
                    );
                session.PrintMessage(
                    await session.Api.RevokeInvitationAsync(given, cancel),
                    given,
                    $"revoked invitation {given}"
                );
            }
        )
        {
            id,
        };
    }

    private static void PrintInvitations(Terminal terminal, List<OpenInvitationResponse> invitations)
    {
        var grid = new Grid("ID", "Roles", "Used", "Uses", "Expires");
        foreach (var one in invitations)
            grid.AddRow(one.Id, string.Join(',', one.Roles), one.Used, one.Uses, one.ExpiresAt);
        if (grid.RowCount > 0)
            grid.Print(terminal);
        else
            terminal.PrintNote("There are no open invitations.");
    }
}
