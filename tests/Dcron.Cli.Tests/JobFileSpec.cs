using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Tests;

public sealed class JobFileSpec
{
    [Theory]
    [InlineData("v: on", "\"on\"")]
    [InlineData("v: yes", "\"yes\"")]
    [InlineData("v: No", "\"No\"")]
    [InlineData("v: true", "true")]
    [InlineData("v: \"true\"", "\"true\"")]
    [InlineData("v: 'null'", "\"null\"")]
    [InlineData("v: ~", "null")]
    [InlineData("v:", "null")]
    [InlineData("v: ''", "\"\"")]
    [InlineData("v: 5", "5")]
    [InlineData("v: +5", "5")]
    [InlineData("v: -0", "0")]
    [InlineData("v: 0777", "777")]
    [InlineData("v: 0o777", "511")]
    [InlineData("v: 0xff", "255")]
    [InlineData("v: 99999999999999999999", "99999999999999999999")]
    [InlineData("v: 1.50", "1.5")]
    [InlineData("v: .5", "0.5")]
    [InlineData("v: 5.", "5")]
    [InlineData("v: 1_000", "\"1_000\"")]
    [InlineData("v: 10m", "\"10m\"")]
    [InlineData("v: 1:30", "\"1:30\"")]
    [InlineData("v: 2027-01-01", "\"2027-01-01\"")]
    [InlineData("v: 2027-01-01T00:00:00Z", "\"2027-01-01T00:00:00Z\"")]
    [InlineData("v: !!str 5", "\"5\"")]
    [InlineData("v: 0 3 * * *", "\"0 3 * * *\"")]
    [InlineData("{v: [1, a]}", "[1,\"a\"]")]
    [InlineData("v: [1, a, {b: c}]", """[1,"a",{"b":"c"}]""")]
    [InlineData("v: |\n  one\n  two\n", "\"one\\ntwo\\n\"")]
    [InlineData("a: &x {b: 1}\nv: *x", """{"b":1}""")]
    [InlineData("v: &x y", "\"y\"")]
    public void Parses_values_according_to_YAML_1_2(string yaml, string json) =>
        Assert.Equal(json, Assert.Single(JobFile.Parse(yaml, "jobs.yaml")).Json.GetProperty("v").GetRawText());

    [Fact]
    public void Reads_a_key_that_looks_like_a_boolean_as_text() =>
        Assert.Equal("""{"on":1,"5":2}""", Assert.Single(JobFile.Parse("on: 1\n5: 2", "-")).Json.GetRawText());

    [Theory]
    [InlineData("name: a\n---\nname: b\n---\n", "jobs.yaml")]
    [InlineData("- name: a\n- name: b\n", "jobs.yml")]
    [InlineData("""{"name":"a"} {"name":"b"}""", "jobs.json")]
    [InlineData("{\"name\":\"a\"}\n{\"name\":\"b\"}\n", "standard input")]
    [InlineData("""[{"name":"a"},{"name":"b"}]""", "standard input")]
    [InlineData("""  [{"name":"a"}] {"name":"b"} null""", "standard input")]
    [InlineData("--- # both\n- name: a\n---\nname: b\n", "standard input")]
    public void Reads_several_documents(string text, string name)
    {
        var documents = JobFile.Parse(text, name);

        Assert.Equal(["a", "b"], documents.Select(d => d.Json.GetProperty("name").GetString()));
        Assert.Equal([$"{name}, document 1", $"{name}, document 2"], documents.Select(d => d.Location));
    }

    [Theory]
    [InlineData("a: b: c", "line 1, column")]
    [InlineData("ok: 1\nschedule: * * * * *", "must be quoted, as in schedule: \"* * * * *\"")]
    [InlineData("ok: 1\nschedule: @daily", "must be quoted, as in schedule: \"@daily\"")]
    [InlineData("a: 1\na: 2", "line 2")]
    [InlineData("a: .nan", "is not a valid JSON number")]
    [InlineData("a: -.inf", "is not a valid JSON number")]
    [InlineData("a: 1e999", "too large")]
    [InlineData("a: !!binary aGk=", "this tag")]
    [InlineData("a: !thing {}", "this tag")]
    [InlineData("? [a]\n: b", "a key must be a string")]
    [InlineData("a: *nothing", "line 1")]
    [InlineData("a: &x [*x]", "alias")]
    [InlineData("a: 1\nb: \"\\U8001F600\"", "invalid YAML after this point")]
    [InlineData("a: 1\nb: 2\0\nc: 3", "line 2, column 5")]
    public void Reports_the_position_or_cause_of_a_yaml_error(string yaml, string message) =>
        Assert.Contains(message, ParseError(yaml, "jobs.yaml"));

    [Theory]
    [InlineData("""{"name":"a",}""", "line 1, column")]
    [InlineData("{\"name\":\n\"a\"", "line 2")]
    [InlineData("""{"name":"a"} x""", "line 1")]
    [InlineData("// comment\n{}", "line 1")]
    public void Reports_the_position_of_a_json_error(string json, string message) =>
        Assert.Contains(message, ParseError(json, "jobs.json"));

    [Theory]
    [InlineData("")]
    [InlineData("# nothing\n")]
    [InlineData("---\n---\n")]
    [InlineData("[]")]
    public void Refuses_a_file_without_documents(string text) =>
        Assert.Contains("contains no job document", ParseError(text, "standard input"));

    [Fact]
    public void Refuses_nesting_that_would_exhaust_the_stack()
    {
        Assert.Contains("too deep", ParseError("a: " + new string('[', 100_000), "jobs.yaml"));
        Assert.Contains("is not valid JSON", ParseError(new string('[', 100_000), "jobs.json"));
    }

    [Fact]
    public void A_large_file_without_aliases_does_not_hit_the_alias_expansion_limit()
    {
        var jobs = string.Concat(
            Enumerable
                .Range(0, 40_000)
                .Select(i =>
                    $"- {{name: job-{i}, schedule: 0 3 * * *, labels: {{team: billing, site: a, kind: report}}, timezone: Europe/Berlin, work: {{kind: shell, command: echo {i}}}}}\n"
                )
        );

        Assert.Equal("job-39999", JobFile.Parse(jobs, "jobs.yaml")[^1].Json.GetProperty("name").GetString());
    }

    [Theory]
    [InlineData(
        "base: &b {retry: &r {attempts: 3}}\none: *b\ntwo: *r",
        """{"base":{"retry":{"attempts":3}},"one":{"retry":{"attempts":3}},"two":{"attempts":3}}"""
    )]
    [InlineData("a: &x 1\nb: *x\nc: &x 2\nd: *x", """{"a":1,"b":1,"c":2,"d":2}""")]
    public void Expands_aliases(string yaml, string json) =>
        Assert.Equal(json, Assert.Single(JobFile.Parse(yaml, "jobs.yaml")).Json.GetRawText());

    [Fact]
    public void Rejects_aliases_that_expand_beyond_the_size_limit()
    {
        var lines = Enumerable
            .Range(1, 20)
            .Select(i => $"a{i}: &a{i} [{string.Join(',', Enumerable.Repeat($"*a{i - 1}", 9))}]");

        Assert.Contains(
            "alias expansion exceeds the size limit",
            ParseError("a0: &a0 [x]\n" + string.Join('\n', lines), "jobs.yaml")
        );
    }

    [Fact]
    public void Keys_copied_by_aliases_count_towards_the_size_limit()
    {
        var lines = Enumerable
            .Range(1, 4)
            .Select(i => $"a{i}: &a{i} [{string.Join(',', Enumerable.Repeat($"*a{i - 1}", 9))}]");

        Assert.Contains(
            "alias expansion exceeds the size limit",
            ParseError($"a0: &a0\n  ? {new string('k', 20_000)}\n  : 1\n" + string.Join('\n', lines), "jobs.yaml")
        );
    }

    [Fact]
    public void Refuses_deep_nesting_under_an_anchor_before_reading_all_of_it() =>
        Assert.Contains("too deep", ParseError("a: &a " + new string('[', 100_000), "jobs.yaml"));

    [Theory]
    [InlineData("{default: 1.10}", "\"1.10\"")]
    [InlineData("{default: 01067}", "\"01067\"")]
    [InlineData("{default: 1234e56, kind: text}", "\"1234e56\"")]
    [InlineData("{default: 0x1F}", "\"0x1F\"")]
    [InlineData("{default: True}", "\"True\"")]
    [InlineData("{default: .inf}", "\".inf\"")]
    [InlineData("{choices: [kind, number], default: 1e3}", "\"1e3\"")]
    [InlineData("{default: *version}", "\"2.50\"")]
    [InlineData("*shared", "\"3.0\"")]
    [InlineData("{default: ~}", "null")]
    [InlineData("{default: 1.10, kind: number}", "\"1.10\"")]
    [InlineData("{default: 1e3, kind: number}", "1000")]
    [InlineData("{default: 0x10, kind: *kind}", "16")]
    [InlineData("{kind: boolean, default: True}", "true")]
    public void Preserves_the_literal_YAML_text_of_an_input_default_value(string input, string json)
    {
        var yaml = $"x: [&version 2.50, &kind number, &shared {{default: 3.0}}]\ninputs: [{input}]";

        Assert.Equal(
            json,
            Assert
                .Single(JobFile.Parse(yaml, "jobs.yaml"))
                .Json.GetProperty("inputs")[0]
                .GetProperty("default")
                .GetRawText()
        );
    }

    private static string ParseError(string text, string name)
    {
        var failure = Assert.Throws<Failure>(() => JobFile.Parse(text, name));
        Assert.Equal(ExitCode.UsageError, failure.ExitCode);
        return failure.Message;
    }
}
