using Dcron.Application.Calendars;
using Dcron.Core.Yaml;

namespace Dcron.Api.Tests;

/// <summary>Fuzzes YAML and iCalendar parsing. Third-party libraries do the parsing, so Dcron must limit their resource
/// use and report their exceptions as errors.</summary>
public sealed class FileFormatFuzzSpec
{
    private static readonly string[] Yaml =
    [
        "name: a\nschedule: \"0 3 * * *\"\nwork: &w {kind: shell, command: 'it''s', arguments: [1, 0x1F, .5, ~]}\n"
            + "other: *w\n---\n- \"\\u00e9\\x41\\U0001F600\"\n",
        "%YAML 1.2\n---\n? key\n: !!str 5\ninputs:\n  - {name: v, default: 1.10, kind: &k number}\n  - kind: *k\n"
            + "text: |-\n  one\n   two\nmore: >\n  three # no\n",
    ];

    private static readonly string[] Calendars =
    [
        "BEGIN:VCALENDAR\nX-WR-TIMEZONE:Europe/Berlin\nBEGIN:VEVENT\nUID:1\nDTSTART;VALUE=DATE:20201126\nRRULE:FREQ=YEARLY;BYMONTH=11;BYDAY=4TH;COUNT=30\n"
            + "EXDATE:20271125\nEND:VEVENT\nBEGIN:VEVENT\nUID:2\nDTSTART:20261224T230000Z\nDURATION:P2D\nRDATE:20270101\nEND:VEVENT\nEND:VCALENDAR\n",
    ];

    public static TheoryData<string> Formats => ["YAML", "iCalendar"];

    [Theory, MemberData(nameof(Formats))]
    public Task Survives_fuzzing(string format) => CreateFuzzer(format).RunAsync(inputs: format == "YAML" ? 3000 : 500);

    [Theory(Explicit = true), MemberData(nameof(Formats))]
    public Task Survives_fuzzing_for_longer(string format) => CreateFuzzer(format).ExploreAsync(Formats.Count);

    private static Fuzzer CreateFuzzer(string format) =>
        format == "YAML" ? Fuzzer.ForText(Yaml, ParseYaml) : Fuzzer.ForText(Calendars, ParseCalendar);

    private static bool ParseYaml(string text)
    {
        try
        {
            return YamlDocuments.Parse(text, maxCopiedBytes: 2 << 20).Count > 0;
        }
        catch (UnreadableYamlException)
        {
            return false;
        }
    }

    private static bool ParseCalendar(string text) =>
        IcalDates.Read(text, new DateOnly(2026, 1, 1), new DateOnly(2029, 1, 1), out _) is not null;
}
