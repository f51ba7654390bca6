using System.Text.Json;
using CsCheck;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Core.Yaml;

namespace Dcron.Cli.Tests;

public sealed class OutputFormsSpec
{
    private const string Jobs =
        """{"items":[{"name":"a","schedule":"* * * * *","labels":{},"next":["2026-11-24T07:01:00Z"]},{"name":"b","paused":null,"revision":3}],"next":null}""";

    [Fact]
    public async Task Lists_only_names_for_xargs()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, Jobs));

        Assert.Equal("a\nb\n", (await server.RunAsync("job", "list", "--output", "name")).Out);
    }

    [Fact]
    public async Task Lists_jobs_as_yaml()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, Jobs));

        var run = await server.RunAsync("job", "list", "-o", "yaml");

        Assert.Equal(
            """
            - name: a
              schedule: "* * * * *"
              labels: {}
              next:
                - "2026-11-24T07:01:00Z"
            - name: b
              paused: null
              revision: 3

            """,
            run.Out
        );
    }

    [Fact]
    public async Task Separates_several_responses_as_yaml_documents()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, """{"name":"x"}"""));

        Assert.Equal("name: x\n---\nname: x\n", (await server.RunAsync("job", "pause", "a", "b", "-o", "yaml")).Out);
    }

    [Theory]
    [InlineData("on")]
    [InlineData("012")]
    [InlineData("07:30")]
    [InlineData("a: b")]
    [InlineData("a #b")]
    [InlineData("line one\nline two\n")]
    [InlineData("line one\nline two")]
    [InlineData("\n")]
    [InlineData("  indented\nnot\n")]
    [InlineData("a\n\n")]
    [InlineData("a\t\u0000b\u0085\u2028\ud83d\ude00")]
    [InlineData("")]
    public void Special_strings_round_trip_through_yaml(string text) =>
        AssertRoundTrips(JsonOutput.BuildElement(json => json.WriteStringValue(text)));

    [Fact]
    public void Random_json_values_round_trip_through_yaml()
    {
        var text = Gen.OneOf(
            Gen.String[Gen.Char["ab 01:#-\n\t'\"*&!%@`{}[],?|>~."], 0, 12],
            OneOfTexts("yes", "null", "~", "1e5", "0x1F", "0o7", ".inf", "<<", "=", "---", "- a", "? a", "2026-01-01")
        );
        var value = Gen.Recursive<string>(
            (depth, inner) =>
                depth >= 3
                    ? text.Select(JsonString)
                    : Gen.OneOf(
                        text.Select(JsonString),
                        Gen.Long.Select(number => number.ToString()),
                        OneOfTexts("true", "false", "null", "1.5", "-2e9"),
                        inner.Array[0, 3].Select(items => $"[{string.Join(',', items)}]"),
                        inner
                            .Array[0, 3]
                            .Select(items =>
                                $"{{{string.Join(',', items.Select((item, i) => $"{JsonString("k" + i)}:{item}"))}}}"
                            )
                    )
        );
        value.Seeded().Sample(json => AssertRoundTrips(JsonElement.Parse(json)));
    }

    private static Gen<string> OneOfTexts(params string[] texts) => Gen.Int[0, texts.Length - 1].Select(i => texts[i]);

    private static string JsonString(string text) => JsonSerializer.Serialize(text);

    private static void AssertRoundTrips(JsonElement value)
    {
        var document = JsonElement.Parse($$"""{"value":{{value.GetRawText()}}}""");
        using var yaml = new StringWriter();
        YamlWriter.Write(yaml, document);
        var read = Assert.Single(JobFile.Parse(yaml.ToString(), "test.yaml")).Json;
        Assert.True(
            JsonElement.DeepEquals(document, read),
            $"{document.GetRawText()} was written as\n{yaml}\nand read as {read.GetRawText()}"
        );
    }
}
