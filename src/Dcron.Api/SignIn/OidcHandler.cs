using System.IdentityModel.Tokens.Jwt;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Dcron.Api.SignIn;

/// <summary>Calls the user info endpoint only for a claim that the ID token lacks, and continues if the call fails. AD
/// FS, and Entra ID with an API scope, reject the access token there.</summary>
public sealed class OidcHandler(
    IOptionsMonitor<OpenIdConnectOptions> options,
    ILoggerFactory loggerFactory,
    HtmlEncoder htmlEncoder,
    UrlEncoder urlEncoder,
    OidcSettings settings
) : OpenIdConnectHandler(options, loggerFactory, htmlEncoder, urlEncoder)
{
    protected override async Task<HandleRequestResult> GetUserInformationAsync(
        OpenIdConnectMessage message,
        JwtSecurityToken jwt,
        ClaimsPrincipal principal,
        AuthenticationProperties properties
    )
    {
        var withIdToken = HandleRequestResult.Success(new AuthenticationTicket(principal, properties, Scheme.Name));
        var claims = Context.Features.Get<ClaimSet>()!;
        string[] needed = [settings.RoleClaim, settings.NameClaim];
        var missing = needed.Where(claim => claims.GetValues(claim).Count == 0).ToList();
        if (missing.Count == 0)
            return withIdToken;

        Context.Features.Set(new MissingClaimExplainer(message.AccessToken));
        try
        {
            return await base.GetUserInformationAsync(message, jwt, principal, properties);
        }
        catch (HttpRequestException e)
        {
            Logger.LogWarning(
                "The ID token of {Provider} lacks {Claims}, and its user info endpoint failed: {Reason}",
                settings.ProviderName,
                string.Join(" and ", missing),
                e.Message
            );
            Context.Features.Set(new MissingClaimExplainer(message.AccessToken, UserInfoRequestFailed: true));
            return withIdToken;
        }
    }
}
