using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Core.Trust;

namespace Dcron.Api.Native;

/// <summary>Endpoints for invitations, node certificates, revocation and CA rotation.</summary>
internal static class TrustApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/invitations", InviteNodeAsync)
            .Needs(Right.Administer)
            .Describe(
                "inviteNode",
                "Creates an invitation token that lets one machine, or several executors, join the cluster. The token is shown only once."
            )
            .WithOptionalBody("InvitationRequest")
            .Returns(201, "Invitation")
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapGet("/invitations", ListInvitationsAsync)
            .Needs(Right.Administer)
            .Describe("listInvitations", "Lists the invitations that can still admit a node, without their tokens.")
            .ReturnsList("OpenInvitation");
        api.MapDelete("/invitations/{id}", RevokeInvitationAsync)
            .Needs(Right.Administer)
            .Describe(
                "revokeInvitation",
                "Revokes an invitation. The nodes that have joined with it stay in the cluster."
            )
            .Returns(200, "OpenInvitation")
            .ReturnsProblems(ProblemKind.TokenNotFound, ProblemKind.ClusterRefused);
        api.MapGet("/certificates", ListCertificatesAsync)
            .Needs(Right.See)
            .Describe(
                "listCertificates",
                "Lists the nodes that have a certificate, including offline and revoked nodes. Empty for an unauthenticated cluster."
            )
            .Returns(200, "Certificates");
        api.MapPost("/nodes/{name}/revoke", RevokeNodeAsync)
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
        api.MapPost("/authority/rotate", RotateCertificateAuthorityAsync)
            .Needs(Right.Administer)
            .Describe(
                "rotateAuthority",
                "Starts rotating the certificate authority (CA), without downtime. It is complete when `rotation` in `/api/certificates` is null."
            )
            .Returns(202, "Certificates")
            .ReturnsProblems(ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> InviteNodeAsync(HttpContext http, NodeAdmission admission)
    {
        var body = await StringFieldsBody.ReadAsync(http.Request, ["roles", "for", "uses"], numberField: "uses");
        if (body.Error is { } refusal)
            return refusal;
        ImmutableArray<string> roles = [.. body["roles"]?.Split(',', StringSplitOptions.TrimEntries) ?? []];
        // An unparsable value becomes zero, which is then rejected as out of range.
        var lifetime = DurationText.TryParse(body["for"] ?? "1h", out var read) ? read : TimeSpan.Zero;
        var uses = int.TryParse(body["uses"] ?? "1", CultureInfo.InvariantCulture, out var count) ? count : 0;
        return await ExecuteAndRespondAsync(
            http,
            201,
            c => admission.InviteAsync(roles, lifetime, uses, c),
            ToResponse
        );
    }

    private static async Task<IResult> ListInvitationsAsync(HttpContext http, NodeAdmission admission) =>
        QueryReader.ValidateNoParameters(http.Request) is { } refusal
            ? refusal
            : JsonReply.CreateList((await admission.ListInvitationsAsync(http.RequestAborted)).Select(ToResponse));

    private static Task<IResult> RevokeInvitationAsync(string id, HttpContext http, NodeAdmission admission) =>
        ExecuteAndRespondAsync(http, 200, cancel => admission.RevokeInvitationAsync(id, cancel), ToResponse);

    private static Task<IResult> ListCertificatesAsync(HttpContext http, NodeAdmission admission) =>
        ExecuteAndRespondAsync(http, 200, admission.ListAsync, ToResponse);

    private static async Task<IResult> RevokeNodeAsync(string name, HttpContext http, NodeAdmission admission) =>
        (await StringFieldsBody.ReadAsync(http.Request)).Error
        ?? await ExecuteAndRespondAsync(http, 200, cancel => admission.RevokeAsync(name, cancel), ToResponse);

    private static async Task<IResult> RotateCertificateAuthorityAsync(HttpContext http, NodeAdmission admission) =>
        (await StringFieldsBody.ReadAsync(http.Request)).Error
        ?? await ExecuteAndRespondAsync(http, 202, admission.RotateCaAsync, ToResponse);

    private static async Task<IResult> ExecuteAndRespondAsync<T, TResponse>(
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
            invitation.JoinCommand,
            invitation.Address,
            invitation.Token,
            invitation.Roles,
            invitation.ExpiresAt,
            invitation.Notes
        )
        {
            Id = invitation.Id,
            Uses = invitation.Uses,
        };

    private static OpenInvitationResponse ToResponse(Invitation open) =>
        new(open.Id, open.Roles, open.ExpiresAt, Math.Max(1, open.MaxUses), open.UseCount);

    private static RevocationResponse ToResponse(NodeRevocation revocation) =>
        new(revocation.Name, revocation.UnconfirmedNodes, revocation.Notes);

    private static CertificatesResponse ToResponse(CertificateList list) =>
        new(
            list.CaFingerprint,
            list.CaRotationStatus,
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
