using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Nodes;

namespace Dcron.Api.Native;

/// <summary>Endpoints for invitations, node certificates, revocation and CA rotation.</summary>
internal static class TrustApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/invitations", InviteAsync)
            .Needs(Right.Administer)
            .Describe(
                "inviteNode",
                "Creates an invitation token that lets one machine join the cluster. The token is shown only once."
            )
            .WithOptionalBody("InvitationRequest")
            .Returns(201, "Invitation")
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapGet("/certificates", ListAsync)
            .Needs(Right.See)
            .Describe(
                "listCertificates",
                "Lists the nodes that have a certificate, including offline and revoked nodes. Empty for an unauthenticated cluster."
            )
            .Returns(200, "Certificates");
        api.MapPost("/nodes/{name}/revoke", RevokeAsync)
            .Needs(Right.Administer)
            .Describe(
                "revokeNode",
                """
                Permanently removes a node from the cluster. No node accepts its certificate any more, and its running attempts become `Lost`. Returns
                when the nodes that are up have confirmed. Revoking a scheduler node also rotates the certificate authority. Rejected for the
                responding node, and for the last node with the scheduler and api roles.
                """
            )
            .Returns(200, "Revocation")
            .ReturnsProblems(ProblemKind.NodeNotFound, ProblemKind.ClusterRefused);
        api.MapPost("/authority/rotate", RotateAsync)
            .Needs(Right.Administer)
            .Describe(
                "rotateAuthority",
                "Starts rotating the certificate authority (CA), without downtime. It is complete when `rotation` in `/api/certificates` is null."
            )
            .Returns(202, "Certificates")
            .ReturnsProblems(ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> InviteAsync(HttpContext http, NodeAdmission admission)
    {
        var body = await TextMembers.ReadAsync(http.Request, "roles", "for");
        if (body.Refusal is { } refusal)
            return refusal;
        ImmutableArray<string> roles = [.. body["roles"]?.Split(',', StringSplitOptions.TrimEntries) ?? []];
        // An unparsable duration becomes zero, which is then rejected as out of range.
        var lifetime = DurationText.TryParse(body["for"] ?? "1h", out var read) ? read : TimeSpan.Zero;
        return await RespondAsync(http, 201, c => admission.InviteAsync(roles, lifetime, c), ToResponse);
    }

    private static Task<IResult> ListAsync(HttpContext http, NodeAdmission admission) =>
        RespondAsync(http, 200, admission.ListAsync, ToResponse);

    private static async Task<IResult> RevokeAsync(string name, HttpContext http, NodeAdmission admission) =>
        (await TextMembers.ReadAsync(http.Request)).Refusal
        ?? await RespondAsync(http, 200, cancel => admission.RevokeAsync(name, cancel), ToResponse);

    private static async Task<IResult> RotateAsync(HttpContext http, NodeAdmission admission) =>
        (await TextMembers.ReadAsync(http.Request)).Refusal
        ?? await RespondAsync(http, 202, admission.RotateAsync, ToResponse);

    private static async Task<IResult> RespondAsync<T, TResponse>(
        HttpContext http,
        int status,
        Func<CancellationToken, Task<T>> ask,
        Func<T, TResponse> map
    )
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        return JsonReply.Create(map(await ask(http.RequestAborted)), status);
    }

    private static InvitationResponse ToResponse(NodeInvitation invitation) =>
        new(
            invitation.Command,
            invitation.Address,
            invitation.Token,
            invitation.Roles,
            invitation.ExpiresAt,
            invitation.Notes
        );

    private static RevocationResponse ToResponse(NodeRevocation revocation) =>
        new(revocation.Name, revocation.Unconfirmed, revocation.Notes);

    private static CertificatesResponse ToResponse(CertificateList list) =>
        new(
            list.Authority,
            list.Rotation,
            [
                .. list.Nodes.Select(n => new CertificateItem(
                    n.Name,
                    n.State,
                    n.Roles,
                    n.Address,
                    n.Serial,
                    n.Issuer,
                    n.ExpiresAt,
                    n.RevokedAt
                )),
            ]
        );
}
