using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Core.Executions;
using Json.Schema;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;

namespace Dcron.Api.Tests.Description;

public sealed class ApiDocumentSpec : ApiSpec
{
    private ApiContract Contract => Host.Contract;

    [Fact]
    public async Task Is_a_valid_OpenAPI_3_1_document()
    {
        var answer = await Host.GetAsync("/openapi/v1.json");

        var read = OpenApiDocument.Parse(
            answer.Text,
            "json",
            new OpenApiReaderSettings { RuleSet = ValidationRuleSet.GetDefaultRuleSet() }
        );
        Assert.Equal("application/json", answer.ContentType);
        Assert.Empty(read.Diagnostic!.Errors.Concat(read.Diagnostic.Warnings).Select(e => e.ToString()));
        Assert.Equal(OpenApiSpecVersion.OpenApi3_1, read.Diagnostic.SpecificationVersion);
        Assert.Equal(Contract.Operations.Count, read.Document!.Paths.Sum(path => path.Value.Operations!.Count));
    }

    [Fact]
    public void Every_schema_is_a_valid_JSON_Schema()
    {
        foreach (var (name, schema) in Contract.Document["components"]!["schemas"]!.AsObject())
        {
            var result = MetaSchemas.Draft202012.Evaluate(
                ToJsonElement(schema!),
                new EvaluationOptions { OutputFormat = OutputFormat.List }
            );
            Assert.True(
                result.IsValid,
                $"{name}: {string.Join("; ", (result.Details ?? []).SelectMany(d => d.Errors ?? []))}"
            );
        }
    }

    [Fact]
    public void Has_no_unused_or_missing_schemas()
    {
        var used = Contract
            .Document.ToJsonString()
            .Split("#/components/schemas/")
            .Skip(1)
            .Select(rest => rest[..rest.IndexOf('"', StringComparison.Ordinal)])
            .Distinct()
            .Order(StringComparer.Ordinal);

        Assert.Equal(
            Contract.Document["components"]!["schemas"]!.AsObject().Select(s => s.Key).Order(StringComparer.Ordinal),
            used
        );
    }

    [Fact]
    public void Lists_every_state_of_an_attempt()
    {
        var listed = Contract.Document["components"]!["schemas"]!["Attempt"]!["properties"]!["state"]![
            "enum"
        ]!.AsArray();

        Assert.Equal(
            Enum.GetValues<AttemptState>().Select(state => state.ToWireName()),
            listed.Select(word => (string)word!)
        );
    }

    [Fact]
    public void Every_operation_has_a_unique_ID() =>
        Assert.Equal(
            Contract.Operations.Count,
            Contract.Operations.Select(o => o.Id).Distinct(StringComparer.OrdinalIgnoreCase).Count()
        );

    [Fact]
    public void Every_example_matches_its_schema()
    {
        foreach (var operation in Contract.Operations)
        {
            foreach (var (type, body) in operation.Bodies)
            foreach (var (name, example) in body!["examples"]!.AsObject())
                AssertMatchesSchema(operation.RequestSchemaName(type), example!["value"]!, $"{operation} {name}");

            foreach (var (status, response) in operation.Node["responses"]!.AsObject())
            foreach (var (type, content) in response!["content"]?.AsObject() ?? [])
                if (content!["example"] is { } example)
                    AssertMatchesSchema(
                        operation.ResponseSchemaName(int.Parse(status), type),
                        example,
                        $"{operation} {status}"
                    );
        }

        foreach (var (name, example) in Contract.Document["components"]!["examples"]!.AsObject())
            AssertMatchesSchema("Problem", example!["value"]!, name);
    }

    /// <summary>The test finds the accepted parameters by sending an unknown one, because the error response lists the
    /// valid ones.</summary>
    [Fact]
    public async Task Documents_exactly_the_query_parameters_that_each_endpoint_accepts()
    {
        const string unknownParameter = "zzzzzzzzzzzz";
        foreach (var operation in Contract.Operations.Where(o => o.Path.StartsWith("/api/", StringComparison.Ordinal)))
        {
            var answer = await Host.SendAsync(
                HttpMethod.Parse(operation.Method),
                ApiExample.GetExamplePath(operation) + $"?{unknownParameter}=1"
            );

            var documented = operation
                .Parameters.Where(p => (string?)p["in"] == "query")
                .Select(p => (string)p["name"]!)
                .Order(StringComparer.Ordinal);
            var message = answer.AssertField(unknownParameter, "invalid-query");
            var known = message.Split("valid parameters: ") is [_, var names] ? names.Split(", ") : [];
            Assert.True(
                known.Order(StringComparer.Ordinal).SequenceEqual(documented),
                $"{operation} is described with other parameters than it has: {message}"
            );
        }
    }

    private void AssertMatchesSchema(string schema, JsonNode value, string what)
    {
        if (Contract.Validate(schema, ToJsonElement(value)) is { } wrong)
            Assert.Fail($"The example of {what} is not as its schema says: {wrong}\n{value.ToJsonString()}");
    }

    private static JsonElement ToJsonElement(JsonNode node) => JsonDocument.Parse(node.ToJsonString()).RootElement;
}
