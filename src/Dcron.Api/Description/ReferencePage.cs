using System.Security.Cryptography;
using Dcron.Api.Http;
using Scalar.AspNetCore;

namespace Dcron.Api.Description;

/// <summary>The API's document as a page for people, at <c>/docs</c>. All of it comes from this node: many have no way to the internet.</summary>
internal static class ReferencePage
{
    public static void Map(IEndpointRouteBuilder app) => app.MapScalarApiReference("/docs", Configure).ExcludeFromDescription().Open();

    private static void Configure(ScalarOptions page, HttpContext http)
    {
        page.Title = "Dcron HTTP API";
        page.OpenApiRoutePattern = DocumentApi.Path;
        page.DefaultFonts = false;
        page.Telemetry = false;
        page.HideClientButton = true;
        page.ShowDeveloperTools = DeveloperToolsVisibility.Never;
        page.Agent = new ScalarAgentOptions { Disabled = true };
        page.Mcp = new ScalarMcpOptions { Disabled = true };
        page.Nonce = RandomNumberGenerator.GetHexString(32);

        // The options keep the page from asking other hosts; this keeps the browser from it, whatever a later version would like to load.
        http.Response.Headers.ContentSecurityPolicy =
            $"default-src 'none'; script-src 'self' 'nonce-{page.Nonce}'; style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; font-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    }
}
