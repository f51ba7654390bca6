using System.Text.Json;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Access;
using Dcron.Contracts.Errors;
using Dcron.Core.Access;
using Dcron.Core.Identity;
using Dcron.Core.Primitives;

namespace Dcron.Api.Native;

/// <summary>API tokens, and who the caller is.</summary>
internal static class TokensApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/whoami", ShowCaller).Needs(Right.See)
            .Describe("showCaller", "Who this node takes the caller for, and what they may do.")
            .Answers(200, "Caller");
        api.MapGet("/tokens", ListAsync).Needs(Right.OwnTokens)
            .Describe("listTokens", "The caller's tokens and sessions, for an administrator all, the oldest first. What has ended stays for a week.")
            .AnswersList("Token");
        api.MapPost("/tokens", CreateAsync).Needs(Right.OwnTokens)
            .Describe("createToken", """
                Makes an API token that may do no more than the caller. Only this answer has the token itself: the cluster keeps a hash.
                What another than an administrator makes with a token ends with that token.
                """)
            .Body("TokenRequest")
            .Answers(201, "Token")
            .Refuses(ProblemKind.TokenRefused);
        api.MapDelete("/tokens/{id}", RevokeAsync).Needs(Right.OwnTokens)
            .Describe("revokeToken", "Revokes a token, with its sessions. The answer comes when every api node has confirmed, or names those that have not.")
            .Answers(200, "TokensRevoked")
            .Refuses(ProblemKind.TokenNotFound);
    }

    private static IResult ShowCaller(HttpContext http, CallerContext access)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var caller = access.Demand(Right.See);
        var rights = Enum.GetValues<Right>().Where(caller.May).Select(right => JsonNamingPolicy.KebabCaseLower.ConvertName($"{right}"));
        return new JsonAnswer(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteString("kind"u8, caller.Kind.ToString().ToLowerInvariant());
            WriteStanding(json, caller);
            json.WriteString("tokenId"u8, caller.TokenId);
            json.WriteString("from"u8, access.From);
            ViewJsonJobs.WriteNames(json, "rights"u8, rights);
            json.WriteEndObject();
        });
    }

    private static async Task<IResult> ListAsync(HttpContext http, TokenService service, TimeProvider clock)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        return new JsonList<AccessToken>(await service.ListAsync(http.RequestAborted), next: null, (json, token) => Write(json, token, clock));
    }

    private static async Task<IResult> CreateAsync(HttpContext http, TokenService service, TimeProvider clock)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Refusal is { } badBody) return badBody;
        if (TokenRequest.Read(body.Root, out var problems) is not { } wish) return ApiProblem.InvalidDocument(problems);
        var issued = await service.CreateAsync(wish.Name, wish.Role, wish.Labels, wish.Lasts, http.RequestAborted);
        return new JsonAnswer(StatusCodes.Status201Created, json => Write(json, issued.Token, clock, issued.Text));
    }

    private static async Task<IResult> RevokeAsync(HttpContext http, string id, TokenService service, TimeProvider clock)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        if (await TextMembers.ReadAsync(http.Request) is { Refusal: { } badBody }) return badBody;
        var answer = await service.RevokeAsync(id, http.RequestAborted);
        return new JsonAnswer(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("revoked"u8);
            foreach (var token in answer.Tokens) Write(json, token, clock);
            json.WriteEndArray();
            ViewJsonJobs.WriteNames(json, "unreached"u8, answer.Unreached);
            json.WriteEndObject();
        });
    }

    private static void Write(Utf8JsonWriter json, AccessToken token, TimeProvider clock, string? text = null)
    {
        json.WriteStartObject();
        if (text is not null) json.WriteString("token"u8, text);
        json.WriteString("id"u8, token.Id);
        json.WriteString("kind"u8, TokenFactory.KindOf(token.Use));
        WriteStanding(json, token.Caller);
        json.WriteString("state"u8, token.CountsAt(clock.GetUtcNow()) ? "valid" : token.RevokedAt is null ? "expired" : "revoked");
        json.WriteString("createdBy"u8, token.Maker);
        json.WriteTime("createdAt"u8, token.CreatedAt);
        json.WriteTime("lastUsedAt"u8, token.LastUsedAt);
        json.WriteTime("revokedAt"u8, token.RevokedAt);
        json.WriteEndObject();
    }

    private static void WriteStanding(Utf8JsonWriter json, Caller caller)
    {
        json.WriteString("name"u8, caller.Name);
        json.WriteString("role"u8, caller.Role.Word());
        json.WriteStartObject("labels"u8);
        foreach (var label in caller.Labels) json.WriteString(label.Name, label.Value);
        json.WriteEndObject();
        json.WriteTime("expiresAt"u8, caller.ExpiresAt);
    }
}
