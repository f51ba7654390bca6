using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Core.Access;

namespace Dcron.Api.Native;

/// <summary>Endpoints for API tokens and the caller's identity.</summary>
internal static class TokensApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/whoami", ShowCaller)
            .Needs(Right.See)
            .Describe("showCaller", "Returns the caller's identity and permissions.")
            .Returns(200, "Caller");
        api.MapGet("/tokens", ListAsync)
            .Needs(Right.OwnTokens)
            .Describe(
                "listTokens",
                "Lists the caller's tokens and sessions, oldest first. Administrators see everyone's. Expired and revoked ones are listed for a week."
            )
            .ReturnsList("Token");
        api.MapPost("/tokens", CreateAsync)
            .Needs(Right.OwnTokens)
            .Describe(
                "createToken",
                """
                Creates an API token with no more permissions than the caller. The token appears only in this response; the cluster stores a hash. If
                a non-administrator authenticates with a token to create it, the new token stops working when that token expires or is revoked.
                """
            )
            .WithBody("TokenRequest")
            .Returns(201, "Token")
            .ReturnsProblems(ProblemKind.TokenRefused);
        api.MapDelete("/tokens/{id}", RevokeAsync)
            .Needs(Right.OwnTokens)
            .Describe(
                "revokeToken",
                "Revokes a token and its sessions. Waits for every API node to confirm, and lists any that did not."
            )
            .Returns(200, "TokensRevoked")
            .ReturnsProblems(ProblemKind.TokenNotFound);
    }

    private static IResult ShowCaller(HttpContext http, CallerContext access)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var caller = access.RequirePermission(Right.See);
        var rights = Enum.GetValues<Right>()
            .Where(caller.HasRight)
            .Select(right => JsonNamingPolicy.KebabCaseLower.ConvertName($"{right}"));
        return JsonReply.Create(
            new CallerResponse(
                caller.Kind.ToString().ToLowerInvariant(),
                caller.Name,
                caller.Role.ToName(),
                GetLabels(caller),
                caller.ExpiresAt,
                caller.TokenId,
                access.RemoteAddress,
                [.. rights]
            )
        );
    }

    private static async Task<IResult> ListAsync(HttpContext http, TokenService service, TimeProvider clock)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var tokens = await service.ListAsync(http.RequestAborted);
        return JsonReply.CreateList(tokens.Select(token => ToResponse(token, clock)));
    }

    private static async Task<IResult> CreateAsync(HttpContext http, TokenService service, TimeProvider clock)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Error is { } badBody)
            return badBody;
        if (TokenRequest.Read(body.Root, out var problems) is not { } request)
            return ApiProblem.InvalidDocument(problems);
        var cancel = http.RequestAborted;
        var issued = await service.CreateAsync(request.Name, request.Role, request.Labels, request.Lasts, cancel);
        return JsonReply.Create(ToResponse(issued.Token, clock, issued.PlaintextToken), StatusCodes.Status201Created);
    }

    private static async Task<IResult> RevokeAsync(
        HttpContext http,
        string id,
        TokenService service,
        TimeProvider clock
    )
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;
        var answer = await service.RevokeAsync(id, http.RequestAborted);
        var revoked = answer.Tokens.Select(token => ToResponse(token, clock));
        return JsonReply.Create(new TokensRevokedResponse([.. revoked], answer.Unreached));
    }

    private static TokenResponse ToResponse(AccessToken token, TimeProvider clock, string? text = null)
    {
        var caller = token.Caller;
        var invalidState = token.RevokedAt is null ? "expired" : "revoked";
        var state = token.IsValidAt(clock.GetUtcNow()) ? "valid" : invalidState;
        return new(
            text,
            token.Id,
            TokenFactory.GetKindName(token.Use),
            caller.Name,
            caller.Role.ToName(),
            GetLabels(caller),
            caller.ExpiresAt,
            state,
            token.Maker,
            token.CreatedAt,
            token.LastUsedAt,
            token.RevokedAt
        );
    }

    private static Dictionary<string, string> GetLabels(Caller caller) =>
        caller.Labels.DistinctBy(label => label.Name).ToDictionary(label => label.Name, label => label.Value);
}
