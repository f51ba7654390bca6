using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dcron.Api.Description;
using Dcron.Cli.Commands;

namespace Dcron.Node.Tests.Manual;

/// <summary>Checks docs/reference/job.md against the OpenAPI schemas, which other tests check against the job
/// parser.</summary>
public sealed partial class JobDocumentPageSpec : ApiSpec
{
    private static readonly Page JobPage = Page.Load("docs/reference/job.md");

    [Theory]
    [InlineData("Fields", "JobDocument")]
    [InlineData("Commands", "ShellWork")]
    [InlineData("HTTP requests", "HttpWork")]
    [InlineData("Output destinations", "JobDocument.properties.copyOutput.items")]
    public void Documents_every_field_with_its_default(string heading, string schema)
    {
        var section = JobPage.Text.Split($"\n## {heading}\n")[1].Split("\n## ")[0];
        var documented = Row().Matches(section).ToList();
        var schemaFields = FieldsOf(
                schema.Split('.').Aggregate((JsonNode)ApiSchemas.SchemasByName, (node, name) => node[name]!),
                ""
            )
            .ToDictionary();

        Assert.Equal(
            schemaFields.Keys.Order(StringComparer.Ordinal),
            documented.SelectMany(NamesIn).Order(StringComparer.Ordinal)
        );
        foreach (var row in documented)
        foreach (var name in NamesIn(row))
            if (schemaFields[name]?.ToString() is { Length: > 0 } value)
                Assert.Equal((name, value), (name, row.Groups["default"].Value.Trim('`')));
    }

    [Fact]
    public async Task The_API_accepts_the_example_job_documents()
    {
        var documents = JobPage
            .Blocks.Where(block => block.Language == "yaml")
            .SelectMany(block => JobFile.Parse(block.Text, "page.yaml"))
            .ToList();

        Assert.NotEmpty(documents);
        foreach (var document in documents)
            Assert.Equal(
                201,
                (
                    await Host.PutJobAsync(document.Json.GetProperty("name").GetString()!, document.Json.GetRawText())
                ).Status
            );
    }

    /// <summary>Returns the fields with their defaults, nested ones as <c>retry.delay</c>. Fields specific to a kind of
    /// work are documented separately.</summary>
    private static IEnumerable<KeyValuePair<string, JsonNode?>> FieldsOf(JsonNode schema, string prefix) =>
        from property in schema["properties"]!.AsObject()
        where property.Key != "kind"
        from field in property.Value!["properties"] is null
            ? [new(prefix + property.Key, property.Value["default"])]
            : FieldsOf(property.Value, $"{prefix}{property.Key}.")
        select field;

    private static IEnumerable<string> NamesIn(Match row) =>
        row.Groups["names"].Value.Split(", ").Select(name => name.Trim('`'));

    private const string RowPattern = @"^\| (?<names>`[^|]+) \| (?<meaning>([^|\\]|\\.)+) \| ?(?<default>[^|]*?) ?\|$";

    [GeneratedRegex(
        RowPattern,
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Row();
}
