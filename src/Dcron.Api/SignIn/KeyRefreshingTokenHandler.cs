using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Dcron.Api.SignIn;

/// <summary>Validates a token again with fresh keys if its signature does not match. Some providers sign with a new key
/// as soon as they publish it.</summary>
internal sealed class KeyRefreshingTokenHandler(OidcDiscovery discovery) : JsonWebTokenHandler
{
    public override async Task<TokenValidationResult> ValidateTokenAsync(
        string token,
        TokenValidationParameters validationParameters
    )
    {
        var result = await base.ValidateTokenAsync(token, validationParameters);
        if (result.Exception is not SecurityTokenInvalidSignatureException)
            return result;
        await discovery.RefreshAsync();
        return await base.ValidateTokenAsync(token, validationParameters);
    }
}
