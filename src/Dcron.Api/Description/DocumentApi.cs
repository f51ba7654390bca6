using Dcron.Api.Http;

namespace Dcron.Api.Description;

/// <summary>Serves the OpenAPI document at <c>/openapi/v1.json</c>.</summary>
internal static class DocumentApi
{
    public const string Path = "/openapi/v1.json";

    public static void Map(IEndpointRouteBuilder app)
    {
        // Built on first request: by then every endpoint is mapped, and most nodes never need it.
        var document = new Lazy<byte[]>(() =>
            ApiDocument.GenerateJson(
                app.ServiceProvider.GetRequiredService<EndpointDataSource>().Endpoints,
                app.ServiceProvider.GetRequiredService<ApiSettings>().PublicUrl?.AbsolutePath.TrimEnd('/') ?? ""
            )
        );
        app.MapGet(Path, () => Results.Bytes(document.Value, JsonReply.ContentType))
            .ExcludeFromDescription()
            .WithoutAuthentication();
    }
}
