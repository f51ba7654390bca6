using Dcron.Api.Http;
using Dcron.Api.SignIn;
using Dcron.Core.Identity;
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

/// <summary>The web UI: pages in <c>Pages</c>, what they share in <c>Parts</c>, what surrounds them in <c>Layout</c>. It needs what the API needs.</summary>
public static class DcronUi
{
    /// <param name="keys">Folder of the keys by which an open page is known again after a restart of the node. Created, for this user alone.</param>
    public static IServiceCollection AddDcronUi(this IServiceCollection services, string keys)
    {
        services.AddDataProtection().SetApplicationName("dcron").PersistKeysToFileSystem(PrivateFolder(keys));
        // A crontab or a script that is pasted comes as one message.
        services.AddRazorComponents().AddInteractiveServerComponents().AddHubOptions(hub => hub.MaximumReceiveMessageSize = 2 << 20);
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
            .AddScoped<CircuitCaller>()
            .AddScoped<CircuitHandler>(page => page.GetRequiredService<CircuitCaller>())
            .AddScoped<CircuitHandler, OrderedCircuit>()
            .AddScoped(SharedViews.Of)
            .AddScoped(page => page.GetRequiredService<SharedViews.Views>().Cluster)
            .AddScoped(page => page.GetRequiredService<SharedViews.Views>().Summaries)
            .AddScoped(page => page.GetRequiredService<SharedViews.Views>().Timelines);
    }

    /// <summary>Puts the path of the public address before every link, whether the proxy has kept it or taken it away. To be called before anything that answers.</summary>
    public static WebApplication UsePublicUrl(this WebApplication app, Uri? url)
    {
        if (url?.AbsolutePath.TrimEnd('/') is not { Length: > 0 } path) return app;
        app.UsePathBase(path);
        app.Use((http, next) =>
        {
            http.Request.PathBase = path;
            return next(http);
        });
        // Else routes are looked up before this, by the longer path.
        app.UseRouting();
        return app;
    }

    public static WebApplication MapDcronUi(this WebApplication app)
    {
        app.Use(CircuitCaller.CarryAsync);
        app.UseAntiforgery();
        app.Use((http, next) =>
        {
            // The names of the UI's files tell their content, so browsers may keep them.
            if (http.GetEndpoint()?.Metadata.GetMetadata<StaticAssetDescriptor>() is not null) http.Response.Headers.CacheControl = default;
            return next(http);
        });
        app.MapStaticAssets().Open().ExcludeFromDescription();
        // What a page needs beyond this, Routes asks for.
        app.MapRazorComponents<App>().AddInteractiveServerRenderMode().Needs(Right.See).ExcludeFromDescription().Add(endpoint =>
        {
            if (endpoint.Metadata.OfType<ComponentTypeMetadata>().Any()) endpoint.Metadata.Add(new LeadsToSignIn());
        });
        SignInRoutes.Map(app);
        return app;
    }

    private static DirectoryInfo PrivateFolder(string path)
    {
        PrivateFile.CreateFolder(path);
        return new DirectoryInfo(path);
    }
}
