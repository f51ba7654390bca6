using Dcron.Api.Description;
using Dcron.Contracts.Errors;
using Microsoft.AspNetCore.Routing;

namespace Dcron.Node.Tests.Manual.Generated;

/// <summary>Renders docs/reference/endpoints.md. The descriptions in the code are already Markdown.</summary>
internal static class EndpointsPage
{
    public static string Render(EndpointDataSource source) =>
        string.Join(
            '\n',
            (string[])
                [
                    "# API endpoints and errors",
                    "",
                    "[HTTP API](http-api.md) describes the conventions, and where to find parameters and schemas. This page is generated from the code.",
                    "",
                    "## Endpoints",
                    "",
                    .. Markdown.Table(
                        ["Request", "Description"],
                        [.. source.Endpoints.OfType<RouteEndpoint>().Where(IsPublic).Select(RenderRow)]
                    ),
                    "## Errors",
                    "",
                    .. Markdown.Table(
                        ["`urn:dcron:problem:`", "Status", "Meaning"],
                        [.. ProblemKind.All.Select(RenderRow)]
                    ),
                ]
        );

    public static string PathOf(RouteEndpoint endpoint) => "/" + endpoint.RoutePattern.RawText!.TrimStart('/');

    private static bool IsPublic(RouteEndpoint endpoint) =>
        endpoint.Metadata.GetMetadata<IExcludeFromDescriptionMetadata>() is null;

    private static string RenderRow(RouteEndpoint endpoint)
    {
        var method = endpoint.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods[0];
        var firstSentence = endpoint
            .Metadata.GetRequiredMetadata<EndpointDescription>()
            .Description.ReplaceLineEndings(" ")
            .Split(". ")[0]
            .TrimEnd('.');
        return Markdown.Row($"`{method} {PathOf(endpoint)}`", firstSentence + ".");
    }

    private static string RenderRow(ProblemKind kind) =>
        Markdown.Row($"`{kind.Name}`", kind == ProblemKind.BadRequest ? "4xx" : $"{kind.Status}", kind.Meaning);
}
