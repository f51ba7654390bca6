namespace Dcron.Api.SignIn;

/// <summary>Explains why the role claim is absent, where the provider's tokens show the cause.</summary>
/// <param name="AccessToken">Unvalidated and meant for another audience. It is read only for the explanation, never to
/// assign a role.</param>
internal sealed record MissingClaimExplainer(string? AccessToken = null, bool UserInfoRequestFailed = false)
{
    /// <returns>A clause with the cause and the remedy, or null if the cause is unknown.</returns>
    public string? ExplainWhyMissing(ClaimSet claims, string claim)
    {
        if (claims.GetValues("_claim_names." + claim).Count > 0)
            return $"the provider sent a link in place of the claim '{claim}', as Entra ID does beyond 200 groups; "
                + "have it send only the groups assigned to the application, or use app roles";
        if (IsInAccessToken(claim))
            return $"the claim '{claim}' is only in the access token; have the provider add it to the ID token (in Keycloak, 'Add to ID token' in its mapper)";
        return UserInfoRequestFailed
            ? $"the ID token lacks the claim '{claim}', and the user info endpoint failed; have the provider add it to the ID token"
            : null;
    }

    private bool IsInAccessToken(string claim)
    {
        try
        {
            return AccessToken?.Split('.') is [_, var payload, _]
                && ClaimSet.FromJwtPayload(payload).GetValues(claim).Count > 0;
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            // The token is not a JWT, but an opaque token that happens to contain two dots.
            return false;
        }
    }
}
