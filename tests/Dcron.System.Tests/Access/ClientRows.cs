using System.Runtime.CompilerServices;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using static Dcron.SystemTests.Access.AllowedCallers;

namespace Dcron.SystemTests.Access;

/// <param name="Call">Calls the client for a run of a job. Returns whether the call read or changed that job, or null
/// if it concerns no job.</param>
/// <param name="Text">The call's source text, used to check that every method is covered.</param>
internal sealed record ClientRow(AllowedCallers Who, Func<IDcronClient, ExecutionId, Task<bool?>> Call, string Text);

/// <summary>Every client method and its allowed callers. The client is a UI page's only access to the
/// cluster.</summary>
internal static class ClientRows
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly JobLabel Web = new("team", "web");

    public static readonly ClientRow[] All =
    [
        Row(Viewers, (c, run) => c.FindJobAsync(run.Job, None), (job, _) => job is not null),
        Row(Viewers, (c, run) => c.ListEarlierDefinitionsAsync(run.Job, None), (earlier, _) => earlier is not null),
        Row(
            Viewers,
            (c, _) => c.ListJobsAsync(null, 1000, None),
            (page, run) => page.Items.Any(job => job.Definition.Name == run.Job)
        ),
        Row(Viewers, (c, run) => c.FindDeletedJobAsync(GetDeletedJobId(run.Job), None), (job, _) => job is not null),
        Row(
            Viewers,
            (c, _) => c.ListDeletedJobsAsync(null, 1000, None),
            (page, run) => page.Items.Any(job => job.Name == GetDeletedJobId(run.Job))
        ),
        Row(Viewers, (c, run) => c.ListExecutionsAsync(run.Job, null, 10, None), (page, _) => !page.Items.IsEmpty),
        Row(
            Viewers,
            (c, _) => c.SearchExecutionsAsync(ExecutionQuery.All, null, 1000, None),
            (page, run) => page.Items.Any(one => one.Id == run)
        ),
        Row(Viewers, (c, run) => c.FindExecutionAsync(run, None), (found, _) => found is not null),
        Row(
            Viewers,
            (c, run) => c.GetHistoryChartAsync(run.Due, run.Due + Hour, Hour, run.Job, None),
            (chart, _) => chart.Steps[0].TotalCount > 0
        ),
        Row(Viewers, (c, run) => AnyAsync(c.ReadOutputAsync(new AttemptId(run, "a", 1), 0, None)), (any, _) => any),
        Row(Viewers, (c, run) => AnyAsync(c.FollowOutputAsync(new AttemptId(run, "a", 1), 0, None)), (any, _) => any),
        Row(
            Viewers,
            (c, run) => c.ListDueTimeOutcomesAsync(run.Job, run.Due - Hour, run.Due, None),
            (entries, _) => entries is not null
        ),
        Row(
            Viewers,
            (c, run) => c.SummarizeExecutionsAsync(run.Due - Hour, run.Due, None),
            (jobs, run) => jobs!.Value.Any(one => one.Job == run.Job)
        ),
        Row(
            Viewers,
            (c, run) => c.ExplainRunsAsync(run.Job, new WhyQuestion(null, null, null), None),
            (why, _) => why is not null
        ),
        Row(
            Viewers,
            (c, run) => c.PlanBackfillAsync(run.Job, run.Due - Hour, run.Due, None),
            (plan, _) => plan is not null
        ),
        Row(Viewers, c => c.ListPausesAsync(None)),
        Row(Viewers, c => c.GetQueueAsync(10, None)),
        Row(Viewers, c => c.FindCalendarAsync(CalendarId.Parse("none"), None)),
        Row(Viewers, c => c.ListCalendarsAsync(None)),
        Row(Viewers, c => c.GetClusterStatusAsync(None)),
        Row(Viewers, c => c.CheckHistoryHealthAsync(None)),
        Row(Viewers, c => c.ListNodesAsync(None)),
        Row(Viewers, c => c.ListMembersAndNodeAsync("n1", None)),
        Row(Viewers, c => Task.Run(() => c.CanRunOnNamedNodes())),
        Row(Viewers, c => c.GetMembershipViewsAsync(None)),
        Row(Viewers, c => c.GetNodeAttemptsAsync("a", None)),
        Row(Operators, (c, run) => c.SendAsync(new JobCommand.Pause(run.Job, ""), None), IsFound),
        Row(Operators, (c, run) => c.SendAsync(new JobCommand.Resume(run.Job), None), IsFound),
        Row(Operators, (c, run) => c.SendAsync(new JobCommand.Run(run.Job, "m1"), None), IsFound),
        Row(
            Operators,
            (c, run) =>
                c.SendAsync(new JobCommand.Backfill(run.Job, "b1", Revision: 0, run.Due, run.Due, [run.Due], 1), None),
            IsFound
        ),
        Row(Operators, (c, run) => c.SendAsync(new JobCommand.CancelBackfill(run.Job), None), IsFound),
        Row(
            Operators,
            (c, run) =>
                c.SendAsync(
                    new JobCommand.MarkSucceeded(run with { Due = run.Due.AddYears(1) }, "s1", "repaired"),
                    None
                ),
            IsFound
        ),
        Row(Operators, c => c.SendAsync(new JobCommand.Kill(ExecutionId.Parse("none.20261124T070000Z"), ""), None)),
        Row(Operators, c => c.PauseJobsAsync(new SetPause(Web, "", "", null), None)),
        Row(Operators, c => c.RemovePauseAsync(PauseRule.GetId(Web), None)),
        Row(OperatorsOfAll, c => c.RemovePauseAsync(PauseRule.GetId(new JobLabel("team", "db")), None)),
        Row(Editors, (c, run) => c.SendAsync(new JobCommand.ResetCounters(run.Job), None), IsFound),
        Row(Editors, (c, run) => c.DeleteOutputAsync(run.Job, run, None), (deleted, _) => deleted is not null),
        Row(Editors, (c, run) => c.DeleteHistoryAsync(run.Job, None), (deleted, _) => deleted),
        Row(
            Editors,
            (c, run) => c.SendAsync(new JobCommand.Put(CreateWebTeamJob(run.Job)), None),
            (reply, _) => reply is JobReply.Accepted
        ),
        Row(
            Editors,
            (c, run) => c.SendAsync(new JobCommand.Put(CreateWebTeamJob(GetDeletedJobId(run.Job))), None),
            (reply, _) => reply is JobReply.Accepted
        ),
        Row(Administrators, (c, run) => c.SendAsync(new JobCommand.ResetClock(run.Job), None), IsFound),
        Row(Editors, (c, run) => c.SendAsync(new JobCommand.Delete(run.Job), None), IsFound),
        Row(EditorsOfAll, c => c.PauseJobsAsync(new SetPause(null, "", "", null), None)),
        Row(EditorsOfAll, c => c.RemovePauseAsync(PauseRule.AllJobsRuleId, None)),
        Row(EditorsOfAll, c => c.SendAsync(new CalendarCommand.Delete(CalendarId.Parse("none")), None)),
        Row(Administrators, c => c.DrainNodeAsync(new DrainNode("none", "", ""), None)),
        Row(Administrators, c => c.UndrainNodeAsync("none", None)),
        Row(Administrators, c => c.AcceptStoreAsync(None)),
        Row(Administrators, c => c.RequestNodeLeaveAsync("none", rejoin: false, "", None)),
        Row(Administrators, c => c.DownNodesAsync([], "", None)),
        Row(Administrators, c => c.RetireNodeAsync("none", "", None)),
    ];

    /// <summary>The ID of a deleted job of the same team.</summary>
    public static JobId GetDeletedJobId(JobId job) => JobId.Parse($"{job}-old");

    private static bool IsFound(JobReply reply, ExecutionId run) => reply != new JobReply.NotFound(run.Job);

    private static async Task<bool> AnyAsync(IAsyncEnumerable<OutputPart> output)
    {
        await using var parts = output.GetAsyncEnumerator();
        return await parts.MoveNextAsync();
    }

    private static JobDefinition CreateWebTeamJob(JobId job)
    {
        var plain = new JobDefinition
        {
            Name = job,
            Schedule = ScheduleParser.Parse(ManualSchedule.Keyword, null, job),
            Work = new NoopWork(),
        };
        return plain with { Labels = plain.Labels.Add(Web.Name, Web.Value) };
    }

    private static ClientRow Row<T>(
        AllowedCallers who,
        Func<IDcronClient, ExecutionId, Task<T>> call,
        Func<T, ExecutionId, bool> reached,
        [CallerArgumentExpression(nameof(call))] string text = ""
    )
    {
        return new ClientRow(who, async (client, run) => reached(await call(client, run), run), text);
    }

    private static ClientRow Row(
        AllowedCallers who,
        Func<IDcronClient, Task> call,
        [CallerArgumentExpression(nameof(call))] string text = ""
    )
    {
        return new ClientRow(who, (client, _) => CallAsync(client), text);

        async Task<bool?> CallAsync(IDcronClient client)
        {
            await call(client);
            return null;
        }
    }
}
