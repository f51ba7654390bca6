using Dcron.Actors.Trust;
using Dcron.Node.Configuration;

namespace Dcron.Node.Trust;

/// <summary>What a node with a certificate has beyond an open one.</summary>
internal static class TrustHosting
{
    public static IServiceCollection AddDcronTrust(this IServiceCollection services, NodeConfig config) => config.TrustFiles is not { } files
        ? services
        : services
            .AddSingleton(files)
            .AddSingleton(files.Trust)
            .AddSingleton<TrustClient>()
            .AddSingleton<ITrustClient>(provider => provider.GetRequiredService<TrustClient>())
            .AddHostedService<TrustAgent>();

    public static WebApplication UseJoinDesk(this WebApplication app, NodeConfig config)
    {
        if (config.TrustFiles is not TrustFolder { Signs: true } folder) return app;
        // The actors that it asks are not there yet.
        var desk = new Lazy<JoinDesk>(() => ActivatorUtilities.CreateInstance<JoinDesk>(app.Services, folder));
        app.Use((http, next) => desk.Value.AnswerAsync(http, next));
        return app;
    }
}
