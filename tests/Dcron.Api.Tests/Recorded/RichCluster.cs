using System.Collections.Immutable;
using System.Text.Json;
using System.Threading.Channels;
using Dcron.Actors.Protocol;
using Dcron.Api.Tests.Description;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Work;

namespace Dcron.Api.Tests.Recorded;

/// <summary>Test data that covers optional members, fractional seconds, numbers beyond 32 bits, and text that JSON may
/// escape.</summary>
internal static class RichCluster
{
    private const string TextToEscape = "<a href=\"x\">it's & größer</a>\t😀";

    private static readonly DateTimeOffset Now = FakeClient.Now;
    private static readonly DateTimeOffset Due = Now.AddHours(-5);
    private static readonly DateTimeOffset FractionalTime = Due.AddTicks(1_204_567).ToOffset(TimeSpan.FromHours(2));
    private static readonly JobId Backup = JobId.Parse("backup"),
        Report = JobId.Parse("report");
    private static readonly ExecutionId Good = ExecutionId.Scheduled(Backup, Due.AddDays(-1)),
        Failed = ExecutionId.Scheduled(Backup, Due);
    private static readonly ExecutionId Manual = new(Backup, Now, "m1");
    private static readonly AttemptView Running = new(
        new AttemptId(Manual, "a", 1),
        AttemptState.Running,
        Now,
        Now.AddMilliseconds(4),
        null
    );

    public static void Fill(FakeClient client)
    {
        ApiWorld.Reset(client);
        client.Unreached = ["c"];
        AddExecutions(client);
        AddJobs(client);
        AddNodes(client);
    }

    private static void AddExecutions(FakeClient client)
    {
        client.Executions.Clear();
        client.Executions[Good] = CreateFinishedExecution(Good, 1, Outcome.Succeeded, 0, "copied\n");
        client.Executions[Failed] = CreateFinishedExecution(Failed, 2, Outcome.Failed, 3, $"error: {TextToEscape}\n");
        client.Executions[Manual] = new ExecutionView(Manual, Trigger.Manual, 2, [Running])
        {
            Request = new RunRequest(
                true,
                new RunOverrides(SingleEntryMap("LEVEL", "debug").Add("PASSWORD", "hidden"), ["--full"])
            )
            {
                By = "ada",
                InPlaceOf = "",
            },
        };
        client.Outputs[Running.Id] = Channel.CreateUnbounded<OutputPart>();
        client.Outputs[Running.Id].Writer.TryWrite(new OutputPart(2048, TextToEscape + "\n", 2100, 1024));
        client.Entries =
        [
            new AccountingEntry(Due, DueTimeOutcome.Failed, "exit code 3", "a", Failed)
            {
                ToStartAt = Due,
                StartedAt = FractionalTime,
                DecidedAt = Due.AddSeconds(-15),
                Candidates = new Candidates(["a"], 1, [new RejectedCandidate("b", "it is drained")], 1),
            },
        ];
        client.CreateWhyAnswer = job => new WhyAnswer(job, Now.AddDays(1), ["It is paused."], client.Entries)
        {
            RequestedInstant = FractionalTime,
            NothingDueReasons = ["It is not due."],
        };
        client.Queue = new QueueShown(
            [new LimitView("pool=db", 4, 4, 1)],
            [new QueuedView(1, Manual, -5, FractionalTime, "it waits for a slot")]
        );
        client.FillChart = chart =>
        {
            chart.Add(0, Outcome.Succeeded, 3, 12);
            chart.Add(0, Outcome.Failed, null, 1);
        };
    }

    private static void AddJobs(FakeClient client)
    {
        var created = Now.AddDays(-9);
        var backup = ParseJob(
            Backup,
            """
            {"schedule": "0 3 * * *", "timezone": "Europe/Berlin", "labels": {"team": "db"}, "jitter": "5m", "target": {"tags": {"dc": "moon"}},
             "work": {"kind": "shell", "command": "backup.sh > /tmp/größe && echo 'ok'"}}
            """
        );
        var first = EarlierDefinition.Create(
            1,
            FractionalTime,
            backup with
            {
                Work = new ShellWork { Command = TextToEscape },
            }
        );
        client.SetJob(
            new JobView(
                backup,
                2,
                created,
                FractionalTime,
                null,
                Now,
                [Now.AddHours(19)],
                [client.Executions[Manual]],
                [new LastOutcome(Failed, Outcome.Failed, TextToEscape, FractionalTime)]
            )
            {
                RecentOutcomes = RecentOutcomes.FromOutcomes([Outcome.Failed, Outcome.Succeeded]),
                NextExcludedDueTimes = [new ExcludedDue(Now.AddHours(1), "Sunday")],
                Backfill = new Backfill("b1", created, Due, 2, FractionalTime, 5, [])
                {
                    Succeeded = 2,
                    Failed = 1,
                    Cancelled = 2,
                    EndedAt = Now,
                },
            }
        );
        client.EarlierDefinitions[Backup] = [first];

        var pause = new Pause(FractionalTime, TextToEscape)
        {
            By = "ada",
            Until = Now.AddDays(1),
            Rule = "all",
        };
        var report = ParseJob(Report, """{"after": {"jobs": ["backup", "gone"]}, "work": {"kind": "noop"}}""");
        client.SetJob(
            new JobView(report, 5_000_000_000, created, created, pause, Now, [], [], [])
            {
                QuarantineReason = "its schedule cannot be read",
                WaitingJoins =
                [
                    new(Due, "", [new ParentEnd(Backup, Outcome.Failed)], [JobId.Parse("gone")]),
                    new(Now, "m1", [], [Backup]),
                ],
            }
        );
        var old = backup with { Name = JobId.Parse("old") };
        client.Deleted[old.Name] = new DeletedJob(
            old.Name,
            FractionalTime,
            pause,
            [EarlierDefinition.Create(3, FractionalTime, old)]
        );
    }

    private static void AddNodes(FakeClient client)
    {
        client.Nodes = client.Nodes.SetItem(
            0,
            new NodeView(
                "a",
                "a:4053",
                NodeRoles.All,
                SingleEntryMap("Dc", "eu"),
                NodeStatus.Up,
                1,
                2,
                3,
                TimeSpan.FromMilliseconds(-612.6)
            )
            {
                MaxRunning = 200,
                Version = "0.2.0",
                IsLinked = true,
                InheritsAllVariables = true,
                Drain = new Drain("a", "new disk", "ada", FractionalTime),
            }
        );
        client.Attempts["a"] = new NodeAttempts([Running], 1, 0, 0);
        client.Attempts.Remove("c");
        client.Stalls = [new Stall("a", StallCauses.SlotsFull, FractionalTime, "2 of 2 in use", [Backup])];
        ListedNode a = new(new Incarnation(1), "a", "a:4053"),
            b = new(new Incarnation(2), "b", "b:4053");
        client.MembershipTable = MemberList
            .CreateInitial(
                "c1",
                "dcron",
                new ListChange("1", ListChangeKind.Founded, "a", "the store is new", Due, [a, b])
            )
            .WithChange(new ListChange("2", ListChangeKind.TakenOut, "a", "it has crashed", FractionalTime, [b]));
    }

    private static ExecutionView CreateFinishedExecution(
        ExecutionId id,
        long revision,
        Outcome outcome,
        int exitCode,
        string output
    )
    {
        var result = new AttemptResult(outcome, exitCode, "", id.Due, id.Due.AddSeconds(1.5))
        {
            Usage = new(TimeSpan.FromMilliseconds(12.7), 5_000_000_000),
        };
        var attempt = new AttemptView(new AttemptId(id, "a", 1), AttemptState.Ended, id.Due, id.Due, result)
        {
            Output = output,
            TruncatedOutputBytes = exitCode,
        };
        return new ExecutionView(id, Trigger.Schedule, revision, [attempt])
        {
            Outcome = outcome,
            Reason = exitCode == 0 ? "" : $"exit code {exitCode}",
        };
    }

    private static JobDefinition ParseJob(JobId name, string json) =>
        JobDocument.TryRead(JsonElement.Parse(json), name, out var job, out var problems)
            ? job
            : throw new ArgumentException(Problem.Summarize(problems), nameof(json));

    private static ImmutableSortedDictionary<string, string> SingleEntryMap(string name, string value) =>
        ImmutableSortedDictionary<string, string>.Empty.Add(name, value);
}
