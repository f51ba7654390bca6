using System.Text.RegularExpressions;
using Dcron.Api.Description;
using Dcron.Application.Events;
using Dcron.Contracts.Errors;
using Dcron.Node.Tests.Api;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.Node.Tests.Manual;

/// <summary>Holds docs/reference/http-api.md against what there is.</summary>
public sealed partial class HttpApiPageSpec : ApiSpec
{
    private static readonly string Text = Page.Of("docs/reference/http-api.md").Text;

    [Fact]
    public void Lists_every_kind_of_problem_with_its_status()
    {
        foreach (var kind in ProblemKind.All)
            Assert.Contains($"| `{kind.Name}` | {(kind == ProblemKind.BadRequest ? "4xx" : $"{kind.Status}")} | {kind.Meaning} |\n", Text);
        Assert.Equal(typeof(ProblemKind).GetFields().Count(field => field.FieldType == typeof(ProblemKind)), ProblemKind.All.Count);
    }

    /// <summary>In the words with which its description begins; the rest stands in the API's document.</summary>
    [Fact]
    public void Has_a_row_for_every_endpoint()
    {
        var endpoints = Host.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(endpoint => endpoint.Metadata.GetMetadata<IExcludeFromDescriptionMetadata>() is null).ToList();

        Assert.NotEmpty(endpoints);
        Assert.Equal(endpoints.Select(RowOf).Order(StringComparer.Ordinal), Row().Matches(Text).Select(row => row.Value).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Tells_of_every_type_of_event() => Assert.All(UpdateJson.Types, type => Assert.Matches($@"(?m)^\| (`[\w-]+`, )*`{type}`", Text));

    /// <summary>The API's document holds only what is described; "Add an endpoint" in docs/internals/contributing.md says how.</summary>
    [Fact]
    public void Has_beside_it_a_description_of_every_endpoint()
    {
        var undescribed = Host.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(endpoint => PathOf(endpoint).StartsWith("/api/", StringComparison.Ordinal) && endpoint.Metadata.GetMetadata<EndpointDescription>() is null)
            .Select(endpoint => endpoint.DisplayName);

        Assert.Empty(undescribed);
    }

    [Fact]
    public async Task Gives_documents_that_are_accepted()
    {
        var bodies = Put().Matches(Text);

        Assert.Equal(2, bodies.Count);
        foreach (Match body in bodies) Assert.Equal(201, (await Host.PutJobAsync(body.Groups["name"].Value, body.Groups["body"].Value)).Status);
    }

    private static string RowOf(RouteEndpoint endpoint)
    {
        var method = endpoint.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods[0];
        var description = endpoint.Metadata.GetRequiredMetadata<EndpointDescription>().Text.ReplaceLineEndings(" ");
        return $"| `{method} {PathOf(endpoint)}` | {description.Split(". ")[0].TrimEnd('.')}. |";
    }

    private static string PathOf(RouteEndpoint endpoint) => "/" + endpoint.RoutePattern.RawText!.TrimStart('/');

    [GeneratedRegex(@"^\| `[A-Z]+ /.*\|$", RegexOptions.Multiline, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Row();

    private const string PutPattern =
        @"-X PUT \S+/jobs/(?<name>\S+) [^']*('[^']*' [^']*)*'Content-Type: application/json'[^']*-d '(?<body>[^']*)'";

    [GeneratedRegex(PutPattern, RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Put();
}
