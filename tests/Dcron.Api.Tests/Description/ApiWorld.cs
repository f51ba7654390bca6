using System.Collections.Immutable;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Api.Tests.Description;

/// <summary>The jobs, nodes and other resources that the OpenAPI examples refer to.</summary>
internal static class ApiWorld
{
    private static readonly ExecutionId Execution = ExecutionId.Parse("backup.20261124T070000Z");

    /// <summary>Resets the fake client to the initial example data.</summary>
    public static void Reset(FakeClient client)
    {
        client.Clear();
        client.Tokens.KeepOnly("dashboard");
        var backup = JobId.Parse("backup");
        var definition = new JobDefinition
        {
            Name = backup,
            Schedule = ScheduleParser.Parse("0 3 * * *", "Europe/Berlin", backup),
            Work = new ShellWork { Command = "backup.sh" },
        };
        var due = FakeClient.Now.AddDays(-1);
        client.SetJob(
            new JobView(
                definition,
                1,
                FakeClient.Now,
                FakeClient.Now,
                null,
                FakeClient.Now,
                [FakeClient.Now.AddDays(1)],
                [],
                [new LastOutcome(Execution, Outcome.Succeeded, "", FakeClient.Now)]
            )
            {
                Backfill = new Backfill("b1", due, FakeClient.Now, 1, FakeClient.Now, 1, [due]),
            }
        );
        client.Plan = new BackfillPlan(1, [due], ExecutedCount: 1, UnknownCount: 0, PendingCount: 0);
        client.Executions[Execution] = new ExecutionView(
            Execution,
            Trigger.Schedule,
            1,
            [
                new AttemptView(
                    new AttemptId(Execution, "a", 1),
                    AttemptState.Running,
                    FakeClient.Now,
                    FakeClient.Now,
                    null
                )
                {
                    Output = "hello",
                },
            ]
        );
        client.Entries = [new AccountingEntry(due, DueTimeOutcome.Succeeded, "", "a", Execution)];
        client.Calendars[CalendarId.Parse("holidays")] = new CalendarDefinition
        {
            Name = CalendarId.Parse("holidays"),
            Weekly = [DayOfWeek.Sunday],
        };
        client.Nodes = [Node("a", NodeStatus.Up), Node("b", NodeStatus.Up), Node("c", NodeStatus.Unreachable)];
        // All examples name the same node, and only an absent one can be retired.
        client.NodeRecords = [FakeClient.CreateAbsentNode("a")];
        foreach (var node in client.Nodes)
            client.Attempts[node.Name] = new NodeAttempts([], 0, 0, 0);
        client.Pauses.Add(new PauseRule(null, "the racks move", "ada", FakeClient.Now, null));
    }

    private static NodeView Node(string name, NodeStatus status) =>
        new(
            name,
            $"{name}:4053",
            [NodeRoles.Scheduler, NodeRoles.Executor],
            ImmutableSortedDictionary<string, string>.Empty,
            status,
            0,
            0,
            0,
            null
        );
}
