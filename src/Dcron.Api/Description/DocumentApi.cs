using Dcron.Api.Http;

namespace Dcron.Api.Description;

/// <summary>The API described for programs, at <c>/openapi/v1.json</c>.</summary>
internal static class DocumentApi
{
    public const string Path = "/openapi/v1.json";

    public static void Map(IEndpointRouteBuilder app)
    {
        // Made when it is first asked for: by then every endpoint is mapped, and most nodes are never asked.
        var document = new Lazy<byte[]>(() => ApiDocument.Write(
            app.ServiceProvider.GetRequiredService<EndpointDataSource>().Endpoints, app.ServiceProvider.GetRequiredService<ApiSettings>().PublicUrl?.AbsolutePath.TrimEnd('/') ?? ""));
        app.MapGet(Path, () => Results.Bytes(document.Value, JsonAnswer.ContentType)).ExcludeFromDescription().Open();
    }
}
