using System.Collections.Immutable;
using Dcron.Application.Dkron;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;

namespace Dcron.Api.Tests.Dkron;

/// <summary>Parsing and formatting of Dkron's tags, durations, times and command lines.</summary>
public sealed class DkronTermsSpec
{
    [Theory]
    [InlineData("""a=x""", "a=x", null)]
    [InlineData("""a=x:2""", "a=x", 2)]
    [InlineData("""a=value1:2 b=value2:5""", "a=value1 b=value2", 2)]
    [InlineData("""a=x:y:3""", "a=x", null)]
    [InlineData("""dc=dc1:1""", "", 1)]
    [InlineData("""server=true:1 my_role=web""", "my_role=web", 1)]
    [InlineData("""dc=dc2:1""", "dc=dc2", 1)]
    [InlineData("""zone=z1""", "zone=z1", null)]
    [InlineData("", "", null)]
    public void Parses_tags_with_node_counts(string tags, string wanted, int? nodes)
    {
        Assert.Equal(new Target(ParseTags(wanted), nodes), DkronTags.ToTarget(ParseTags(tags), known: _ => false));
    }

    [Fact]
    public void Keeps_a_built_in_Dkron_tag_if_a_node_has_it()
    {
        Assert.Equal(
            new Target(ParseTags("dc=dc1"), 1),
            DkronTags.ToTarget(ParseTags("dc=dc1:1"), known: tag => tag == "dc")
        );
    }

    [Theory]
    [InlineData("a=x:y")]
    [InlineData("a=x:0")]
    [InlineData("a=x:-1")]
    public void Rejects_a_node_count_that_selects_no_node(string tags)
    {
        Assert.Contains(
            "never run",
            Assert.Throws<DkronRefusal>(() => DkronTags.ToTarget(ParseTags(tags), known: _ => false)).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("1h30m", 5400_000)]
    [InlineData("1.5h", 5400_000)]
    [InlineData("-2s", -2000)]
    [InlineData("300ms", 300)]
    [InlineData("2500us", 2.5)]
    [InlineData("0", 0)]
    public void Parses_Go_durations(string text, double milliseconds)
    {
        Assert.True(GoDuration.TryParse(text, out var duration));
        Assert.Equal(milliseconds, duration.TotalMilliseconds);
    }

    [Theory]
    [InlineData("")]
    [InlineData("5")]
    [InlineData("m")]
    [InlineData("1d")]
    [InlineData("1..5s")]
    [InlineData("9999999h9999999h9999999h")]
    [InlineData("99999999999999999999h")]
    public void Rejects_invalid_Go_durations(string text) => Assert.False(GoDuration.TryParse(text, out _));

    [Theory]
    [InlineData(90_000, "1m30s")]
    [InlineData(3600_000, "1h0m0s")]
    [InlineData(1500, "1.5s")]
    public void Formatted_durations_round_trip(int milliseconds, string text)
    {
        Assert.Equal(text, GoDuration.Format(TimeSpan.FromMilliseconds(milliseconds)));
        Assert.True(GoDuration.TryParse(text, out var read));
        Assert.Equal(milliseconds, read.TotalMilliseconds);
    }

    [Theory]
    [InlineData("2025-12-19T09:09:00Z", "2025-12-19T09:09:00Z")]
    [InlineData("2025-12-19T09:09:00+01:00", "2025-12-19T08:09:00Z")]
    [InlineData("2025-12-19T09:09", "2025-12-19T09:09:00Z")]
    [InlineData("2025-12-19T02:15:01.204811789Z", "2025-12-19T02:15:01.2048117Z")]
    public void Parses_Go_and_HTML_form_timestamps(string text, string written)
    {
        Assert.True(GoTime.TryParseLoosely(text, out var time));
        Assert.Equal(written, GoTime.Format(time!.Value));
    }

    [Theory]
    [InlineData("2027-02-01T24:00:00Z")]
    [InlineData("2027-02-01T24:00:00+01:00")]
    [InlineData("2027-02-01T24:00")]
    public void Refuses_the_hour_24_as_Go_does(string text) => Assert.False(GoTime.TryParseLoosely(text, out _));

    [Fact]
    public void Parses_the_Go_zero_time_as_null()
    {
        Assert.True(GoTime.TryParse(GoTime.ZeroTimeText, out var time));
        Assert.Null(time);
    }

    [Fact]
    public void Formats_a_timestamp_in_the_given_time_zone()
    {
        var time = new DateTimeOffset(2026, 7, 1, 10, 0, 0, TimeSpan.Zero);

        Assert.Equal("2026-07-01T12:00:00+02:00", GoTime.Format(time, TimeZones.Find("Europe/Berlin")!));
        Assert.Equal("2026-07-01T10:00:00Z", GoTime.Format(time, ZoneClock.Utc));
    }

    [Theory]
    [InlineData("""echo a  b""", "echo|a|b", null)]
    [InlineData("""sh -c 'a "b" c'""", """sh|-c|a "b" c""", null)]
    [InlineData("""echo "a \"b\" c" d\ e ''""", """echo|a "b" c|d e|""", null)]
    [InlineData("""echo $HOME *""", "echo|$HOME|*", null)]
    [InlineData("""echo a`date +%F "x"`b $(date; id) c""", """echo|a`date +%F "x"`b|$(date; id)|c""", null)]
    [InlineData("""a b | c""", "a|b", '|')]
    [InlineData("""a b 2>/dev/null""", "a|b", '>')]
    [InlineData("""a; b""", "a", ';')]
    public void Splits_a_command_as_Dkron_does(string line, string words, char? cutAt)
    {
        var split = ShellWords.Split(line, out var cut);

        Assert.Equal((words, cutAt), (string.Join('|', split), cut));
    }

    [Theory]
    [InlineData("echo 'a")]
    [InlineData("echo \\")]
    [InlineData("echo (date)")]
    [InlineData("echo \"\"(")]
    [InlineData("echo $(date")]
    [InlineData("echo `date")]
    public void Refuses_a_command_that_cannot_be_split(string line) =>
        Assert.Throws<FormatException>(() => ShellWords.Split(line, out _));

    [Fact]
    public void Joined_arguments_round_trip_through_splitting()
    {
        string[] words = ["a", "", "b c", "it's", "$x", "d\"e", "f|g"];

        Assert.Equal(words, ShellWords.Split(ShellWords.Join(words), out _));
    }

    private static ImmutableSortedDictionary<string, string> ParseTags(string pairs) =>
        pairs
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(p => p.Split('=', 2))
            .ToImmutableSortedDictionary(p => p[0], p => p[1], StringComparer.Ordinal);
}
