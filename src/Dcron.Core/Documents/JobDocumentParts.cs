using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using static Dcron.Core.Documents.ValueFormats;

namespace Dcron.Core.Documents;

/// <summary>The fields of the small objects nested in a job document, such as its target and its policies.</summary>
internal static class JobDocumentParts
{
    private static readonly TextRule OwnerRule = new(512, AllowsEmpty: true);
    private static readonly TextRule EmailRule = OwnerRule with { Example = "ops@example.org" };
    private static readonly TextRule FolderRule = new(4096, "/var/log/jobs");
    private static readonly TextRule CrontabWordRule = new(256);
    private static readonly ValueFormat<TimeSpan?> StartDelayFormat = Duration(OneSecond, 30 * OneDay, "5m");
    private static readonly ValueFormat<TimeSpan?> DampingFormat = Duration(TimeSpan.Zero, OneDay, "10m");
    private static readonly CrontabSource EmptyCrontabSource = new()
    {
        File = "",
        Line = 1,
        Nodes = [],
        IsLocal = true,
        Key = "",
        Digest = "",
    };

    public static readonly ValueFormat<int?> FailureCountFormat = Integer(1, 1000, 3);

    public static readonly ValueFormat<ImmutableSortedDictionary<string, string>> TagsFormat = Map(
        JobEdit.MaxTags,
        new TextRule(256, "eu", AllowsEmpty: true),
        """{"dc": "eu"}""",
        WhyInvalidTagName
    );

    public static readonly ValueFormat<Owner> OwnerFormat = new DocumentFields<Owner>(Owner.None)
        .Add("name", Text(OwnerRule), o => o.Name, (o, v) => o with { Name = v })
        .Add("email", Text(EmailRule), o => o.Email, (o, v) => o with { Email = v })
        .AsObject("""{"name": "Ops", "email": "ops@example.org"}""");

    public static readonly ValueFormat<Target> TargetFormat = new DocumentFields<Target>(Target.AnyOneNode)
        .Add("tags", TagsFormat, t => t.Tags, (t, v) => t with { Tags = v })
        .AddCustom("nodes", ReadNodeCount, WriteNodeCount)
        .Add("place", OneOf(JobDocumentWords.Placement), t => t.Place, (t, v) => t with { Place = v })
        .Add("wait", Duration(TimeSpan.Zero, 30 * OneDay, "10m"), t => t.Wait, (t, v) => t with { Wait = v })
        .Add("independent", Flag, t => t.Independent, (t, v) => t with { Independent = v })
        .AsObject("""{"tags": {"dc": "eu"}, "nodes": 1}""");

    public static readonly ValueFormat<MisfirePolicy> MisfireFormat = new DocumentFields<MisfirePolicy>(
        MisfirePolicy.Default
    )
        .Add("policy", OneOf(JobDocumentWords.CatchUp), m => m.Policy, (m, v) => m with { Policy = v })
        .Add("window", Duration(OneSecond, 366 * OneDay, "1h"), m => m.Window, (m, v) => m with { Window = v })
        .AsObject("""{"policy": "latest", "window": "1h"}""");

    public static readonly ValueFormat<RetryPolicy> RetryFormat = new DocumentFields<RetryPolicy>(RetryPolicy.None)
        .Add("attempts", Integer(1, 100, 3), r => r.Attempts, (r, v) => r with { Attempts = v })
        .Add("delay", Duration(TimeSpan.Zero, 30 * OneDay, "10s"), r => r.Delay, (r, v) => r with { Delay = v })
        .Add("backoff", Number(1, 1000, "2"), r => r.Backoff, (r, v) => r with { Backoff = v })
        .Add("maxDelay", Duration(TimeSpan.Zero, 30 * OneDay, "1h"), r => r.MaxDelay, (r, v) => r with { MaxDelay = v })
        .Add("jitter", Number(0, 1, "0.2"), r => r.Jitter, (r, v) => r with { Jitter = v })
        .Add("otherNode", Flag, r => r.OtherNode, (r, v) => r with { OtherNode = v })
        .AsObject("""{"attempts": 3, "delay": "10s"}""");

    public static readonly ValueFormat<HistoryPolicy> HistoryFormat = new DocumentFields<HistoryPolicy>(
        HistoryPolicy.Default
    )
        .Add("keep", Integer(1, 1_000_000, 1000), h => h.Keep, (h, v) => h with { Keep = v })
        .AddCustom("maxAge", ReadMaxAge, WriteMaxAge)
        .AsObject("""{"keep": 1000, "maxAge": "720h"}""");

    public static readonly ValueFormat<ImmutableArray<OutputCopy>?> OutputCopiesFormat = new DocumentFields<OutputCopy>(
        new OutputCopy(To: default)
    )
        .Add("to", OneOf(JobDocumentWords.OutputPlace), c => c.To, (c, v) => c with { To = v })
        .MarkRequired("file", $"is missing; expected one of {string.Join(", ", JobDocumentWords.OutputPlace.All)}")
        .Add("folder", Text(FolderRule), c => c.Folder, (c, v) => c with { Folder = v })
        .AddCheck(CheckFolder)
        .Add("inHistory", Flag, c => c.InHistory, (c, v) => c with { InHistory = v })
        .Add("bodyOnly", Flag, c => c.BodyOnly, (c, v) => c with { BodyOnly = v })
        .AsArray(10, """[{"to": "file", "folder": "/var/log/jobs"}]""");

    public static readonly ValueFormat<Expectations> SlaFormat = new DocumentFields<Expectations>(Expectations.None)
        .Add(
            "doneBy",
            FormattedAsString(ReadSlaDeadline, DayTime.Format),
            e => e.DoneBy,
            (e, v) => e with { DoneBy = v }
        )
        .Add("timezone", Text(ReadSlaTimeZone), e => e.TimeZone, (e, v) => e with { TimeZone = v })
        .Add("startsWithin", StartDelayFormat, e => e.StartsWithin, (e, v) => e with { StartsWithin = v })
        .Add("runsAtMost", RunLengthFormat("30m"), e => e.RunsAtMost, (e, v) => e with { RunsAtMost = v })
        .Add("runsAtLeast", RunLengthFormat("10s"), e => e.RunsAtLeast, (e, v) => e with { RunsAtLeast = v })
        .AsObject("""{"doneBy": "06:00", "runsAtMost": "usual"}""");

    public static readonly ValueFormat<AlertOptions> AlertsFormat = new DocumentFields<AlertOptions>(AlertOptions.None)
        .Add("afterFailures", FailureCountFormat, a => a.AfterFailures, (a, v) => a with { AfterFailures = v })
        .Add("keepFiringFor", DampingFormat, a => a.KeepFiringFor, (a, v) => a with { KeepFiringFor = v })
        .AsObject("""{"afterFailures": 3, "keepFiringFor": "10m"}""");

    /// <summary>Clients cannot set a job's crontab source. It still needs a document format, because the trash and
    /// earlier revisions are read from documents.</summary>
    public static readonly ValueFormat<CrontabSource> CrontabFormat = new DocumentFields<CrontabSource>(
        EmptyCrontabSource
    )
        .Add("file", Text(new TextRule(4096, "/etc/cron.d/backup")), c => c.File, (c, v) => c with { File = v })
        .AlwaysWrite()
        .Add("line", Integer(1, int.MaxValue, 3), c => c.Line, (c, v) => c with { Line = v })
        .AlwaysWrite()
        .Add("nodes", Strings(100_000, CrontabWordRule, """["web1"]"""), c => c.Nodes, (c, v) => c with { Nodes = v })
        .Add("once", Flag, c => !c.IsLocal, (c, v) => c with { IsLocal = !v })
        .Add("key", Text(CrontabWordRule), c => c.Key, (c, v) => c with { Key = v })
        .AlwaysWrite()
        .Add("digest", Text(CrontabWordRule), c => c.Digest, (c, v) => c with { Digest = v })
        .AlwaysWrite()
        .AsObject("""{"file": "/etc/cron.d/backup", "line": 3}""");

    private static Target ReadNodeCount(JsonObjectReader json, Target target)
    {
        if (json.HasKeyword("nodes", JobDocumentWords.AllNodesKeyword))
            return target with { Nodes = null };
        if (json.ReadRaw("nodes") is not { ValueKind: JsonValueKind.String })
            return target with { Nodes = json.ReadInteger("nodes", 1, 10_000, 1) ?? target.Nodes };
        json.AddProblem("nodes", "must be a whole number of at least 1, or 'all'", "1");
        return target;
    }

    private static void WriteNodeCount(Utf8JsonWriter writer, Target target)
    {
        if (target.Nodes is not { } count)
            writer.WriteString("nodes", JobDocumentWords.AllNodesKeyword);
        else if (count > 1)
            writer.WriteNumber("nodes", count);
    }

    private static HistoryPolicy ReadMaxAge(JsonObjectReader json, HistoryPolicy history)
    {
        if (json.HasKeyword("maxAge", JobDocumentWords.NoLimitKeyword))
            return history with { MaxAge = null };
        if (json.ReadDuration("maxAge", OneSecond, 36_500 * OneDay, "720h") is not { } age)
            return history;
        return history with { MaxAge = age, IsDefaultAgeExplicit = age == HistoryPolicy.Default.MaxAge };
    }

    private static void WriteMaxAge(Utf8JsonWriter writer, HistoryPolicy history)
    {
        if (history.HasDefaultAge)
            return;
        writer.WriteString(
            "maxAge",
            history.MaxAge is { } age ? DurationText.Format(age) : JobDocumentWords.NoLimitKeyword
        );
    }

    private static void CheckFolder(JsonObjectReader json, OutputCopy copy)
    {
        if (copy.To == OutputPlace.File && !json.HasMember("folder"))
            json.AddProblem("folder", "is required when copying output to files", FolderRule.Example);
        else if (copy.To != default && copy.To != OutputPlace.File && json.HasMember("folder"))
            json.AddProblem("folder", "applies only when copying output to files; omit it");
        else if (copy.Folder is not null && !OutputCopy.IsAbsolute(copy.Folder))
            json.AddProblem("folder", "must be an absolute path", FolderRule.Example);
    }

    private static TimeOnly? ReadSlaDeadline(JsonObjectReader expect, string name)
    {
        if (expect.ReadString(name, new TextRule(128, "06:00")) is not { } text)
            return null;
        if (DayTime.TryParse(text, out var time))
            return time;
        expect.AddProblem(name, "must be a time of day from 00:00 to 23:59", "06:00");
        return null;
    }

    private static string? ReadSlaTimeZone(JsonObjectReader expect, string name)
    {
        if (expect.ReadString(name, new TextRule(128, "Europe/Berlin")) is not { } zone)
            return null;
        List<Problem> problems = [];
        if (!expect.IsStored && ZoneClock.Resolve(zone, problems) is null)
            expect.AddProblem(name, problems[0].Message, problems[0].Example);
        else if (!expect.HasMember("doneBy"))
            expect.AddProblem(name, "applies only to doneBy, which is missing; set doneBy or omit timezone");
        return zone.Trim();
    }

    private static ValueFormat<RunLength> RunLengthFormat(string example)
    {
        return new(Read, (writer, length) => writer.WriteStringValue(length.ToString()));

        RunLength? Read(JsonObjectReader expect, string name)
        {
            if (expect.HasKeyword(name, RunLength.HistoryBasedKeyword))
                return RunLength.HistoryBased;
            return expect.ReadDuration(name, OneSecond, 30 * OneDay, example) is { } length
                ? new RunLength(length)
                : null;
        }
    }

    // The characters are restricted because tags are transmitted as name=value text.
    private static string? WhyInvalidTagName(string name) =>
        name.Length > 0 && name.All(c => char.IsLetterOrDigit(c) || c is '_' or '-' or '.' or '/')
            ? new TextRule(128).Validate(name)
            : "is not a valid tag name: expected letters, digits, '_', '-', '.' or '/'";
}
