using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using static Dcron.Core.Tests.RunReports.Workflows;

namespace Dcron.Core.Tests.RunReports;

public sealed class RerunReadinessSpec
{
    private static readonly DateTimeOffset Now = Due.AddDays(5);

    /// <param name="states">States of the diamond workflow's jobs for the previous day, as
    /// <c>job=state@secondsAgo</c>.</param>
    [Theory]
    [InlineData("", true)]
    [InlineData("left=open", false)]
    [InlineData("join=open left=Succeeded@5", false)]
    [InlineData("left=Succeeded@1", false)]
    [InlineData("left=Succeeded@1 join=Skipped@9000", false)]
    [InlineData("left=Succeeded@2 join=Succeeded@1", true)]
    [InlineData("left=Succeeded@2 join=Failed@1", true)]
    [InlineData("left=Succeeded@2 join=Skipped@1", true)]
    [InlineData("left=Failed@1", true)]
    [InlineData("left=Succeeded@1 right=Failed@9000", true)]
    [InlineData("left=Succeeded@1 join=paused", true)]
    [InlineData("left=Succeeded@31", true)]
    [InlineData("left=Succeeded@31 join=no-node", false)]
    [InlineData("top=later", true)]
    public void A_rerun_of_the_next_due_time_waits_until_the_previous_workflow_run_has_finished(
        string states,
        bool isReady
    )
    {
        var given = states
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(one => one.Split('='))
            .ToDictionary(one => one[0], one => one[1]);
        var jobs = ParseViews(Diamond)
            .ConvertAll(job =>
                given.TryGetValue(job.Definition.Name.Value, out var state) ? WithState(job, state) : job
            );

        Assert.Equal(isReady, RerunReadiness.IsWorkflowReadyForRerun(jobs, Due.AddDays(1), Now));
    }

    private static JobView WithState(JobView job, string state)
    {
        var id = ExecutionId.Scheduled(job.Definition.Name, Due);
        return state.Split('@') switch
        {
            ["open"] => job with { OpenExecutions = [new ExecutionView(id, Trigger.Backfill, 1, [])] },
            ["later"] => job with
            {
                OpenExecutions = [new ExecutionView(id with { Due = Now }, Trigger.Schedule, 1, [])],
            },
            ["paused"] => job with { Pause = new Pause(Now, "") },
            ["no-node"] => job with { WaitingJoins = [new WaitingJoin(Due, "", [], [])] },
            var end => job with
            {
                LastOutcomes =
                [
                    new LastOutcome(id, Enum.Parse<Outcome>(end[0]), "", Now.AddSeconds(-int.Parse(end[1]))),
                ],
            },
        };
    }
}
