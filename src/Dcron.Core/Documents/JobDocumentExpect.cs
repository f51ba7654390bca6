using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes the <c>expect</c> member, which is the job's SLA.</summary>
internal static class JobDocumentExpect
{
    private static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(30);

    public static Expectations Read(JsonObjectReader document)
    {
        if (document.ReadObject("expect", """{"doneBy": "06:00", "runsAtMost": "usual"}""") is not { } expect)
            return Expectations.None;
        var read = new Expectations
        {
            DoneBy = ReadDoneBy(expect),
            TimeZone = ReadZone(expect),
            StartsWithin = expect.ReadDuration("startsWithin", MinDuration, MaxDuration, "5m"),
            RunsAtMost = ReadLength(expect, "runsAtMost", "30m"),
            RunsAtLeast = ReadLength(expect, "runsAtLeast", "10s"),
        };
        expect.ReportUnknownMembers();
        if (read.RunsAtLeast?.Fixed > read.RunsAtMost?.Fixed)
            expect.AddProblem("runsAtLeast", "must not be longer than runsAtMost; no run could meet both");
        return read;
    }

    public static void Write(Utf8JsonWriter writer, Expectations expect)
    {
        if (expect == Expectations.None)
            return;
        writer.WriteStartObject("expect");
        if (expect.DoneBy is { } time)
            writer.WriteString("doneBy", DayTime.Format(time));
        if (expect.TimeZone is { } zone)
            writer.WriteString("timezone", zone);
        if (expect.StartsWithin is { } within)
            writer.WriteString("startsWithin", DurationText.Format(within));
        if (expect.RunsAtMost is { } most)
            writer.WriteString("runsAtMost", most.ToString());
        if (expect.RunsAtLeast is { } least)
            writer.WriteString("runsAtLeast", least.ToString());
        writer.WriteEndObject();
    }

    private static TimeOnly? ReadDoneBy(JsonObjectReader expect)
    {
        if (expect.ReadString("doneBy", new TextRule(128, "06:00")) is not { } text)
            return null;
        if (DayTime.TryParse(text, out var time))
            return time;
        expect.AddProblem("doneBy", "must be a time of day from 00:00 to 23:59", "06:00");
        return null;
    }

    private static string? ReadZone(JsonObjectReader expect)
    {
        if (expect.ReadString("timezone", new TextRule(128, "Europe/Berlin")) is not { } zone)
            return null;
        List<Problem> unknown = [];
        if (ZoneClock.Resolve(zone, unknown) is null)
            expect.AddProblem("timezone", unknown[0].Message, unknown[0].Example);
        else if (!expect.Has("doneBy"))
            expect.AddProblem("timezone", "applies only to doneBy, which is missing; set doneBy or omit timezone");
        return zone.Trim();
    }

    private static RunLength? ReadLength(JsonObjectReader expect, string name, string example)
    {
        if (expect.HasKeyword(name, RunLength.UsualWord))
            return RunLength.Usual;

        return expect.ReadDuration(name, MinDuration, MaxDuration, example) is { } length
            ? new RunLength(length)
            : null;
    }
}
