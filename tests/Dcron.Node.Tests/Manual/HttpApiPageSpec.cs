using System.Text.RegularExpressions;
using Dcron.Api.Description;
using Dcron.Application.Events;
using Dcron.Contracts.Errors;
using Dcron.Node.Tests.Manual.Generated;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.Node.Tests.Manual;

/// <summary>Checks docs/reference/http-api.md against the implementation.</summary>
public sealed partial class HttpApiPageSpec : ApiSpec
{
    private static readonly string Text = Page.Load("docs/reference/http-api.md").Text;

    [Fact]
    public void The_list_of_problem_kinds_is_complete() =>
        Assert.Equal(
            typeof(ProblemKind).GetFields().Count(field => field.FieldType == typeof(ProblemKind)),
            ProblemKind.All.Count
        );

    [Fact]
    public void Documents_every_event_type() =>
        Assert.All(UpdateJson.EventTypeNames, type => Assert.Matches($@"(?m)^\| (`[\w-]+`, )*`{type}`", Text));

    /// <summary>The OpenAPI document includes only endpoints with a description. See "Add an endpoint" in
    /// docs/internals/contributing.md.</summary>
    [Fact]
    public void Every_API_endpoint_has_a_description()
    {
        var undescribed = Host
            .Services.GetRequiredService<EndpointDataSource>()
            .Endpoints.OfType<RouteEndpoint>()
            .Where(endpoint => EndpointsPage.PathOf(endpoint).StartsWith("/api/", StringComparison.Ordinal))
            .Where(endpoint => endpoint.Metadata.GetMetadata<EndpointDescription>() is null)
            .Select(endpoint => endpoint.DisplayName);

        Assert.Empty(undescribed);
    }

    [Fact]
    public async Task The_API_accepts_the_example_job_documents()
    {
        var bodies = PutExample().Matches(Text);

        Assert.Equal(2, bodies.Count);
        foreach (Match body in bodies)
            Assert.Equal(201, (await Host.PutJobAsync(body.Groups["name"].Value, body.Groups["body"].Value)).Status);
    }

    private const string PutPattern =
        @"-X PUT \S+/jobs/(?<name>\S+) [^']*('[^']*' [^']*)*'Content-Type: application/json'[^']*-d '(?<body>[^']*)'";

    [GeneratedRegex(PutPattern, RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex PutExample();
}
