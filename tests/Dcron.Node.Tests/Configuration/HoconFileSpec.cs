using Dcron.Node.Hocon;

namespace Dcron.Node.Tests.Configuration;

public sealed class HoconFileSpec : IDisposable
{
    private readonly TestConfigLoader loading = new();

    public void Dispose() => loading.Dispose();

    [Fact]
    public void Includes_relative_to_the_including_file_and_lets_later_keys_win()
    {
        loading
            .Write("parts/port.conf", "include \"deeper.conf\"\ndcron.http.port = 7")
            .Write("parts/deeper.conf", "dcron { http.port = 6, cluster.alone = on }")
            .WithFile("main.conf", "include \"parts/port.conf\"\ndcron.log.level = error");

        var config = loading.Load();

        Assert.Equal(7, config.HttpEndpoint.Port);
        Assert.Equal("error", config.LogLevel);
    }

    [Fact]
    public void Resolves_an_include_of_a_shipped_file_from_any_directory() =>
        Assert.True(loading.WithFile("main.conf", "include \"single.conf\"").Load().IsStandalone);

    [Fact]
    public void Reports_a_missing_include_at_its_position_in_the_including_file()
    {
        var problem = Assert.Single(loading.WithFile("main.conf", "include \"gone.conf\"").Problems());

        Assert.Contains(
            "main.conf, line 1, column 1: the included file was not found",
            problem,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Rejects_Latin_1_text_and_reads_UTF_16()
    {
        var file = Path.Combine(loading.Set("dcron.cluster.alone=on").WithFile("main.conf", "").Folder, "main.conf");
        File.WriteAllBytes(file, System.Text.Encoding.Latin1.GetBytes("dcron.data-dir = \"/tmp/grün\"\n"));
        Assert.Contains("windows-1252", Assert.Single(loading.Problems()), StringComparison.Ordinal);

        File.WriteAllText(file, "dcron.data-dir = \"/tmp/grün\"\r\n", System.Text.Encoding.Unicode);
        Assert.Equal(Path.GetFullPath("/tmp/grün"), loading.Load().DataDir);
    }

    [Fact]
    public void Expands_a_tilde_to_the_home_directory() =>
        Assert.Equal(
            Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), "dcron"),
            loading.Set("dcron.cluster.alone=on").WithFile("main.conf", "dcron.data-dir = \"~/dcron\"").Load().DataDir
        );

    [Fact]
    public void Rejects_an_include_cycle() =>
        Assert.Contains(
            "includes itself",
            Assert.Single(loading.WithFile("main.conf", "include \"main.conf\"").Problems()),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(
        "\n\ndcron.node.name = ${?HOSTNAME}",
        "line 3, column 19: dcron.node.name: '${?...}' can only name the key itself"
    )]
    [InlineData("dcron { http {\n port = 1 }", "line 1, column 7: dcron: '{' is never closed")]
    [InlineData("dcron { } }\nakka.x = 1", "line 1, column 11: unmatched '}'")]
    [InlineData("a = [1, 2 }", "line 1, column 11: a: '}' does not match the '[' on line 1")]
    [InlineData("a = \"no end\nb = 1", "line 1, column 5: a: unterminated quoted string")]
    [InlineData("a = \"\"\"no end\n", "line 1, column 5: a: unterminated \"\"\" string")]
    [InlineData("a = \"C:\\data\"", "line 1, column 8: a: invalid escape sequence")]
    [InlineData("include single.conf", "line 1, column 1: include needs a file name in quotes")]
    [InlineData("a = [payroll*]", "line 1, column 13: a: the value has a character that needs double quotes")]
    [InlineData("a = [*]", "line 1, column 6: a: the value has a character that needs double quotes")]
    [InlineData("a = akka.tcp://x@y:1", "line 1, column 13: a: the value has a character that needs double quotes")]
    [InlineData("a = ", "line 1, column 1: a: has no value")]
    [InlineData("a =\nb = 1", "line 1, column 1: a: has no value")]
    [InlineData("a = ${nowhere}", "line 1, column 1: a: a substitution names a setting that has no value")]
    [InlineData("a = ${a} [1]", "line 1, column 1: a: a substitution names a setting that has no value")]
    [InlineData("a = ${b}\nb = ${a}", "line 1, column 1: a: its substitutions form a cycle")]
    [InlineData("a = [{ b = 1 }]", "line 1, column 6: a: is a list of sections")]
    public void Reports_a_syntax_error_with_its_position_and_key(string text, string problem) =>
        Assert.Contains(
            $"x.conf, {problem}",
            Assert.Throws<ConfigException>(() => HoconFile.ParseText(text, "x.conf")).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("a = [1], a = ${a} [2]", "[1, 2]")]
    [InlineData("a = [1], a = [0] ${a}, a += 2", "[0, 1, 2]")]
    [InlineData("a += 1", "[1]")]
    [InlineData("a = ${?a} [1]", "[1]")]
    [InlineData("a = /bin, a = ${a}\":/opt\"", "/bin:/opt")]
    [InlineData("a = ${b}, b = [1], b += 2", "[1, 2]")]
    [InlineData("b { c = [1] }, b { c = ${b.c} [2] }, a = ${b.c}", "[1, 2]")]
    public void A_self_reference_sees_the_earlier_value(string text, string value) =>
        Assert.Equal(value, HoconFile.ParseText(text, "x.conf").Single(setting => setting.Path == "a").FormatValue());

    [Fact]
    public void A_list_is_extended_across_the_defaults_includes_and_files()
    {
        const string key = "dcron.executor.inherit-environment";
        loading
            .Write("part.conf", $"{key} += A")
            .WithConfig("single.conf")
            .WithFile("one.conf", "include \"part.conf\"")
            .WithFile("two.conf", $"{key} = ${{{key}}} [HOME]");

        Assert.Equal(["*", "A", "HOME"], loading.Load().Hocon.GetStringList(key));
    }

    public static TheoryData<string, string, int, string> OversizedInputs =>
        new()
        {
            { "", "a {", 100_000, "a key may have at most" },
            { "", "a.", 100_000, "a key may have at most" },
            { "a = ", "[", 100_000, "a list of lists" },
            { "a = xx\n", "a = ${a}${a}\n", 100, "too many or too large" },
            { "a = [x]\n", "a = ${a} ${a}\n", 100, "too many or too large" },
            { "a.x = 1\n", "a { b = ${a}, c = ${a} }\n", 100, "too many or too large" },
            { "", "a += 1\n", 19_000, "too many or too large" },
            { "", "a = 1\n", 20_001, "at most 20000 settings" },
            { "", "include \"empty.conf\"\n", 2000, "at most 4 MiB" },
            { "", "# remark\n", 500_000, "at most 4 MiB" },
        };

    [Theory, MemberData(nameof(OversizedInputs))]
    public void Refuses_a_file_that_would_exhaust_time_memory_or_stack(
        string start,
        string repeated,
        int times,
        string problem
    )
    {
        loading
            .Write("empty.conf", "")
            .WithFile("main.conf", start + string.Concat(Enumerable.Repeat(repeated, times)));

        Assert.Contains(problem, Assert.Single(loading.Problems()), StringComparison.Ordinal);
    }

    // Releases up to 0.3.0 used Akka's parser, so existing files must keep their meaning.
    [Theory]
    [InlineData("a = x  y \t z # remark\nb : \"q\" r\"s\" // remark\nc = -1.5e3, d = true")]
    [InlineData("{ a { b = 1 }\n a.c = 2\n a = { d = 3 } }")]
    [InlineData("a = [\n 1\n \"x y\", z w,\n]\nb = [1] [2]\nc = []")]
    [InlineData("a = \"\\u00e4\\t\\\\\\\"\"\nb = \"\"\"two\nlines \"q\" \\n\"\"\"\nc = \"\"")]
    [InlineData("base { x = 1, y = 2 }\na = ${base}\nb = ${base.x}\" s\"\nc = ${d}\nd = late")]
    [InlineData("a = 1\na { b = 2 }\nc { d = 1 }\nc = 2\ne = /opt/a-b_c+d/ä.txt\nf\n{\n g = 10 s\n}")]
    [InlineData("\"a b\" { \"team=x\" = 1 }\nc = \" padded \"\nd = 50%\ne = it's;(x)")]
    public void Parses_the_same_values_as_the_Akka_parser(string text)
    {
        var expected = Akka.Configuration.ConfigurationFactory.ParseString(text);
        var actual = Akka.Configuration.ConfigurationFactory.ParseString(
            new Settings(HoconFile.ParseText(text, "x.conf")).ToHocon()
        );

        Assert.Equal(Flatten(expected.Root, ""), Flatten(actual.Root, ""));

        static IEnumerable<string> Flatten(Akka.Configuration.Hocon.HoconValue value, string path)
        {
            if (value.IsObject())
                return value
                    .GetObject()
                    .Items.OrderBy(item => item.Key)
                    .SelectMany(item => Flatten(item.Value, $"{path}/{item.Key}"));
            if (value.IsArray())
                return [$"{path}=[{string.Join('|', value.GetStringList())}]"];
            return [$"{path}={value.GetString()}"];
        }
    }

    [Theory]
    [InlineData("# += and ${?X} and { in a comment\na = 1")]
    [InlineData("a = 1 // } ]")]
    [InlineData("a = \"+= ${?X} { [ \\\" }\"")]
    [InlineData("a = \"\"\"{ \" [ +=\"\"\"")]
    [InlineData("include-all = 1")]
    [InlineData("b = 1\na = ${b}")]
    public void Accepts_text_that_resembles_HOCON_syntax_in_comments_strings_and_keys(string text) =>
        Assert.NotEmpty(HoconFile.ParseText(text, "x.conf"));

    [Theory]
    [InlineData("a { b { c = 1 }, d = 2 }", "a.b.c=1 a.d=2")]
    [InlineData("b { x = 1, y = 2 }, a = ${b} { y = 3 },", "a.x=1 a.y=3 b.x=1 b.y=2")]
    [InlineData("a { b = 1 } , c { d = 2 },", "a.b=1 c.d=2")]
    [InlineData("a = { b = 1 }, c = 2", "a.b=1 c=2")]
    [InlineData("a = 1, b = ${a}, c = \"{ }, x\"", "a=1 b=1 c={ }, x")]
    public void Accepts_a_comma_after_a_section(string text, string settings) =>
        Assert.Equal(settings, string.Join(' ', HoconFile.ParseText(text, "x.conf").Select(s => $"{s.Path}={s.Text}")));

    [Fact]
    public void Reads_lists_empty_lists_nulls_and_quoted_keys()
    {
        var settings = HoconFile
            .ParseText("a = [1, \"x y\"], b = [], c = null, \"d.e\".f = 1, g { }", "x.conf")
            .ToDictionary(s => s.Path);

        Assert.Equal(["1", "x y"], settings["a"].List!.Value);
        Assert.Empty(settings["b"].List!.Value);
        Assert.Null(settings["c"].Text);
        Assert.Equal("1", settings["\"d.e\".f"].Text);
        Assert.True(settings["g"].IsEmptySection);
    }
}
