using Dcron.Api.Http;
using Dcron.Api.SignIn;
using Dcron.Runners.Platform;
using Dcron.Ui.Access;
using Dcron.Ui.Changes;
using Dcron.Ui.Layout;
using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.StaticAssets;
using MudBlazor;
using MudBlazor.Services;

namespace Dcron.Ui;

/// <summary>Registers and maps the web UI. It depends on the same services as the API.</summary>
public static class DcronUi
{
    /// <param name="keys">The directory of the data protection keys, which keep open pages valid across a node restart.
    /// It is created with owner-only access.</param>
    public static IServiceCollection AddDcronUi(this IServiceCollection services, string keys)
    {
        services.AddDataProtection().SetApplicationName("dcron").PersistKeysToFileSystem(CreatePrivateDirectory(keys));
        // Raise the message size limit, because a pasted crontab or script arrives as a single SignalR message.
        services
            .AddRazorComponents()
            .AddInteractiveServerComponents()
            .AddHubOptions(hub => hub.MaximumReceiveMessageSize = 2 << 20);
        services.AddMudServices(mud =>
        {
            mud.SnackbarConfiguration.PositionClass = Defaults.Classes.Position.BottomRight;
            mud.SnackbarConfiguration.VisibleStateDuration = 6000;
            mud.SnackbarConfiguration.PreventDuplicates = false;
        });
        return services
            .AddSingleton<Ticker>()
            .AddSingleton<SharedViews>()
            .AddSingleton<SignInRoutes>()
            .AddScoped<ChangePrompt>()
            .AddScoped<CircuitCallerBinder>()
            .AddScoped<CircuitHandler>(page => page.GetRequiredService<CircuitCallerBinder>())
            .AddScoped<CircuitHandler, OrderedCircuitHandler>()
            .AddScoped(SharedViews.ForScope)
            .AddScoped(page => page.GetRequiredService<SharedViews.Views>().Cluster)
            .AddScoped(page => page.GetRequiredService<SharedViews.Views>().Summaries)
            .AddScoped(page => page.GetRequiredService<SharedViews.Views>().Timelines);
    }

    /// <summary>Prefixes all links with the public URL's path, whether or not the proxy strips it. Call before any
    /// middleware that writes a response.</summary>
    public static WebApplication UsePublicUrl(this WebApplication app, Uri? url)
    {
        if (url?.AbsolutePath.TrimEnd('/') is not { Length: > 0 } path)
            return app;
        app.UsePathBase(path);
        app.Use(
            (http, next) =>
            {
                http.Request.PathBase = path;
                return next(http);
            }
        );
        // Without this explicit call, routing would run before UsePathBase and see the path with its prefix.
        app.UseRouting();
        return app;
    }

    public static WebApplication MapDcronUi(this WebApplication app)
    {
        app.Use(CircuitCallerBinder.AttachCallerAsync);
        app.UseAntiforgery();
        app.Use(
            (http, next) =>
            {
                // Static assets have content hashes in their names, so browsers may cache them.
                if (http.GetEndpoint()?.Metadata.GetMetadata<StaticAssetDescriptor>() is not null)
                    http.Response.Headers.CacheControl = default;
                return next(http);
            }
        );
        app.MapStaticAssets().WithoutAuthentication().ExcludeFromDescription();
        // The Routes component checks any further rights that a page requires.
        app.MapRazorComponents<App>()
            // A circuit keeps the caller that opened it, and ends with that session.
            .AddInteractiveServerRenderMode(options =>
                options.ConfigureConnection = connection => connection.EnableAuthenticationRefresh = false
            )
            .Needs(Right.See)
            .ExcludeFromDescription()
            .Add(endpoint =>
            {
                if (endpoint.Metadata.OfType<ComponentTypeMetadata>().Any())
                    endpoint.Metadata.Add(new RedirectsToSignIn());
            });
        SignInRoutes.Map(app);
        return app;
    }

    private static DirectoryInfo CreatePrivateDirectory(string path)
    {
        PrivateFile.CreateFolder(path);
        return new DirectoryInfo(path);
    }
}
