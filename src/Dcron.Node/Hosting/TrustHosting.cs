using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Trust;

namespace Dcron.Node.Hosting;

/// <summary>Adds the services that only a node with a certificate needs.</summary>
internal static class TrustHosting
{
    public static IServiceCollection AddDcronTrust(this IServiceCollection services, NodeConfig config) =>
        config.TrustFiles is not { } files
            ? services
            : services
                .AddSingleton(files)
                .AddSingleton(files.Trust)
                .AddSingleton<TrustClient>()
                .AddSingleton<ITrustClient>(provider => provider.GetRequiredService<TrustClient>())
                .AddHostedService<TrustAgent>();

    public static WebApplication UseJoinEndpoints(this WebApplication app, NodeConfig config)
    {
        if (config.TrustFiles is not BuiltInCaTrustFiles { CanSign: true } folder)
            return app;
        // Lazy, because the actors that the service uses have not started yet.
        var service = new Lazy<JoinService>(() => ActivatorUtilities.CreateInstance<JoinService>(app.Services, folder));
        app.Use((http, next) => service.Value.HandleRequestAsync(http, next));
        return app;
    }
}
