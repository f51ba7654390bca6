using System.Net.Security;
using Dcron.Node.Access;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Options;

namespace Dcron.Node.SignIn;

/// <summary>The ways to say who one is besides an API token in a header: a browser's session, OpenID Connect, a JWT, a client certificate.</summary>
internal static class DcronSignIn
{
    private const int MaxFormBytes = 64 << 10;

    /// <param name="cluster">What tells this cluster from another one on the same host.</param>
    public static IServiceCollection AddDcronSignIn(this IServiceCollection services, SignInSettings settings, string cluster)
    {
        services.AddSingleton(settings).AddSingleton<OwnSite>().AddSingleton<SignInRoutes>();
        services.AddSingleton(s => ActivatorUtilities.CreateInstance<SessionCookie>(s, cluster));
        if (settings.Issuer is { } issuer) services.AddSingleton(s => ActivatorUtilities.CreateInstance<OidcProvider>(s, issuer));
        if (settings.People is { } people)
        {
            services.AddSingleton(people).AddSingleton<OidcFlow>().AddWebEncoders().AddTransient<OpenIdConnectHandler>();
            services.AddSingleton<IConfigureOptions<OpenIdConnectOptions>>(s => s.GetRequiredService<OidcFlow>());
            services.AddSingleton<IPostConfigureOptions<OpenIdConnectOptions>, OpenIdConnectPostConfigureOptions>();
        }

        // What is shown on purpose goes before what a browser shows by itself.
        if (settings.Machines is { } machines) services.AddSingleton(machines).AddSingleton<IAuthenticator, JwtAuthenticator>();
        services.AddSingleton<IAuthenticator>(s => s.GetRequiredService<SessionCookie>());
        if (settings.Certificates is not { } certificates) return services;
        services.Configure<SslServerAuthenticationOptions>(CertificateAuthenticator.AskFor);
        return services.AddSingleton(certificates).AddSingleton<IAuthenticator, CertificateAuthenticator>();
    }

    public static WebApplication MapDcronSignIn(this WebApplication app)
    {
        var open = app.MapGroup("").Open().ExcludeFromDescription().WithMetadata(new RequestSizeLimitAttribute(MaxFormBytes));
        open.MapGet(SignInRoutes.SignInPath, (SignInRoutes routes, HttpContext http, string? to, string? session) => routes.ShowAsync(http, to, session));
        if (!app.Services.GetRequiredService<AccessSettings>().Required) return app;
        open.MapPost(SignInRoutes.SignInPath, (SignInRoutes routes, HttpContext http, string? to) => routes.ByTokenAsync(http, to));
        open.MapPost(SignInRoutes.SignOutPath, (SignInRoutes routes, HttpContext http) => routes.SignOutAsync(http));
        if (app.Services.GetRequiredService<SignInSettings>().People is null) return app;
        open.MapGet(
            SignInRoutes.ProviderPath,
            (SignInRoutes routes, OidcFlow flow, HttpContext http, string? to, string? group) => routes.ToProviderAsync(http, flow, to, group));
        open.MapGet(OidcFlow.CallbackPath, (SignInRoutes routes, HttpContext http) => routes.FromProviderAsync(http));
        return app;
    }
}
