using Dcron.Node.Logging;
using Serilog.Events;
using Serilog.Parsing;

namespace Dcron.Node.Tests.Hosting;

public sealed class SystemdJournalFormatterSpec
{
    [Theory]
    [InlineData(LogEventLevel.Debug, "a", null, "<7>a\n")]
    [InlineData(LogEventLevel.Information, "a\r\n<0>b\0<0>c\n\n", null, "<6>a\n<6><0>b\n<6><0>c\n")]
    [InlineData(LogEventLevel.Warning, "a", null, "<4>a\n")]
    [InlineData(LogEventLevel.Error, "a", "b\nc", "<3>a\n<3>System.IO.IOException: b\n<3>c\n")]
    [InlineData(LogEventLevel.Fatal, "a", null, "<2>a\n")]
    public void Every_log_line_has_the_syslog_priority_of_its_log_event(
        LogEventLevel level,
        string text,
        string? fault,
        string expected
    )
    {
        var logged = new LogEvent(
            DateTimeOffset.UnixEpoch,
            level,
            fault is null ? null : new IOException(fault),
            new MessageTemplateParser().Parse("{Text}"),
            [new LogEventProperty("Text", new ScalarValue(text))]
        );
        using var output = new StringWriter();

        new SystemdJournalFormatter().Format(logged, output);

        Assert.Equal(expected, output.ToString());
    }
}
