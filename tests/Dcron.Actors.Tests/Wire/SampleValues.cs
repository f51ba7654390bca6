using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Connectors;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Updates;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Wire;

/// <summary>Values that the samples share. Never change one, because the golden files depend on them.</summary>
internal static class SampleValues
{
    public static readonly JobId BackupId = JobId.Parse("backup");
    public static readonly JobId CaféId = JobId.Parse("café_2");
    public static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    public static readonly DateTimeOffset BeforeNoon = Noon.AddMilliseconds(-14_321);
    public static readonly Incarnation NodeProcess = new(unchecked((long)0xfedc_ba98_7654_3210));
    public static readonly ExecutionId ScheduledRun = ExecutionId.Scheduled(BackupId, Noon);
    public static readonly ExecutionId ManualRun = new(BackupId, Noon.AddSeconds(3), "m4f1d09ab");
    public static readonly AttemptId FirstAttempt = new(ScheduledRun, "node-1", 1);
    public static readonly AttemptId SecondAttempt = new(ManualRun, "node-2", 2);
    public static readonly AttemptResult FailedResult = new(
        Outcome.Failed,
        -1,
        "exit code -1",
        Noon.AddMilliseconds(2),
        Noon.AddMilliseconds(1502)
    );
    public static readonly AttemptResult LostResult = new(Outcome.Lost, null, "node-1 left", null, Noon.AddMinutes(1));

    public static readonly JobDefinition PlainJob = new()
    {
        Name = BackupId,
        Schedule = ScheduleParser.Parse("0 12 * * *", null, BackupId),
        Work = new ShellWork { Command = "tar cz /etc" },
    };

    public static readonly JobDefinition FullJob = new()
    {
        Name = CaféId,
        Description = "Asks, and says \"ça va\"",
        Labels = ImmutableSortedDictionary<string, string>.Empty.Add("team", "ops").Add("tier", ""),
        Owner = new Owner("Ada", "ada@example.org"),
        Schedule = ScheduleParser.Parse("30 2 * * 1-5", "Europe/Berlin", CaféId),
        Work = new HttpWork
        {
            Method = "POST",
            Url = "https://example.org/hook?x=1",
            Headers = ImmutableSortedDictionary<string, string>.Empty.Add("Accept", "text/plain"),
            Body = "{}",
            ExpectedStatus = [200, 204],
            ExpectedBody = "^ok",
            Tls = new HttpTls(true, "/ca.pem", "/me.pem", "/me.key"),
        },
        Target = new Target(ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu"), null),
        Overlap = OverlapPolicy.Skip,
        Misfire = new MisfirePolicy(CatchUp.All, TimeSpan.FromHours(2)),
        Retry = new RetryPolicy(3, TimeSpan.FromSeconds(5), 1.5, TimeSpan.FromMinutes(10)),
        Timeout = TimeSpan.FromMinutes(5),
        KillGrace = TimeSpan.FromMilliseconds(2500),
        OnLost = OnLost.Rerun,
        StartsAt = Noon,
        ExpiresAt = Noon.AddYears(1),
        Ephemeral = true,
        History = new HistoryPolicy(7, null),
    };

    public static readonly JobDefinition ArgumentsJob = PlainJob with
    {
        Work = new ShellWork
        {
            Arguments = ["/usr/bin/env", ""],
            Shell = "/bin/bash",
            WorkingDirectory = "/tmp",
            Environment = ImmutableSortedDictionary<string, string>.Empty.Add("LANG", "C"),
            User = "nobody",
            Stdin = "a\nb\n",
        },
        Target = new Target(ImmutableSortedDictionary<string, string>.Empty, 3),
    };

    public static readonly PlannedAttempt FirstPlan = new("node-1", NodeProcess, 1, Noon);
    public static readonly AttemptRecord FailedRecord = new(
        FirstAttempt,
        Trigger.Schedule,
        4,
        FailedResult,
        "out\nerr\n",
        12,
        HistoryPolicy.Default
    );
    public static readonly AttemptRecord LostRecord = new(
        SecondAttempt,
        Trigger.Manual,
        4,
        LostResult,
        "",
        0,
        new HistoryPolicy(5, null)
    );
    public static readonly SkipRecord PausedSkip = new(
        BackupId,
        Noon,
        Noon.AddHours(5),
        "paused",
        "@hourly",
        null,
        Noon.AddHours(6)
    );
    public static readonly SkipRecord SkipInZone = PausedSkip with { TimeZone = "Asia/Tokyo" };
    public static readonly RecordedExecution RetriedExecution = new(
        ScheduledRun,
        [FailedRecord, FailedRecord with { Id = new AttemptId(ScheduledRun, "node-1", 2) }]
    );
    public static readonly LastOutcome LastSuccess = new(ManualRun, Outcome.Succeeded, "", Noon.AddSeconds(4));

    public static readonly RunOverrides Overrides = new(
        ImmutableSortedDictionary<string, string>.Empty.Add("LEVEL", "debug"),
        ["--full", ""]
    );

    public static readonly JobState NewJobState = new()
    {
        Definition = ArgumentsJob,
        Revision = 1,
        CreatedAt = BeforeNoon,
        UpdatedAt = BeforeNoon,
        Cursor = BeforeNoon,
    };

    public static readonly JobState BusyJobState = new()
    {
        Definition = PlainJob,
        Revision = 9,
        CreatedAt = BeforeNoon,
        UpdatedAt = BeforeNoon.AddHours(1),
        Pause = new Pause(BeforeNoon, "on holiday"),
        Deleted = true,
        Cursor = Noon,
        StartedThrough = Noon.AddSeconds(2),
        Open =
        [
            new OpenExecution(
                ScheduledRun,
                Trigger.CatchUp,
                8,
                [
                    new OpenAttempt(FirstAttempt, NodeProcess, Noon, AttemptPhase.Ended, FailedResult),
                    new OpenAttempt(
                        new AttemptId(ScheduledRun, "node-1", 2),
                        new Incarnation(7),
                        Noon.AddSeconds(10),
                        AttemptPhase.Armed,
                        null
                    ),
                ]
            ),
        ],
        Last = [LastSuccess],
    };

    public static readonly JobView ActiveView = new(
        PlainJob,
        2,
        BeforeNoon,
        BeforeNoon,
        null,
        Noon,
        [Noon, Noon.AddDays(1)],
        [
            new ExecutionView(
                ScheduledRun,
                Trigger.Schedule,
                4,
                [
                    new AttemptView(FirstAttempt, AttemptState.Armed, Noon, null, null),
                    new AttemptView(SecondAttempt, AttemptState.Ended, Noon, Noon, FailedResult),
                ]
            ),
        ],
        [LastSuccess]
    );

    public static readonly JobView PausedView = new(
        FullJob,
        3,
        BeforeNoon,
        BeforeNoon,
        new Pause(BeforeNoon, ""),
        Noon,
        [],
        [],
        []
    );

    public static readonly ExecutionView TimedOutExecution = new(
        ManualRun,
        Trigger.Manual,
        2,
        [
            new AttemptView(
                new AttemptId(ManualRun, "node-1", 1),
                AttemptState.Ended,
                Noon,
                Noon,
                new AttemptResult(Outcome.TimedOut, 137, "killed", Noon, Noon.AddSeconds(1))
            )
            {
                Output = "text",
                TruncatedOutputBytes = 3,
            },
            new AttemptView(new AttemptId(ManualRun, "node-2", 1), AttemptState.Armed, null, null, null),
        ]
    )
    {
        Outcome = Outcome.TimedOut,
        Reason = "took more than 5m",
    };

    public static readonly NodeView UpNode = new(
        "node-1",
        "127.0.0.1:4053",
        ["executor", "scheduler"],
        ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu"),
        NodeStatus.Up,
        1,
        2,
        3,
        TimeSpan.FromMilliseconds(-17)
    );

    public static readonly NodeView JoiningNode = new(
        "node-2",
        "127.0.0.1:4054",
        [],
        ImmutableSortedDictionary<string, string>.Empty,
        NodeStatus.Joining,
        null,
        null,
        null,
        null
    );

    public static readonly EarlierDefinition EarlierRevision = new(3, BeforeNoon, [.. "{}"u8]);
    public static readonly TrackRecord FailedTrackRecord = new(
        new Counters(0, 1, null, BeforeNoon),
        [new LastOutcome(ExecutionId.Scheduled(BackupId, Noon), Outcome.Failed, "full", BeforeNoon)],
        RecentOutcomes.FromOutcomes([Outcome.Failed])
    );
    public static readonly DeletedJob TrashedJob = new(
        BackupId,
        BeforeNoon,
        new Pause(BeforeNoon, "it deletes too much") { By = "ada" },
        [EarlierRevision]
    );
}
