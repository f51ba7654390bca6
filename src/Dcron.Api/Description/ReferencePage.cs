using System.Security.Cryptography;
using Dcron.Api.Http;
using Scalar.AspNetCore;

namespace Dcron.Api.Description;

/// <summary>Serves the API reference at <c>/docs</c>, with all assets: many nodes have no internet access.</summary>
internal static class ReferencePage
{
    public static void Map(IEndpointRouteBuilder app) =>
        app.MapScalarApiReference("/docs", Configure).ExcludeFromDescription().WithoutAuthentication();

    private static void Configure(ScalarOptions page, HttpContext http)
    {
        page.Title = "Dcron HTTP API";
        page.OpenApiRoutePattern = DocumentApi.Path;
        page.DefaultFonts = false;
        page.Telemetry = false;
        page.HideClientButton = true;
        page.HideOpenInAiLinks = true;
        page.ShowDeveloperTools = DeveloperToolsVisibility.Never;
        page.Agent = new ScalarAgentOptions { Disabled = true };
        page.Mcp = new ScalarMcpOptions { Disabled = true };
        page.Nonce = RandomNumberGenerator.GetHexString(32);

        // The options stop the page from contacting other hosts. The policy enforces that, even if a later version of
        // the page tries.
        http.Response.Headers.ContentSecurityPolicy =
            $"default-src 'none'; script-src 'self' 'nonce-{page.Nonce}'; style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; font-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    }
}
