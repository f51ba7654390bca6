using Dcron.Chaos.Failover;

namespace Dcron.Chaos.Tests.Failover;

public sealed class NodeLogSpec
{
    private static readonly DateTimeOffset Noon = LocalTime(24, 12, 0, 0);

    [Fact]
    public void Parses_time_and_text_and_skips_stack_trace_lines() =>
        Assert.Equal(
            [new LogLine(LocalTime(24, 11, 59, 58, 250), "a", "INF Term 3 began on node a.")],
            NodeLog.Parse(
                "a",
                ["11:59:58.250 INF Term 3 began on node a.", "   at Dcron.Node.Program.Main()", ""],
                Noon
            )
        );

    [Fact]
    public void Infers_the_date_of_each_log_line_across_midnight()
    {
        var lines = NodeLog
            .Parse("a", ["23:59:59.000 INF before midnight", "00:00:05.000 INF after it"], LocalTime(25, 0, 0, 1))
            .ToList();

        Assert.Equal([LocalTime(24, 23, 59, 59), LocalTime(25, 0, 0, 5)], lines.Select(l => l.At));
    }

    [Fact]
    public void Finds_the_first_higher_term_after_the_fault()
    {
        string[] lines =
        [
            "11:59:50.000 INF Term 7 began on node a.",
            "12:00:00.500 INF Term 6 began on node b.",
            "12:00:00.900 INF Term 7 began on node b.",
            "12:00:09.000 INF Term 8 began on node c.",
        ];

        Assert.Equal(
            TimeSpan.FromSeconds(0.9),
            NodeLog.GetTimeToNewTerm(NodeLog.Parse("b", lines, Noon), before: 6, Noon)
        );
        Assert.Null(NodeLog.GetTimeToNewTerm(NodeLog.Parse("b", lines, Noon), before: 8, Noon));
    }

    // Nodes write their logs in the machine's local time.
    private static DateTimeOffset LocalTime(int day, int hour, int minute, int second, int millisecond = 0)
    {
        var time = new DateTime(2026, 11, day, hour, minute, second, millisecond, DateTimeKind.Unspecified);
        return new DateTimeOffset(time, TimeZoneInfo.Local.GetUtcOffset(time));
    }
}
