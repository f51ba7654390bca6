using System.Net.Security;
using Dcron.Api.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.Extensions.Options;

namespace Dcron.Api.SignIn;

/// <summary>Registers authentication by session, OpenID Connect, JWT and client certificate.</summary>
public static class DcronSignIn
{
    /// <param name="cluster">Distinguishes this cluster from others on the same host.</param>
    public static IServiceCollection AddDcronSignIn(
        this IServiceCollection services,
        SignInSettings settings,
        string cluster
    )
    {
        services.AddSingleton(settings).AddSingleton<NodeOrigin>();
        services.AddSingleton(s => ActivatorUtilities.CreateInstance<SessionCookie>(s, cluster));
        if (settings.Issuer is { } issuer)
            services.AddSingleton(s => ActivatorUtilities.CreateInstance<OidcProvider>(s, issuer));
        if (settings.UserOidc is { } people)
        {
            services
                .AddSingleton(people)
                .AddSingleton<OidcFlow>()
                .AddWebEncoders()
                .AddTransient<OpenIdConnectHandler, OidcHandler>();
            services.AddSingleton<IConfigureOptions<OpenIdConnectOptions>>(s => s.GetRequiredService<OidcFlow>());
            services.AddSingleton<IPostConfigureOptions<OpenIdConnectOptions>, OpenIdConnectPostConfigureOptions>();
        }

        // Explicit credentials take precedence over those that a browser sends automatically.
        if (settings.MachineJwt is { } machines)
            services.AddSingleton(machines).AddSingleton<IAuthenticator, JwtAuthenticator>();
        services.AddSingleton<IAuthenticator>(s => s.GetRequiredService<SessionCookie>());
        if (settings.ClientCertificates is not { } certificates)
            return services;
        services.Configure<SslServerAuthenticationOptions>(CertificateAuthenticator.RequestClientCertificate);
        return services.AddSingleton(certificates).AddSingleton<IAuthenticator, CertificateAuthenticator>();
    }
}
