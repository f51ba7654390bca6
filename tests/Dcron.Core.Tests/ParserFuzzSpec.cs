using System.Text;
using System.Text.Json;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests;

/// <summary>Parsers either accept user input or reject it with a message, and accepted input is usable.</summary>
public sealed class ParserFuzzSpec
{
    private static readonly DateTimeOffset Now = new(2027, 3, 27, 12, 0, 0, TimeSpan.Zero);

    private static readonly string[] Schedules =
    [
        "0 3 * * *",
        "*/15 9-17 1,15 jan-jun mon-fri",
        "30 */5 2 L * ?",
        "0 0 * * 5#3",
        "0 0 15W * *",
        "0 0 * * 5L",
        "H/15 H * * *",
        "0 0 29 2 *",
        "@daily",
        "@every 1h30m",
        "@at 2027-06-01T07:00:00Z",
        "@manually",
        "@reboot",
        "0 3 1 * * | 0 3 * * 1",
        "@every 2w from 2027-01-08T06:00+01:00",
        "H(0-29)/10 H(0-7) 1 * 2",
        "0 12 * * ? *",
        "0 0 9 ? * 2-6/2",
        "0 0/5 9 ? * 6#3 2027-2029",
        "cron(0 18 ? * 6L *)",
        "rate(5 minutes)",
        "at(2027-01-08T06:00:00)",
        "OnCalendar=Mon..Fri 27-01,07~03 09..17/2:00:30 UTC",
        "CRON_TZ=Asia/Tokyo 0 3 1 * 1/2",
    ];

    private static readonly string[] Crontabs =
    [
        "SHELL=/bin/bash\nPATH=\"/usr/bin:/bin\"\nMAILTO=ops@example.org\n# A backup\n0 3 * * * backup.sh >> /var/log/backup 2>&1\n@reboot start.sh\n",
        "CRON_TZ=Europe/Berlin\n# dcron:name=report\n*/5 1-4,22 * jan,feb mon-fri mail -s \"50\\%\" ops%line one%line two\n",
        "HOME = '/srv'\r\n17 * * * * root cd / && run-parts --report /etc/cron.hourly\r\n@weekly www-data php cron.php\r\n",
    ];

    private static readonly string[] Documents =
    [
        """
            {"name":"a","description":"d","labels":{"team":"a"},"owner":{"name":"o","email":"o@example.org"},"schedule":"0 3 * * *","timezone":"Europe/Berlin",
            "work":{"kind":"shell","command":"true","environment":{"A":"${secret:b}"},"stdin":"x","memoryLimit":"512MiB","outputEncoding":"windows-1252"},
            "inputs":[{"name":"n","kind":"number","default":5},{"name":"c","choices":["eu","us"],"default":"eu"}],"jitter":"30s","calendars":["holidays"]}
            """,
        """
            {"name":"b","after":{"jobs":["a"]},"work":{"kind":"http","url":"https://example.org:8443/a?b=c","headers":{"Accept":"*/*"},"expectedStatus":[200],
            "expectedBody":"^(ok|[a-z]{2,5})+\\d$","tls":{"caFile":"/a.pem"}},"target":{"tags":{"dc":"eu"},"nodes":2,"wait":"10m"},"timeout":"1h30m"}
            """,
        """
            {"name":"c","schedule":"@every 90s","work":{"kind":"noop"},"retry":{"attempts":3,"delay":"10s","backoff":1.5,"jitter":0.2},"priority":-5,
            "misfire":{"policy":"all","window":"2d"},"startsAt":"2027-01-01T00:00:00Z","expiresAt":"2029-01-01T00:00:00+02:00","history":{"keep":5,"maxAge":"720h"}}
            """,
    ];

    public static TheoryData<string> Parsers => ["schedule", "crontab", "job document"];

    [Theory, MemberData(nameof(Parsers))]
    public Task Survives_fuzzing(string parser) => CreateFuzzer(parser).RunAsync(inputs: 3000);

    [Theory(Explicit = true), MemberData(nameof(Parsers))]
    public Task Survives_fuzzing_for_longer(string parser) => CreateFuzzer(parser).ExploreAsync(Parsers.Count);

    private static Fuzzer CreateFuzzer(string parser) =>
        parser switch
        {
            "schedule" => Fuzzer.ForText(Schedules, ParseSchedule),
            "crontab" => Fuzzer.ForText(Crontabs, ParseCrontab),
            _ => new Fuzzer([.. Documents.Select(Encoding.UTF8.GetBytes)], ParseDocument),
        };

    private static bool ParseSchedule(string text)
    {
        // An expression with a suggested translation counts as parsed, so that the fuzzer also covers other cron
        // dialects.
        if (!ScheduleParser.TryParse(text, "Europe/Berlin", JobId.Parse("a"), out var schedule, out var problems))
            return problems.Any(problem => problem.Message.Contains("; in Dcron, write", StringComparison.Ordinal));
        Assert.False(schedule.GetNextDueTime(Now) <= Now);
        Assert.NotEmpty(ScheduleDescriber.Describe(schedule));
        Assert.All(ScheduleWarnings.Collect(schedule), warning => Assert.NotEmpty(warning));
        return true;
    }

    private static bool ParseCrontab(string text)
    {
        var crontab = CrontabReader.Read(text, new CrontabOptions());
        var jobs = crontab.Jobs.Select(job => job.Definition).Take(20).ToList();
        if (crontab.Notes.IsEmpty)
            jobs.ForEach(AssertUsable);
        CrontabWriter.Write(jobs, system: true);
        return jobs.Count > 0;
    }

    private static bool ParseDocument(byte[] bytes)
    {
        if (TryParseJson(bytes) is not { } json || !JobDocument.TryRead(json, null, out var job, out _))
            return false;
        AssertUsable(job);
        return true;
    }

    // Revisions and the trash store a job as its document, so the document must parse again.
    private static void AssertUsable(JobDefinition job)
    {
        Assert.False(job.NextDue(Now) <= Now);
        Assert.True(JobDocument.TryRead(JsonElement.Parse(JobDocument.ToJson(job)), null, out _, out _));
    }

    private static JsonElement? TryParseJson(byte[] bytes)
    {
        try
        {
            return JsonElement.Parse(bytes);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
